using Slotwise.Data.Catalogue;

namespace Slotwise.Data.History.Format;

/// <summary>
/// A restore point that combines the newest archived second of each slot. While one shard is down, no second is
/// complete, but a restore of the latest time must still include the writes to the other shards.
/// </summary>
/// <param name="Segment">The segment whose metadata lists the parts.</param>
/// <param name="Parts">The parts. Exactly one of them owns each slot.</param>
sealed record MixedMoment(SegmentId Segment, IReadOnlyList<MixedPart> Parts)
{
    /// <summary>
    /// How many seconds newer a restore point that mixes the shards' latest seconds must be. Below this gain, the last
    /// second that is consistent across all shards is preferred.
    /// </summary>
    const int MinGain = 3;

    public long Newest => Parts.Max(part => part.Second);

    public long Oldest => Parts.Min(part => part.Second);

    /// <summary>The mean of the times to which the slots would be restored, in Unix seconds.</summary>
    public long Mean => Parts.Sum(part => part.Second * part.Shard.Cut.Slots.Count) / SlotSet.SlotCount;

    /// <summary>Whether the shards with the newest data have no keys. Shards that lag behind are ignored.</summary>
    public bool EndsEmpty => Parts.All(part => IsOlder(part) || part.Shard.Cut.Keys == 0);

    public static List<MixedPart> Split(ArchivedSecond complete) =>
        [.. complete.Shards.Select(shard => new MixedPart(complete.Second, shard))];

    /// <summary>
    /// Merges a shard's state at one second into the per-slot restore point, replacing any older state of its slots.
    /// None of its slots may be migrating.
    /// </summary>
    public static IReadOnlyList<MixedPart> Advance(IReadOnlyList<MixedPart> parts, MixedPart next)
    {
        var older = parts.Where(part => part.Second < next.Second).Select(part => part.Shard.Cut.Slots);
        var taken = SlotSet.UnionOf(older).Intersect(next.Shard.Cut.Slots);
        return taken.IsEmpty ? parts :
        [
            next.Without(taken.Complement()),
            .. parts.Select(part => part.Without(taken)).Where(part => !part.Shard.Cut.AllSlots().IsEmpty),
        ];
    }

    /// <summary>
    /// Whether this per-slot restore point is preferable to a second at which all shards are restorable. That second
    /// may be newer for some slots, if another archiver could still reach their shard, so the gain must outweigh that.
    /// </summary>
    public bool IsBetterThan(long completeSecond) => Newest - completeSecond >= MinGain + (completeSecond - Oldest);

    public ArchivedSecond Join() => new(Newest, Segment.Run, [.. Parts.Select(part => part.Shard)]);

    public MixedRestorePoint Describe(BackupOwner owner) => new(
        HistoryNames.OfMixedMoment(owner, Segment),
        HistoryTime.Of(Newest),
        $"{SlotSet.UnionOf(Parts.Where(IsOlder).Select(part => part.Shard.Cut.Slots))}",
        HistoryTime.Of(Oldest));

    bool IsOlder(MixedPart part) => Newest - part.Second >= MinGain;
}

/// <summary>One shard's part of a restore point that mixes seconds: its second, and how to rebuild its slots.</summary>
sealed record MixedPart(long Second, ShardRecipe Shard)
{
    public MixedPart Without(SlotSet slots)
    {
        var cut = Shard.Cut with { Slots = Shard.Cut.Slots.Except(slots), Arriving = Shard.Cut.Arriving.Except(slots) };
        return this with { Shard = Shard with { Cut = cut } };
    }
}
