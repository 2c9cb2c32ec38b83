namespace Slotwise.Redis;

/// <summary>What applications rely on in a source besides its keys. Null stands for what it does not tell.</summary>
public sealed record SourceTraits
{
    /// <summary><c>noeviction</c> also for a source without a memory limit.</summary>
    public string? EvictionPolicy { get; init; }

    public string? KeyspaceEvents { get; init; }

    /// <summary>Without <c>default</c>, and without those of Slotwise.</summary>
    public IReadOnlyList<string>? Users { get; init; }

    public int? SearchIndexes { get; init; }

    /// <summary>True if the follower logs in. For another RedisCluster, the spec does not show that.</summary>
    public bool? HasPassword { get; init; }

    public bool? HasTls { get; init; }
    /// <summary>Commands of clients that may span slots, and whose keys no stream shows whole.</summary>
    public IReadOnlyList<string>? UnseenCommands { get; init; }
}
