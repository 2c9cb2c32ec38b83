namespace Slotwise.Reconcilers.State;

/// <summary>What the memory guard has done for a cluster. It is kept only in this operator's memory.</summary>
/// <param name="Shards">The shards whose writes were recently throttled, or whose data copy was aborted.</param>
/// <param name="Paused">How long writes were paused, summed over all shards.</param>
/// <param name="AbortedCopies">How many data copies were aborted.</param>
public sealed record MemoryReport(IReadOnlyList<ThrottledShard> Shards, TimeSpan Paused, int AbortedCopies)
{
    public static readonly MemoryReport None = new([], TimeSpan.Zero, 0);

    /// <summary>The shards whose memory headroom was recently used up by something other than a fork.</summary>
    public IReadOnlyList<PressuredShard> Pressured { get; init; } = [];

    /// <summary>The memory safeguards' actions since the previous report, such as disconnecting clients.</summary>
    public IReadOnlyList<InterventionCount> Interventions { get; init; } = [];

    public ThrottledShard? Of(int shard) => Shards.FirstOrDefault(one => one.Shard == shard);

    public bool Throttles(params IEnumerable<int> shards) => shards.Any(shard => Of(shard) is not null);
}

/// <summary>
/// A shard whose writes the operator throttles, or whose data copies it aborts or delays, so that its servers stay
/// within their memory limit. The message describes the action and the remedy.
/// </summary>
public sealed record ThrottledShard(int Shard, ThrottleCause Cause, string Message);

/// <summary>Why the memory guard throttles a shard, from the mildest cause to the most severe.</summary>
public enum ThrottleCause
{
    Fork,
    Buffer,
    Growth,
    CopyAborted,
    Stopped,

    /// <summary>
    /// The operator delays full syncs by raising the master's <see cref="FullSyncBlock.DelayDirective"/>.
    /// </summary>
    CopiesDelayed,
}

/// <summary>A shard that is short of memory headroom.</summary>
/// <param name="ToCompact">The pods to replace, so that their servers reload the keys without fragmentation.</param>
public sealed record PressuredShard(int Shard, PressureCause Pressure, IReadOnlyList<string> ToCompact);

/// <summary>What uses up a shard's memory headroom.</summary>
/// <param name="Consumer">The largest consumer of memory other than keys.</param>
/// <param name="IsLimiting">Whether the master's maxmemory has been lowered to make up for that consumer.</param>
public sealed record PressureCause(MemoryConsumer Consumer, bool IsLimiting);

public enum MemoryConsumer
{
    Fragmentation,
    Sockets,
    Scripts,
    Connections,
    ClusterBus,
    Other,
}

/// <summary>An action that protects a server's memory, and that clients notice.</summary>
public enum Intervention
{
    /// <summary>The server has disconnected clients for <c>maxmemory-clients</c>.</summary>
    ClientBuffers,

    /// <summary>The operator has disconnected clients whose pipelines were left stuck by a write pause.</summary>
    StrandedPipeline,

    /// <summary>The operator has disconnected replicas, as their output buffers did not fit into memory.</summary>
    ReplicaBuffer,

    /// <summary>The operator has disconnected all subscribers, as socket buffers kept growing.</summary>
    SocketBuffers,

    /// <summary>The operator has flushed the server's Lua script cache to free memory.</summary>
    ScriptFlush,

    /// <summary>The server has closed cluster bus links for <c>cluster-link-sendbuf-limit</c>.</summary>
    BusBuffer,
}

public sealed record InterventionCount(Intervention Kind, string Pod, long Count);
