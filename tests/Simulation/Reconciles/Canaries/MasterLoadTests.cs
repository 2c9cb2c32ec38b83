using Slotwise.Entities;

namespace Slotwise.Simulation.Reconciles.Canaries;

/// <summary>Values that a replica bears, and that would cost a master its keys.</summary>
public sealed class MasterLoadTests
{
    const string Backlog = "repl-backlog-size";

    [Theory]
    [InlineData("1gb", "InsufficientMemory", true)]
    [InlineData("20mb", "InsufficientMemory", true)]
    [InlineData("1gb", "BadConfig", false)]
    [InlineData("33mb", "BadConfig", false)]
    public void A_backlog_that_would_displace_keys_reaches_no_server(string size, string reason, bool hasKeys)
    {
        var world = ClusterCase.Formed(1, 1, Limited, keys: 0);
        if (hasKeys)
        {
            world.Fill(50);
            world.Enlarge(1 << 20);
        }

        world.SetDirective(Backlog, size);
        world.Run(15);

        Assert.Equal(reason, world.Condition("Stalled").Reason);
        Assert.Contains($"spec.config.{Backlog}", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.All(world.Servers, server => Assert.Equal(8 << 20, server.Config.BacklogSize));

        world.SetDirective(Backlog, "10mb");
        world.Settle();
        Assert.All(world.Servers, server => Assert.Equal(10 << 20, server.Config.BacklogSize));
    }

    [Fact]
    public void Too_little_memory_stays_refused_while_the_fullest_master_is_silent()
    {
        var world = ClusterCase.Formed(3, 1, Limited, keys: 0);
        var full = world.Master(0);
        world.Write(full, [.. full.View.Slots.Take(40).Select(world.NewKey)]);
        world.Enlarge(1 << 20);
        world.SetDirective("maxmemory", "32mb");
        world.Run(5);

        full.IsPaused = true;
        world.Run(40);

        Assert.All(world.Servers, server => Assert.Equal(64 << 20, server.Config.MaxMemory));
        Assert.Equal("InsufficientMemory", world.Condition("Stalled").Reason);
    }

    static RedisClusterSpec Limited(RedisClusterSpec spec) =>
        spec.With("maxmemory", "64mb").With(Backlog, "8mb").With("cluster-node-timeout", "15000");
}
