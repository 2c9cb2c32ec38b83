using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>A user edits the passwords in the Secret with the credentials, while clients need a password.</summary>
public sealed class OwnPasswordTests
{
    const string Secret = "orders-credentials";

    static readonly string[] Roles = ["operator", "replication"];

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void They_are_replaced_without_a_restart_or_a_lost_link(bool operatorDies)
    {
        var world = Protected();
        var (old, servers) = (InUse(world), world.Servers);
        if (operatorDies)
        {
            world.CrashAtEveryWrite();
        }

        Edit(world, "new");
        world.RunUntil(() => AssertWorks(world) && IsOver(world, "new"), within: 400);
        world.Settle();

        AssertReplaced(world, old, "new");
        Assert.Equal(servers, world.Servers);
        Assert.Equal(operatorDies, world.Deaths > 0);
        Assert.DoesNotContain(world.Events, line => line.Contains("new-operator", StringComparison.Ordinal));
    }

    [Fact]
    public void Pods_work_and_restart_while_no_operator_has_seen_the_edit()
    {
        var world = Protected();
        var old = InUse(world);

        Edit(world, "new");
        world.Wait(120);
        world.End(world.Replica(0));
        world.Wait(60);

        AssertWorks(world);
        world.Run(1);
        world.Settle();
        AssertReplaced(world, old, "new");
    }

    /// <summary>Whatever files the container starts from, at whichever stage.</summary>
    [Theory]
    [InlineData(0.5)]
    [InlineData(40)]
    [InlineData(80)]
    [InlineData(125)]
    public void A_container_that_restarts_meanwhile_logs_in_and_is_logged_in_to(double seconds)
    {
        var world = Protected();
        var old = InUse(world);
        Edit(world, "new");
        world.Run(seconds);

        var restarted = world.Replica(0).Name;
        world.End(world.Replica(0));
        world.WaitUntil(() => world.Servers.Count == 4 && world.Server(restarted).View.IsInSync);
        AssertLogins(world);

        world.Settle();
        AssertReplaced(world, old, "new");
    }

    [Fact]
    public void Slots_move_and_masters_hand_over_meanwhile()
    {
        var world = Protected();
        var old = InUse(world);

        Edit(world, "new");
        world.Change(spec => spec with { Shards = 3 });
        world.Run(50);
        world.Delete<V1Pod>(world.Master(0).Name);
        world.Run(1);
        world.Settle();

        AssertReplaced(world, old, "new");
        world.AssertWhole(3, 1);
    }

    [Theory]
    [InlineData(10)]
    [InlineData(90)]
    public void A_second_edit_overtakes_the_first(double seconds)
    {
        var world = Protected();
        Edit(world, "first");
        world.Run(seconds);

        Edit(world, "second");
        world.RunUntil(() => AssertWorks(world) && IsOver(world, "second"), within: 400);
        world.Settle();

        AssertReplaced(world, [.. Roles.Select(role => $"first-{role}")], "second");
    }

    [Fact]
    public void The_old_password_stays_while_a_pod_does_not_answer()
    {
        var world = Protected();
        var (old, hidden) = (InUse(world), world.Replica(1));
        world.Hide(hidden);

        Edit(world, "new");
        world.Run(120);

        Assert.Equal(old, InUse(world));
        Assert.Contains($"until {hidden.Name} runs and answers", world.Condition("Reconciling").Message);
    }

    [Theory]
    [InlineData("two words")]
    [InlineData("quo\"te")]
    [InlineData("")]
    public void A_password_that_scripts_cannot_use_is_set_back(string password)
    {
        var world = Protected();
        var old = InUse(world);

        Set(world, "replication-password", password);
        world.Settle();

        Assert.Equal(old[1], Credentials.Read(Stored(world), "replication-password"));
        Assert.Contains(world.Events, line => line.StartsWith("Warning PasswordRefused: replication-password"));
    }

    [Fact]
    public void An_edit_of_the_password_in_use_is_undone()
    {
        var world = Protected();
        var old = InUse(world);

        Set(world, "operator-login", "wrong");
        world.Settle();

        Assert.Equal(old[0], Credentials.Read(Stored(world), "operator-login"));
    }

    [Fact]
    public void A_Secret_that_lost_the_password_in_use_is_mended_by_putting_that_back()
    {
        var world = Protected();
        var old = InUse(world);
        world.Patch<V1Secret>(Secret, """{"data":{"operator-login":null}}""");
        Set(world, "operator-password", "unknown");
        world.Run(5);
        Assert.Contains("put that one back as operator-password", world.Condition("Reconciling").Message);

        Set(world, "operator-password", old[0]);
        world.Settle();

        Assert.Equal(old, InUse(world));
        AssertWorks(world);
    }

