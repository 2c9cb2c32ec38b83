using Slotwise.Data.Rdb;

namespace Slotwise.Data.Catalogue;

/// <summary>What is known of a file that is no part of a backup, from its first bytes and its neighbours.</summary>
sealed record Provenance
{
    public static Provenance Unknown { get; } = new();

    public RdbOrigin Origin { get; init; }

    /// <summary>The parts of the append-only file that the file stands for, in their order; none for a dump.</summary>
    public IReadOnlyList<RdbFile> AofParts { get; init; } = [];

    /// <summary>Of those parts, once they are replayed. No two replays give the same bytes.</summary>
    public ulong? Checksum { get; init; }

    /// <summary>Whether it is what some server would load, and so not a part of a dump.</summary>
    public bool IsWholeServer { get; init; }

    /// <summary>By a dump's own word, or by the time of an append-only file's last part.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    public ShardPlace? Shard { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>The keys of a second that were not chosen, and that its files lack.</summary>
    public long LeftOut { get; init; }
}

/// <summary>A server's place in its former cluster.</summary>
/// <param name="Slots">Those of its shard.</param>
/// <param name="Foreign">Those of other shards, unless it was importing them. Its keys there were not served.</param>
sealed record ShardPlace(SlotSet Slots, SlotSet Foreign, bool IsMaster, long Epoch);
