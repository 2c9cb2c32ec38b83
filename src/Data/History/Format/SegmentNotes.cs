namespace Slotwise.Data.History.Format;

/// <summary>
/// The part of a segment that needs no key. Times are Unix seconds. docs/contributing/formats.md has each field.
/// </summary>
/// <param name="Seconds">Those that have become restorable with this segment.</param>
/// <param name="Chains">Where a successor goes on.</param>
sealed record SegmentNotes(
    IReadOnlyList<ArchivedSecond> Seconds,
    IReadOnlyList<MissedSecond> Missed,
    IReadOnlyList<SeenFlush> Flushes,
    IReadOnlyList<StreamChain> Chains)
{
    /// <summary>A second is in a segment whose stamp is at most so much later.</summary>
    public const int LongestDelay = 180;

    public int Format { get; init; } = HistoryDocument.CurrentFormat;

    /// <summary>See <see cref="MixedMoment"/>. Null where the last of <see cref="Seconds"/> says the same.</summary>
    public IReadOnlyList<MixedPart>? Parts { get; init; }
}

sealed record ArchivedSecond(long Second, string Run, IReadOnlyList<ShardRecipe> Shards)
{
    /// <summary>See <see cref="Servers.WriteDigest"/>; null up to commit 7130f71f.</summary>
    public string? Writes { get; init; }

    /// <summary>A mixed moment may have a shard twice.</summary>
    public long CountKeys() => Shards.DistinctBy(shard => shard.Cut.Stream).Sum(shard => shard.Cut.Keys);
}

/// <summary>Where one master stood.</summary>
/// <param name="Stream">Its replication id.</param>
/// <param name="Arriving">Open slots of other masters, of which it has some keys.</param>
sealed record ShardCut(string Stream, long Offset, SlotSet Slots, SlotSet Arriving, long Keys, string Server)
{
    public SlotSet AllSlots() => Slots.Union(Arriving);

    /// <summary>See <see cref="Sampling.ServerSample.DropsSilently"/>.</summary>
    public bool DropsSilently() => Server.StartsWith("redis 7.0.", StringComparison.Ordinal);
}

/// <summary>How the keys of a cut are made: the base, the streams of former masters, and the cut's own.</summary>
sealed record ShardRecipe(ShardCut Cut, ShardBase Base, IReadOnlyList<StreamLeg> Legs)
{
    /// <summary>See <see cref="StreamChain.Settings"/>; null up to commit 7130f71f.</summary>
    public IReadOnlyList<DatedSettings>? Settings { get; init; }

    /// <summary>The unpacked length of the commands from the base to the cut.</summary>
    public long MeasureStream() => Cut.Offset - Base.Offset;
}

/// <summary>The <see cref="ReplaySettings"/> that a master had at an offset.</summary>
sealed record DatedSettings(long Offset, string Text);

/// <summary>The RDB file of a shard at an offset of a stream.</summary>
/// <param name="Since">All that follows the base is in segments with later stamps.</param>
/// <param name="At">When the server forked.</param>
sealed record ShardBase(
    string File, long Bytes, string Sha256, string Stream, long Offset, long Since, long At, string Server)
{
    public long PlainBytes { get; init; }

    /// <summary>In which the stream goes on.</summary>
    public int Database { get; init; }
}

/// <summary>The first of some seconds that cannot be restored for one cause.</summary>
sealed record MissedSecond(long Second, string Cause);

/// <summary>See <see cref="HistoryFlush"/>.</summary>
sealed record SeenFlush(long At, long? Before);
