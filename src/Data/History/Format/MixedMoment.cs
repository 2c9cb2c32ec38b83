using Slotwise.Data.Catalogue;

namespace Slotwise.Data.History.Format;

/// <summary>
/// The newest archived keys of each slot. While one shard is down, no second is whole, and a restore of the latest
/// time still has to bring the writes of the other shards.
/// </summary>
/// <param name="Segment">Its notes have the parts.</param>
/// <param name="Parts">Each slot has one owner among them.</param>
sealed record MixedMoment(SegmentId Segment, IReadOnlyList<MixedPart> Parts)
{
    /// <summary>For a smaller gain in seconds, keys of one moment are worth more.</summary>
    const int LeastGain = 3;

    public long Newest => Parts.Max(part => part.Second);

    public long Oldest => Parts.Min(part => part.Second);

    /// <summary>Over all slots.</summary>
    public long Mean => Parts.Sum(part => part.Second * part.Shard.Cut.Slots.Count) / SlotSet.SlotCount;

    /// <summary>Whether the shards that went on have no key.</summary>
    public bool EndsEmpty => Parts.All(part => IsOlder(part) || part.Shard.Cut.Keys == 0);

    public static List<MixedPart> Split(ArchivedSecond whole) =>
        [.. whole.Shards.Select(shard => new MixedPart(whole.Second, shard))];

    /// <summary>Gives a part those of its slots for which it is newer. None of its slots may be open.</summary>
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

    /// <summary>Another archiver may have reached the shard that is oldest here.</summary>
    public bool IsBetterThan(long wholeSecond) => Newest - wholeSecond >= LeastGain + (wholeSecond - Oldest);

    public ArchivedSecond Join() => new(Newest, Segment.Run, [.. Parts.Select(part => part.Shard)]);

    public HistoryMix Describe(BackupOwner owner) => new(
        HistoryNames.OfMixedMoment(owner, Segment),
        HistoryTime.Of(Newest),
        $"{SlotSet.UnionOf(Parts.Where(IsOlder).Select(part => part.Shard.Cut.Slots))}",
        HistoryTime.Of(Oldest));

    bool IsOlder(MixedPart part) => Newest - part.Second >= LeastGain;
}

/// <summary>Some slots as one shard had them in one second.</summary>
sealed record MixedPart(long Second, ShardRecipe Shard)
{
    public MixedPart Without(SlotSet slots)
    {
        var cut = Shard.Cut with { Slots = Shard.Cut.Slots.Except(slots), Arriving = Shard.Cut.Arriving.Except(slots) };
        return this with { Shard = Shard with { Cut = cut } };
    }
}
