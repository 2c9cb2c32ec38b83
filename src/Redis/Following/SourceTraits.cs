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

    /// <summary>Whether the follower authenticates. The spec does not show that for a source RedisCluster.</summary>
    public bool? HasPassword { get; init; }

    public bool? HasTls { get; init; }
    /// <summary>Client commands that may span slots, but whose keys the stream does not fully show.</summary>
    public IReadOnlyList<string>? UnseenCommands { get; init; }
}
