using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>What a client could learn or add while a cluster was open is useless after its first password.</summary>
public sealed class OpenAccessTests
{
    const string Added = "added by hand";
    const string Started = "Normal ReplacingExposedPassword";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void No_login_survives_and_no_server_restarts(bool operatorDies)
    {
        var world = ClusterCase.Formed(2, 1, spec => spec with { Metrics = new() { Enabled = true } });
        var (read, servers) = (MasterAuth(world.Replica(0)), world.Servers);
        string[] users = ["manual", Credentials.OperatorUser, Credentials.ReplicationUser, Credentials.ExporterUser];
        foreach (var (server, user) in servers.SelectMany(server => users.Select(user => (server, user))))
        {
            world.Tell(server, "ACL", "SETUSER", user, "on", ServerUsers.Hash(Added));
        }

        if (operatorDies)
        {
            world.CrashAtEveryWrite();
        }

        RequirePassword(world);
        world.RunUntil(() => AssertSafe(world, read) && !servers.Any(server => Replicates(server, read)), within: 600);
        world.Settle();

        Assert.Equal(servers, world.Servers);
        Assert.All(servers, server => Assert.DoesNotContain(users, user => server.Users!.LetsIn(user, Added)));
        Assert.Equal(1, Rotations(world));
        Assert.True(operatorDies || world.Events.Count(line => line.StartsWith(Started)) == 1);
        Assert.True(operatorDies || world.Events.Exists(line => line.Contains("UnknownUsersDeleted")));
        world.AssertServed();
    }

    [Fact]
    public void Nothing_is_revoked_before_the_grace_period_ends()
    {
        var world = ClusterCase.Formed(1);
        world.Tell(world.Master(0), "ACL", "SETUSER", "manual", "on", ServerUsers.Hash(Added));

        RequirePassword(world, grace: "5m");
        world.Run(240);
        Assert.Null(Rotations(world));
        Assert.True(world.Master(0).Users!.LetsIn("manual", Added));

        world.Run(70);
        world.Settle();
        Assert.Equal(1, Rotations(world));
        Assert.False(world.Master(0).Users!.LetsIn("manual", Added));
    }

    [Fact]
    public void The_new_password_waits_for_a_server_that_may_still_be_open()
    {
        var world = ClusterCase.Formed(1);
        var silent = world.Replica(0);
        world.Hide(silent);

        RequirePassword(world);
        world.Run(200);
        Assert.Null(Rotations(world));
        Assert.Contains($"is replaced when {silent.Name} runs and answers", world.Condition("Reconciling").Message);

        world.Network.MendAll();
        world.Settle();
        Assert.Equal(1, Rotations(world));
    }

    [Fact]
    public void Only_an_open_cluster_is_affected_and_each_time_that_it_was_open()
    {
        var world = new ClusterCase();
        world.Form(ClusterCase.NewCluster(1, 1, spec => spec with { Auth = new() { GracePeriod = "0s" } }));
        world.Master(0).Users!.Set("manual", ["on", ServerUsers.Hash(Added)]);
        world.Delete<V1Secret>("orders-auth");
        world.Run(5);
        world.Settle();
        Assert.Null(Rotations(world));
        Assert.True(world.Master(0).Users!.LetsIn("manual", Added));

        foreach (var count in (int[])[1, 2])
        {
            world.Change(spec => spec with { Auth = new() { Enabled = false } });
            world.Settle();
            RequirePassword(world);
            world.Settle();
            Assert.Equal(count, Rotations(world));
        }
    }

    static void RequirePassword(ClusterCase world, string grace = "0s") =>
        world.Change(spec => spec with { Auth = new() { GracePeriod = grace } });

    static string MasterAuth(ServerProcess server) => server.Config.Find("masterauth");

    static bool Replicates(ServerProcess server, string password) =>
        server.Users!.LetsIn(Credentials.ReplicationUser, password);

    static int? Rotations(ClusterCase world) => SystemLogin.Read(
        world.Caches.Secrets.Get(new("default", "orders-credentials")), Credentials.ReplicationUser)!.Rotations;

    /// <summary>Replication works, and no server has a new password while a client could read it.</summary>
    static bool AssertSafe(ClusterCase world, string read)
    {
        var used = world.Servers.Select(MasterAuth).Distinct().ToList();
        Assert.All(world.Servers, server =>
        {
            Assert.All(used, password => Assert.True(Replicates(server, password)));
            Assert.True(server.View.IsMaster || server.View.IsInSync);
            var isOpen = server.Users!.LetsInWithoutPassword(AclUser.Default) || server.Users.LetsIn("manual", Added);
            Assert.True(!isOpen || used.SequenceEqual([read]));
        });
        return true;
    }
}
