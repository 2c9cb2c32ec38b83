namespace Slotwise.Redis;

/// <summary>
/// The features of the Redis being copied that its applications may rely on, and may miss after moving to the standby.
/// Null means that the source does not report it.
/// </summary>
public sealed record SourceTraits
{
    /// <summary>The source's maxmemory-policy; <c>noeviction</c> if it has no memory limit.</summary>
    public string? EvictionPolicy { get; init; }

    public string? KeyspaceEvents { get; init; }

    /// <summary>The names of the source's ACL users, except <c>default</c> and those of Slotwise.</summary>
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
