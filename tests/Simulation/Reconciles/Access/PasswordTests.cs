using System.Text;
using Slotwise.Entities;
using Slotwise.Entities.Defaults;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>Passwords and users change on running servers: no pod is replaced, and old passwords are accepted for a while.</summary>
public sealed class PasswordTests
{
    const string Given = "app-password";

    [Fact]
    public void A_new_cluster_needs_its_password_from_the_first_moment_on()
    {
        var world = new ClusterCase();

        world.Create(ClusterCase.NewCluster(change: spec => spec with { Auth = new RedisClusterAuth { Enabled = true } }));
        world.RunUntil(() => world.Servers.Count > 0);
        Assert.All(world.Servers, server => Assert.False(server.Users!.LetsInWithoutPassword("default")));
        world.Settle();

        AssertPassword(world, Generated(world));
        Assert.Equal("Required", world.Condition("PasswordRequired").Reason);
    }

    [Fact]
    public void A_minimal_manifest_never_has_an_open_server_wherever_the_operator_dies()
    {
        var world = new ClusterCase { Defaults = ClusterDefaults.BuiltIn };
        world.CrashAtEveryWrite();

        world.Create(ClusterCase.NewCluster(1, 1));
        world.RunUntil(() => world.IsSettled || world.Servers.Any(one => one.Users!.LetsInWithoutPassword("default")));

        AssertPassword(world, Generated(world));
        var binding = world.Caches.Secrets.Get(ClusterCase.Key with { Name = "orders-binding" });
        Assert.Equal(Generated(world), Credentials.Read(binding, Credentials.ClientPasswordKey));
        Assert.DoesNotContain(world.Events, line => line.Contains("Replac", StringComparison.Ordinal));
    }