    [Fact]
    public void The_old_password_of_exporters_is_valid_until_their_pods_are_replaced()
    {
        var world = ClusterCase.Formed(1, 1, spec => spec with { Metrics = new() { Enabled = true } });
        var old = Credentials.CurrentPassword(Stored(world), Credentials.ExporterUser)!;
        var pods = world.Servers;

        Set(world, "exporter-password", "new");
        world.RunUntil(
            () =>
            {
                Assert.All(pods.Where(pod => pod.IsRunning), pod => Assert.True(Accepts(pod, "exporter", old)));
                return !pods.Any(pod => pod.IsRunning);
            },
            within: 400);
        world.Settle();

        Assert.All(world.Servers, server => Assert.True(Accepts(server, "exporter", "new")));
        Assert.All(world.Servers, server => Assert.False(Accepts(server, "exporter", old)));
        world.AssertWhole(1, 1);

        world.Change(spec => spec with { Metrics = null });
        world.Settle();
        Assert.DoesNotContain(Stored(world).Data!.Keys, key => key.StartsWith("exporter", StringComparison.Ordinal));
    }

    [Fact]
    public void The_password_of_every_gateway_is_valid_while_it_is_replaced()
    {
        var world = Protected();
        var access = new RedisClusterAccess { Type = AccessType.NodePort, Gateway = new() { Image = "slotwise:1" } };
        world.Change(spec => spec with { Access = access });
        var gateways = new Containers.Gateways(world.Kubernetes);
        world.RunUntil(() => gateways.Serving.Any(), within: 120);
        var old = Credentials.CurrentPassword(Stored(world), GatewaySettings.User)!;

        Set(world, "gateway-password", "new");
        world.RunUntil(
            () =>
            {
                var used = gateways.Serving.Select(gateway => Containers.Gateways.SettingsOf(gateway).Password);
                Assert.NotEmpty(used);
                Assert.All(used, one => Assert.All(world.Servers, to => Assert.True(Accepts(to, "gateway", one))));
                return !world.Servers.Any(server => Accepts(server, "gateway", old));
            },
            within: 600);

        Assert.All(world.Servers, server => Assert.True(Accepts(server, "gateway", "new")));
    }

    static ClusterCase Protected()
    {
        var world = ClusterCase.Formed(2);
        world.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, GracePeriod = "0s" } });
        world.Settle();
        return world;
    }

    static V1Secret Stored(ClusterCase world) => world.Caches.Secrets.Get(new("default", Secret))!;

    static string[] InUse(ClusterCase world) =>
        [.. Roles.Select(role => Credentials.CurrentPassword(Stored(world), $"slotwise-{role}")!)];

    /// <summary>With the line break that <c>echo</c> adds.</summary>
    static void Edit(ClusterCase world, string prefix)
    {
        foreach (var role in Roles)
        {
            Set(world, $"{role}-password", $"{prefix}-{role}\n");
        }
    }

    static void Set(ClusterCase world, string key, string value) => world.Patch<V1Secret>(
        Secret, $$$"""{"data":{"{{{key}}}":"{{{Convert.ToBase64String(Encoding.UTF8.GetBytes(value))}}}"}}""");

    static bool Accepts(ServerProcess server, string role, string password) =>
        server.Users!.LetsIn($"slotwise-{role}", password);

    static bool IsOver(ClusterCase world, string prefix) => InUse(world)[0] == $"{prefix}-operator"
        && SystemLogin.ReadAll(Stored(world)).All(login => !login.IsRotating);

    /// <summary>Every server would admit the operator, and every other server as its replica.</summary>
    static void AssertLogins(ClusterCase world) => Assert.All(world.Servers, server =>
    {
        Assert.True(Accepts(server, "operator", InUse(world)[0]));
        Assert.True(Accepts(server, "replication", InUse(world)[1]));
        var used = world.Servers.Select(other => other.Config.Find("masterauth"));
        Assert.All(used, password => Assert.True(Accepts(server, "replication", password)));
    });

    static bool AssertWorks(ClusterCase world)
    {
        AssertLogins(world);
        Assert.All(world.Servers, server => Assert.True(server.View.IsMaster || server.View.IsInSync));
        Assert.All(world.Caches.Pods.List(), pod => Assert.True(pod.Status!.ContainerStatuses![0].Ready));
        return true;
    }

    static void AssertReplaced(ClusterCase world, string[] old, string prefix)
    {
        Assert.Equal(Roles.Select(role => $"{prefix}-{role}"), InUse(world));
        AssertWorks(world);
        Assert.All(world.Servers, server =>
            Assert.DoesNotContain(Roles.Zip(old), login => Accepts(server, login.First, login.Second)));
        world.AssertServed();
    }
}
