namespace Slotwise.Redis;

/// <summary>The source's features that applications may rely on. Null means that it is not reported.</summary>
public sealed record SourceTraits
{
    /// <summary><c>noeviction</c> also for a source without a memory limit.</summary>
    public string? EvictionPolicy { get; init; }

    public string? KeyspaceEvents { get; init; }

    /// <summary>The ACL users, except <c>default</c> and those of Slotwise.</summary>
    public IReadOnlyList<string>? Users { get; init; }

    public int? SearchIndexes { get; init; }

    /// <summary>
    /// Whether the follower logs in to the source, which the spec does not show if that is a RedisCluster.
    /// </summary>
    public bool? HasPassword { get; init; }

    public bool? HasTls { get; init; }
    /// <summary>
    /// Multi-key commands that the source's clients use, and that may span slots. The replication stream does not show
    /// all their keys, so the follower cannot check them.
    /// </summary>
    public IReadOnlyList<string>? UnseenCommands { get; init; }
}