    [Fact]
    public void A_password_is_switched_on_for_a_cluster_in_use()
    {
        var roll = new Roll(3, 1);

        roll.World.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, GracePeriod = "2m" } });
        roll.World.Run(60);
        Assert.All(roll.World.Servers, server => Assert.True(server.Users!.LetsInWithoutPassword("default")));
        Assert.Equal("GracePeriod", roll.World.Condition("PasswordRequired").Reason);
        Assert.Equal("True", roll.World.Condition("Ready").Status);

        roll.World.Run(180);
        AssertPassword(roll.World, Generated(roll.World));
        Assert.Equal("True", roll.World.Condition("PasswordRequired").Status);
        Assert.Empty(roll.Ended);
    }

    [Fact]
    public void A_password_is_switched_off_at_once()
    {
        var roll = new Roll(3, 1);
        roll.World.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, GracePeriod = "0s" } });
        roll.World.Settle();

        roll.World.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = false } });
        roll.World.Settle();

        Assert.All(roll.World.Servers, server => Assert.True(server.Users!.LetsInWithoutPassword("default")));
        Assert.Empty(roll.Ended);
    }

    /// <summary>The operator dies at every write that it makes.</summary>
    [Fact]
    public void A_replaced_password_is_accepted_for_a_while()
    {
        var roll = new Roll(3, 1);
        roll.World.Add(Secret("old"));
        roll.World.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, PasswordSecret = new SecretKeyReference { Name = Given }, GracePeriod = "0s" } });
        roll.World.Settle();
        AssertPassword(roll.World, "old");

        roll.World.Change(spec => spec with { Auth = spec.Auth! with { GracePeriod = "2m" } });
        roll.World.CrashAtEveryWrite();
        SetPassword(roll.World, "new");
        roll.World.Run(60);
        Assert.All(roll.World.Servers, server => Assert.True(server.Users!.LetsIn("default", "old") && server.Users.LetsIn("default", "new")));

        roll.World.Run(180);
        AssertPassword(roll.World, "new");
        Assert.All(roll.World.Servers, server => Assert.False(server.Users!.LetsIn("default", "old")));
        Assert.True(roll.World.Deaths > 0);
        Assert.Empty(roll.Ended);
    }

    /// <summary>A kubelet brings a changed Secret into a pod only after a while.</summary>
    [Fact]
    public void A_server_that_comes_back_with_the_old_password_gets_the_new_one()
    {
        var roll = new Roll(3, 1);
        roll.World.Add(Secret("old"));
        roll.World.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, PasswordSecret = new SecretKeyReference { Name = Given }, GracePeriod = "0s" } });
        roll.World.Settle();
        roll.World.Run(120);
        SetPassword(roll.World, "new");
        roll.World.RunUntil(() => !TakesOld());

        roll.World.End(roll.World.Replica(1));
        roll.World.WaitUntil(TakesOld);
        roll.World.Settle();

        AssertPassword(roll.World, "new");
        Assert.False(TakesOld());

        bool TakesOld() => roll.World.Servers.Any(server => server.Users!.LetsIn("default", "old"));
    }

    [Fact]
    public void A_missing_Secret_changes_nothing()
    {
        var roll = new Roll(3, 1);
        roll.World.Add(Secret("secret"));
        roll.World.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, PasswordSecret = new SecretKeyReference { Name = Given }, GracePeriod = "0s" } });
        roll.World.Settle();

        roll.World.Delete<V1Secret>(Given);
        roll.World.Run(10);

        AssertPassword(roll.World, "secret");
        Assert.Equal("PasswordMissing", roll.World.Condition("Stalled").Reason);
        Assert.Contains($"there is no Secret {Given}", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rule_that_servers_refuse_concerns_nobody_else()
    {
        var roll = new Roll(3, 1);
        roll.World.Add(Secret("secret"));

        roll.World.Change(spec => spec with { Users = [User("bad", "~* +no-such-command"), User("good", "~orders:* +@read")] });
        roll.World.Run(10);

        Assert.All(roll.World.Servers, server => Assert.True(server.Users!.LetsIn("good", "secret")));
        Assert.All(roll.World.Servers, server => Assert.False(server.Users!.LetsIn("bad", "secret")));
        Assert.Equal("BadUser", roll.World.Condition("Stalled").Reason);
        Assert.Matches(@"spec\.users\[bad\]\.rules: .*Unknown command or category name", roll.World.Condition("Stalled").Message);
        Assert.DoesNotContain("no-such-command", File(roll.World), StringComparison.Ordinal);

        roll.World.Change(spec => spec with { Users = [User("bad", "~* +get"), User("good", "~orders:* +@read")] });
        roll.World.Settle();
        Assert.All(roll.World.Servers, server => Assert.True(server.Users!.LetsIn("bad", "secret")));
        Assert.Contains("user bad on", File(roll.World), StringComparison.Ordinal);
    }

    [Fact]
    public void A_user_follows_the_spec()
    {
        var roll = new Roll(3, 1);
        roll.World.Add(Secret("secret"));
        roll.World.Change(spec => spec with { Users = [User("app", "~* +@read")] });
        roll.World.Settle();

        roll.World.Tell(roll.World.Master(0), "ACL", "SETUSER", "app", "+@all");
        roll.World.Run(70);
        Assert.DoesNotContain(roll.World.Master(0).Users!.List(ServerProfile.Redis70), line => line.StartsWith("user app ", StringComparison.Ordinal) && line.Contains("+@all", StringComparison.Ordinal));

        roll.World.Change(spec => spec with { Users = [] });
        roll.World.Settle();
        Assert.All(roll.World.Servers, server => Assert.False(server.Users!.LetsIn("app", "secret")));
        Assert.DoesNotContain("user app", File(roll.World), StringComparison.Ordinal);
    }

    static void AssertPassword(ClusterCase world, string password)
    {
        Assert.All(world.Servers, server => Assert.False(server.Users!.LetsInWithoutPassword("default")));
        Assert.All(world.Servers, server => Assert.True(server.Users!.LetsIn("default", password)));
        Assert.Contains($"user default on {ServerUsers.Hash(password)} ", File(world), StringComparison.Ordinal);
    }

    static string File(ClusterCase world) =>
        Credentials.Read(world.Caches.Secrets.Get(new NamespacedName(ClusterCase.Key.Namespace, "orders-credentials")), CredentialKeys.AclFile.Name)!;

    static string Generated(ClusterCase world) =>
        Credentials.Read(world.Caches.Secrets.Get(new NamespacedName(ClusterCase.Key.Namespace, "orders-auth")), Credentials.ClientPasswordKey)!;

    static RedisClusterUser User(string name, string rules) => new() { Name = name, PasswordSecrets = [new SecretKeyReference { Name = Given }], Rules = rules };

    static V1Secret Secret(string password) => new()
    {
        Metadata = new V1ObjectMeta { Name = Given, NamespaceProperty = ClusterCase.Key.Namespace },
        Data = new SortedDictionary<string, byte[]>(StringComparer.Ordinal) { ["password"] = Encoding.UTF8.GetBytes(password) },
    };

    static void SetPassword(ClusterCase world, string password) =>
        world.Patch<V1Secret>(Given, $$$"""{"data":{"password":"{{{Convert.ToBase64String(Encoding.UTF8.GetBytes(password))}}}"}}""");
}
