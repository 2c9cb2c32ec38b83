using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>No server loses its password without a word.</summary>
public sealed class FirstPasswordTests
{
    [Theory]
    [InlineData("0s")]
    [InlineData("30s")]
    public void A_server_that_restarts_right_after_its_first_password_comes_up_with_it(string grace)
    {
        var world = ClusterCase.Formed();

        world.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, GracePeriod = grace } });
        world.RunUntil(() => !world.Servers.All(IsOpen), within: 200);
        foreach (var replica in world.Servers.Where(server => !server.View.IsMaster))
        {
            replica.Kill();
        }

        world.WaitUntil(() => world.Servers.Count == 6);
        Assert.DoesNotContain(world.Servers, IsOpen);
    }

    [Fact]
    public void A_password_that_is_switched_on_again_waits_for_the_files_again()
    {
        var world = ClusterCase.Formed(1);
        foreach (var isEnabled in (bool[])[true, false])
        {
            world.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = isEnabled, GracePeriod = "0s" } });
            world.Settle();
            world.Wait(700);
        }

        world.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, GracePeriod = "0s" } });
        world.RunUntil(() => !world.Servers.All(IsOpen), within: 200);
        world.Replica(0).Kill();

        world.WaitUntil(() => world.Servers.Count == 2);
        Assert.DoesNotContain(world.Servers, IsOpen);
    }

    [Fact]
    public void A_server_that_was_silent_when_the_first_password_came_restarts_with_it()
    {
        var world = ClusterCase.Formed(1);
        var (master, silent) = (world.Master(0), world.Replica(0));
        silent.IsPaused = true;

        world.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, GracePeriod = "0s" } });
        world.RunUntil(() => !IsOpen(master), within: 200);
        world.Servers.Single(server => server != master).Kill();

        world.WaitUntil(() => world.Servers.Count == 2);
        Assert.DoesNotContain(world.Servers, IsOpen);
    }

    [Theory]
    [InlineData("""{"enabled":false,"passwordSecret":{"name":"mine"}}""", "the password in Secret mine")]
    [InlineData("""{"enabled":false,"gracePeriod":"0s"}""", null)]
    [InlineData("""{"enabled":false}""", null)]
    public void An_auth_that_looks_protected_and_is_not_is_accepted_with_one_warning(string auth, string? words)
    {
        var world = ClusterCase.Formed(1);

        world.Patch<RedisCluster>("orders", $$$"""{"spec":{"auth":{{{auth}}} }}""");
        world.Settle();

        Assert.All(world.Servers, server => Assert.True(IsOpen(server)));
        Assert.Equal(words is null ? 0 : 1, Warnings(world).Count);
        Assert.All(Warnings(world), line => Assert.Contains(words!, line, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("""{"gracePeriod":"0s"}""")]
    [InlineData("""{"gracePeriod":"0s","passwordSecret":{"name":"mine"}}""")]
    public void An_auth_means_a_password_unless_it_says_otherwise(string auth)
    {
        var world = ClusterCase.Formed(1);
        world.Create(new V1Secret
        {
            Metadata = new() { Name = "mine", NamespaceProperty = "default" },
            Data = new Dictionary<string, byte[]> { ["password"] = "secret"u8.ToArray() },
        });

        world.Patch<RedisCluster>("orders", $$$"""{"spec":{"auth":{{{auth}}} }}""");
        world.Settle();

        Assert.DoesNotContain(world.Servers, IsOpen);
        Assert.Empty(Warnings(world));
    }

    [Fact]
    public void The_end_of_a_password_is_a_warning_whatever_else_the_auth_says()
    {
        var world = new ClusterCase();
        world.Form(ClusterCase.NewCluster(1, 1, spec => spec with { Auth = new() { Enabled = true } }));

        world.Change(spec => spec with { Auth = new() { Enabled = false } });
        world.Settle();

        Assert.Single(Warnings(world));
    }

    static List<string> Warnings(ClusterCase world) =>
        world.Events.FindAll(line => line.StartsWith("Warning PasswordSwitchedOff", StringComparison.Ordinal));

    internal static bool IsOpen(ServerProcess server) => server.Users!.LetsInWithoutPassword(AclUser.Default);
}
