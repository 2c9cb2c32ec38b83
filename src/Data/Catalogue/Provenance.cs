using Slotwise.Data.Rdb;

namespace Slotwise.Data.Catalogue;

/// <summary>What is known about a file outside a backup, from its header and the files next to it.</summary>
sealed record Provenance
{
    public static Provenance Unknown { get; } = new();

    public RdbOrigin Origin { get; init; }

    /// <summary>The parts of the append-only file that this file represents, in order; empty for an RDB dump.</summary>
    public IReadOnlyList<RdbFile> AofParts { get; init; } = [];

    /// <summary>
    /// The checksum of the replayed input, which identifies the data: the resulting RDB file differs with each replay.
    /// </summary>
    public ulong? Checksum { get; init; }

    /// <summary>Whether the file is a server's complete data set, as opposed to one part of a dump.</summary>
    public bool IsFullDataSet { get; init; }

    /// <summary>The save time in the RDB header, or the modification time of the newest AOF part.</summary>
    public DateTimeOffset? WrittenAt { get; init; }

    public ShardMembership? Shard { get; init; }

    public IReadOnlyList<string> Warnings { get; init; } = [];

    /// <summary>How many keys of a point-in-time restore were not selected, and so are not in its files.</summary>
    public long OmittedKeys { get; init; }
}

/// <summary>A server's role and slots in its former cluster.</summary>
/// <param name="Slots">Its shard's slots.</param>
/// <param name="ForeignSlots">Other shards' slots, except those it was importing. It served no keys in these.</param>
sealed record ShardMembership(SlotSet Slots, SlotSet ForeignSlots, bool IsMaster, long Epoch);
