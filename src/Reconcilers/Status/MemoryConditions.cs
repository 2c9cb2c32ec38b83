using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Builds the memory guard's conditions and events. Conditions omit figures, as those change.</summary>
static class MemoryConditions
{
    public static IEnumerable<Condition> Build(ClusterView view) =>
        [.. BuildThrottling(view.Observation.Memory), .. BuildPressure(view)];

    /// <summary>Returns the Warning event for an intervention of the memory safeguards.</summary>
    public static (string Reason, string Message) Describe(InterventionCount one) => one.Kind switch
    {
        Intervention.ClientBuffers => (
            "ClientsDisconnected",
            $"{one.Pod} disconnected {Plural.Of(one.Count, "client")}, as the buffers of clients exceeded "
            + "maxmemory-clients: slotwise doctor names them. Have them read their replies, or raise "
            + "spec.resources.limits.memory"),
        Intervention.StrandedPipeline => (
            "ClientsDisconnected",
            $"{Plural.Of(one.Count, "client")} of {one.Pod} had to be disconnected, as this Valkey leaves pipelines "
            + "unanswered after a pause (valkey #4531): keep pipelines below 14 kB, or raise the memory limit"),
        Intervention.ReplicaBuffer => (
            "ReplicasDisconnected",
            $"{Plural.Of(one.Count, "replica")} of {one.Pod} had to be disconnected, as the writes that waited for a "
            + "replica no longer fit its memory: check that the replicas keep up, or raise "
            + "spec.resources.limits.memory"),
        Intervention.SocketBuffers => (
            "ClientsDisconnected",
            $"{Plural.Of(one.Count, "client")} of {one.Pod} had to be disconnected, as unread replies in sockets were "
            + "about to exhaust its memory. Have clients read their replies, or raise spec.resources.limits.memory"),
        Intervention.BusBuffer => (
            "BusLinksClosed",
            $"{one.Pod} closed {Plural.Of(one.Count, "cluster bus link")}, as the published messages that waited for "
            + $"another server exceeded {BusBuffers.Directive}. Subscribers of that server missed them. Check for a "
            + "frozen or unreachable pod. For large messages, raise spec.resources.limits.memory"),
        _ => (
            "ScriptsFlushed",
            $"the cached scripts of {one.Pod} were flushed, as they took its free memory. Clients load them again "
            + "after NOSCRIPT. Pass values as arguments instead of generating a script for each call"),
    };

    static IEnumerable<Condition> BuildThrottling(MemoryReport report)
    {
        var shards = report.Shards.OrderByDescending(shard => shard.Cause).ToList();
        var message = Join(shards.Select(shard => shard.Message));
        return shards.FirstOrDefault()?.Cause switch
        {
            null => [],
            ThrottleCause.Fork => [new(WritesSlowed, true, "ForkNeedsRoom", message)],
            ThrottleCause.Buffer => [new(WritesSlowed, true, "BufferNearlyFull", message)],
            ThrottleCause.Growth => [new(WritesSlowed, true, "MemoryGrowing", message)],
            ThrottleCause.Stopped => [new(WritesSlowed, true, "WritesStopped", message)],
            _ => [new(WritesSlowed, true, "CopyGivenUp", message)],
        };
    }

    static IEnumerable<Condition> BuildPressure(ClusterView view)
    {
        var shards = view.Observation.Memory.Pressured.OrderByDescending(shard => shard.Pressure.IsLimiting).ToList();
        var message = Join(shards.Select(shard => Describe(view.Spec, shard)));
        return shards.FirstOrDefault()?.Pressure.IsLimiting switch
        {
            null => [],
            true => [new(MemoryPressure, true, "MaxMemoryLowered", message)],
            false => [new(MemoryPressure, true, "Fragmented", message)],
        };
    }

    static string Describe(RedisClusterSpec spec, PressuredShard shard)
    {
        var (consumer, remedy) = shard.Pressure.Consumer switch
        {
            MemoryConsumer.Fragmentation => ("fragmentation takes", DescribeCompaction(spec)),
            MemoryConsumer.Sockets => ("socket buffers take", "find the clients that do not read their replies"),
            MemoryConsumer.Scripts => ("cached scripts take", "pass values to scripts as arguments"),
            MemoryConsumer.Connections => (
                "connections take", "use smaller pools, or raise spec.resources.limits.memory"),
            MemoryConsumer.ClusterBus => (
                "published messages that wait for other servers take", "check for a frozen or unreachable pod"),
            _ => ("the server's own overhead takes", "lower spec.maxMemoryPercent"),
        };
        var effect = shard.Pressure.IsLimiting
            ? ", so its maxmemory is lowered, and it evicts keys or refuses writes earlier"
            : "";
        return $"{consumer} much of the free memory of shard {shard.Shard}{effect}: {remedy}";
    }

    static string DescribeCompaction(RedisClusterSpec spec) =>
        spec.ReplicasPerShard == 0
            ? "if its server cannot defragment, set spec.replicasPerShard to 1, so that a fresh copy can replace it"
        : spec.Update.Paused
            ? "if its servers cannot defragment, set spec.update.paused to false, so that fresh copies can replace them"
        : "no action is needed, as its servers defragment, or are replaced by fresh copies if they lose capacity";
}
