namespace Slotwise.Reconcilers.State;

/// <summary>What the memory guard has done for a cluster. It is known only to the operator that did it.</summary>
/// <param name="Shards">The shards whose writes were slowed lately, or whose copy was given up.</param>
/// <param name="Paused">For how long writes were paused, summed over all shards.</param>
/// <param name="GivenUp">How many copies were given up.</param>
public sealed record MemoryReport(IReadOnlyList<SlowedShard> Shards, TimeSpan Paused, int GivenUp)
{
    public static readonly MemoryReport None = new([], TimeSpan.Zero, 0);

    /// <summary>The shards whose headroom something other than a fork has taken lately.</summary>
    public IReadOnlyList<PressuredShard> Pressured { get; init; } = [];

    /// <summary>The interventions since the previous report.</summary>
    public IReadOnlyList<InterventionCount> Interventions { get; init; } = [];

    public SlowedShard? Of(int shard) => Shards.FirstOrDefault(one => one.Shard == shard);

    public bool Throttles(params IEnumerable<int> shards) => shards.Any(shard => Of(shard) is not null);
}

/// <param name="Shard">Its index.</param>
/// <param name="Cause">Why.</param>
/// <param name="Message">What is done, and the remedy.</param>
public sealed record SlowedShard(int Shard, SlowCause Cause, string Message);

/// <summary>The mildest first.</summary>
public enum SlowCause
{
    Fork,
    Buffer,
    Growth,
    CopyGivenUp,
    Stopped,

    /// <summary>The guard has raised <see cref="CopyHold.Delay"/> on the master, and still needs that.</summary>
    CopiesDelayed,
}

/// <param name="Shard">Its index.</param>
/// <param name="Pressure">What takes its headroom.</param>
/// <param name="ToCompact">The pods whose servers should be replaced by fresh copies.</param>
public sealed record PressuredShard(int Shard, PressureCause Pressure, IReadOnlyList<string> ToCompact);

/// <param name="Consumer">What takes most of the memory that holds no keys.</param>
/// <param name="IsLimiting">Whether the master's maxmemory is lowered for it.</param>
public sealed record PressureCause(MemoryConsumer Consumer, bool IsLimiting);

public enum MemoryConsumer
{
    Fragmentation,
    Sockets,
    Scripts,
    Connections,
    Other,
}

/// <summary>An action for a server's memory that clients notice.</summary>
public enum Intervention
{
    /// <summary>The server has disconnected clients for <c>maxmemory-clients</c>.</summary>
    ClientBuffers,

    /// <summary>The guard has disconnected clients whose pipelines a pause had stranded.</summary>
    StrandedPipeline,

    /// <summary>The guard has disconnected replicas, as the writes that waited for them did not fit.</summary>
    ReplicaBuffer,

    /// <summary>The guard has disconnected all subscribers, as socket buffers kept growing.</summary>
    SocketBuffers,

    /// <summary>The guard has flushed the cache of scripts.</summary>
    ScriptFlush,
}

public sealed record InterventionCount(Intervention Kind, string Pod, long Count);
