namespace Slotwise.Data.History.Format;

/// <summary>A segment's unencrypted metadata. Times are Unix seconds. See docs/contributing/formats.md.</summary>
/// <param name="Seconds">The seconds that became restorable with this segment.</param>
/// <param name="Chains">The state of each replication stream, from which the next archiver resumes.</param>
sealed record SegmentMetadata(
    IReadOnlyList<ArchivedSecond> Seconds,
    IReadOnlyList<MissedSecond> Missed,
    IReadOnlyList<SeenFlush> Flushes,
    IReadOnlyList<StreamChain> Chains)
{
    /// <summary>
    /// The maximum delay in seconds from a restorable second to the timestamp of the segment file that lists it. It
    /// bounds the search for that file.
    /// </summary>
    public const int MaxDelay = 180;

    public int Format { get; init; } = HistoryDocument.CurrentFormat;

    /// <summary>
    /// The newest restorable state of each slot, for restoring while a shard is down. Null if that equals the last
    /// entry of <c>Seconds</c>.
    /// </summary>
    public IReadOnlyList<MixedPart>? Parts { get; init; }
}

sealed record ArchivedSecond(long Second, string Run, IReadOnlyList<ShardRecipe> Shards)
{
    /// <summary>
    /// A hash of the masters' write counters. If two seconds have the same one, no command changed a key in between.
    /// Null in files written up to commit 7130f71f.
    /// </summary>
    public string? Writes { get; init; }

    /// <summary>Counts each shard's keys once, even if it is listed twice with slots from different seconds.</summary>
    public long CountKeys() => Shards.DistinctBy(shard => shard.Cut.Stream).Sum(shard => shard.Cut.Keys);
}

/// <summary>One master's replication offset, slots and key count at a sampled second.</summary>
/// <param name="Stream">The master's replication ID.</param>
/// <param name="Arriving">Slots that it is importing from other masters, of which it has some keys.</param>
sealed record ShardCut(string Stream, long Offset, SlotSet Slots, SlotSet Arriving, long Keys, string Server)
{
    public SlotSet AllSlots() => Slots.Union(Arriving);

    /// <summary>Whether it is Redis 7.0, which does not replicate deleting the keys of a slot that it lost.</summary>
    public bool MayDropKeysSilently() => Server.StartsWith("redis 7.0.", StringComparison.Ordinal);
}

/// <summary>
/// What a restore needs to rebuild a shard at one second: its base (RDB snapshot), the replication streams of its
/// former masters since then, and its master's stream up to that second's offset (the cut).
/// </summary>
sealed record ShardRecipe(ShardCut Cut, ShardBase Base, IReadOnlyList<StreamLeg> Legs)
{
    /// <summary>
    /// The master's settings that affect a replay, such as encodings, each valid from its offset on. Null in files
    /// written up to commit 7130f71f.
    /// </summary>
    public IReadOnlyList<DatedSettings>? Settings { get; init; }

    /// <summary>Returns how many uncompressed bytes of commands must be replayed on top of the RDB snapshot.</summary>
    public long MeasureStream() => Cut.Offset - Base.Offset;
}

/// <summary>The <see cref="ReplaySettings"/> that a master had at an offset.</summary>
sealed record DatedSettings(long Offset, string Text);

/// <summary>A base: the RDB file of a shard at an offset of a replication stream.</summary>
/// <param name="Since">All commands after the base are in segments with a later timestamp than this.</param>
/// <param name="At">When the server forked.</param>
sealed record ShardBase(
    string File, long Bytes, string Sha256, string Stream, long Offset, long Since, long At, string Server)
{
    public long PlainBytes { get; init; }

    /// <summary>The database that the replication stream has selected at this offset.</summary>
    public int Database { get; init; }

    /// <summary>What the archiver's release of Slotwise could not read in the file; null if it read all.</summary>
    public string? UnknownContent { get; init; }
}

/// <summary>The first of a series of seconds that cannot be restored for the same cause.</summary>
sealed record MissedSecond(long Second, string Cause);

/// <summary>A FLUSHALL or FLUSHDB seen in a replication stream. See <see cref="HistoryFlush"/>.</summary>
sealed record SeenFlush(long At, long? Before);
