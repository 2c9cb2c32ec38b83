using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Moves by the servers themselves that fail: said once each, tried again once, never spinning (valkey-operator #444).</summary>
public sealed class FailedMoveTests
{
    const string Note = "slotwise.dev/move-retry";

    [Theory]
    [InlineData("valkey:9.0")]
    [InlineData("redis:8.4", Traits = ["Suite", "Long"])]
    public void After_two_failed_jobs_of_a_source_its_slots_move_key_by_key(string image)
    {
        var world = ScalingOut(image);
        world.Redis.BreaksTransfers = true;

        world.RunUntil(() => world.Condition("Stalled").Reason == "MoveFailed");
        Assert.Contains("Protocol error", world.Condition("Stalled").Message, StringComparison.Ordinal);
        world.Settle(within: 90);

        Assert.Equal(2, world.Events.Count(entry => entry.Contains("MovingKeyByKey", StringComparison.Ordinal)));
        Assert.Null(world.Note("orders-0", Note) ?? world.Note("orders-1", Note));
        Assert.Equal("False", world.Condition("Stalled").Status);
        world.AssertWhole(3, 0);
    }

    /// <summary>Redis tries a failed import again every second for ever, whatever was decided meanwhile.</summary>
    [Fact]
    public void A_failed_task_of_Redis_is_told_to_stop_and_tried_again_without_stalling()
    {
        var world = ScalingOut("redis:8.4");
        world.RunUntil(() => Jobs(world).Any(job => job.State == SlotMoveJobState.InProgress));
        var task = Jobs(world).First(job => job.State == SlotMoveJobState.InProgress);
        world.Servers.Single(server => server.View.Id == task.Source).Kill();

        world.RunUntil(() => Cancellations(world) > 0, within: 20);
        Assert.Equal(SlotMoveJobState.Cancelled, Jobs(world).First(job => job.Id == task.Id).State);
        Assert.Equal("False", world.Condition("Stalled").Status);
        var cancellations = Cancellations(world);
        world.Run(4);

        Assert.Equal(cancellations, Cancellations(world));
        world.Settle();
        world.AssertWhole(3, 0);
    }

    static int Cancellations(ClusterCase world) => world.Commands.Count(seen => seen.Command.Name == "CLUSTER MIGRATION" && seen.Command.ArgumentText(2) == "CANCEL");

    /// <summary>Moves that take a second, by servers that keep their keys when they end.</summary>
    static ClusterCase ScalingOut(string image)
    {
        var world = ClusterCase.Formed(shards: 2, replicas: 0, change: spec => ClusterCase.WithVolumes(spec) with { Image = image });
        world.Redis.SyncMinimum = TimeSpan.FromSeconds(1);
        world.Change(spec => spec with { Shards = 3 });
        return world;
    }

    /// <summary>As the sides say that the operator reads.</summary>
    static IEnumerable<SlotMoveJob> Jobs(ClusterCase world) => world.Servers.SelectMany(server => server.Setup.Profile.IsValkey
        ? SlotJobCommands.ValkeyJobs.Read(world.Ask(server, new RedisCommand("CLUSTER", "GETSLOTMIGRATIONS"))[0]).Where(job => job.IsExport)
        : SlotJobCommands.RedisTasks.Read(world.Ask(server, new RedisCommand("CLUSTER", "MIGRATION", "STATUS", "ALL"))[0]).Where(job => !job.IsExport));
}
