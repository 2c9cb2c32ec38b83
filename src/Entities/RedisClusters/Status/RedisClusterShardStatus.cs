namespace Slotwise.Entities;

/// <summary>The state of one shard, as its servers report it.</summary>
public sealed record RedisClusterShardStatus
{
    /// <summary>The shard's index, from 0.</summary>
    public required int Index { get; init; }

    /// <summary>The name of the current master's pod. Absent while the shard has no master.</summary>
    public string? Master { get; init; }

    /// <summary>The names of the current replicas' pods.</summary>
    [AtomicList]
    public IReadOnlyList<string> Replicas { get; init => field = value ?? []; } = [];

    /// <summary>The hash slots that the shard owns, as ranges such as 0-5460.</summary>
    public string? Slots { get; init; }
}
