using System.Text.Json.Serialization;

namespace Slotwise.Data.History.Format;

/// <summary>The contiguous archived part of a shard's replication stream, with the bases taken along it.</summary>
/// <param name="Stream">The replication ID.</param>
/// <param name="End">The offset after the last complete command.</param>
sealed record StreamChain(string Stream, long Start, long End)
{
    public const int MaxSettings = 32;

    /// <summary>The replication streams of the shard's former masters, oldest first, with continuous offsets.</summary>
    public IReadOnlyList<StreamLeg> Legs { get; init; } = [];

    /// <summary>The shard's last two RDB snapshots. The older is kept as a failover may invalidate the newer.</summary>
    public IReadOnlyList<ShardBase> Bases { get; init; } = [];

    /// <summary>The master's slots at the last sample.</summary>
    public SlotSet Slots { get; init; } = SlotSet.Empty;

    /// <summary>
    /// Slots that the master has lost since its last RDB snapshot, whose keys a replay might still have.
    /// </summary>
    public SlotSet Stale { get; init; } = SlotSet.Empty;

    /// <summary>When a slot last may have gained or lost keys that the stream does not show, in Unix seconds.</summary>
    public long StaleAt { get; init; }

    /// <summary>When the master last ran commands that can assign slots, other than for a migration.</summary>
    [JsonIgnore]
    public long? UnexplainedAt { get; init; }

    /// <summary>
    /// The slots that became stale after the last RDB snapshot began, and so stay stale when it is complete.
    /// </summary>
    [JsonIgnore]
    public SlotSet NewlyStale { get; init; } = SlotSet.Empty;

    /// <summary>
    /// The master's slots and count of slot commands at the last poll. Only set for Redis 7.0, which may delete a lost
    /// slot's keys without replicating that.
    /// </summary>
    public SlotAccount? SlotAccount { get; init; }

    /// <summary>
    /// Which servers may have other keys than the last RDB snapshot, as Redis 7.0 does not replicate some deletions.
    /// Null if there never were any.
    /// </summary>
    public ReplicaDivergence? Doubt { get; init; }

    /// <summary>
    /// The master's settings that affect a replay, or null if unknown. Each entry applies from its stream offset on,
    /// and the first also before it.
    /// </summary>
    public IReadOnlyList<DatedSettings>? Settings { get; init; }

    /// <summary>Continues this archived stream under the replication ID of a replica promoted at the offset.</summary>
    public StreamChain Branch(string stream, long offset)
    {
        var end = Math.Min(End, offset);
        return this with
        {
            Stream = stream,
            Start = Math.Min(Start, end),
            End = end,

            // A promoted replica does not know of a slot import in progress, but has kept the imported keys.
            Slots = Slots.Intersect(SlotAccount?.Owned ?? Slots),
            Legs = [.. Legs.Select(leg => leg with { Until = Math.Min(leg.Until, end) }), new(Stream, end)],
            Bases = [.. Bases.Where(one => one.Offset <= offset)],
            Settings = Settings?.Select(one => one with { Offset = Math.Min(one.Offset, offset) }).ToList(),
        };
    }

    /// <summary>Restarts the archived stream at an offset after a gap, dropping the snapshots from before it.</summary>
    public StreamChain SkipTo(long offset) =>
        this with { Start = offset, End = offset, Legs = [], Bases = [.. Bases.Where(one => one.Offset >= offset)] };

    /// <summary>Records the master's current slots.</summary>
    /// <param name="mayDropKeys">Whether the server deletes a lost slot's keys without replicating that.</param>
    public StreamChain WithSlots(SlotSet slots, bool mayDropKeys, long at) =>
        (mayDropKeys ? WithStale(Slots.Except(slots), at) : this) with { Slots = slots };

    /// <summary>Marks slots as stale: they may have gained or lost keys unseen by the replication stream.</summary>
    public StreamChain WithStale(SlotSet slots, long at) => slots.IsEmpty
        ? this
        : this with { Stale = Stale.Union(slots), NewlyStale = NewlyStale.Union(slots), StaleAt = at };

    /// <summary>Records a change of settings. Beyond <see cref="MaxSettings"/>, the oldest is dropped.</summary>
    /// <param name="text">The current settings, or null if unknown.</param>
    public StreamChain WithSettings(string? text, long offset) => text is null || text == Settings?[^1].Text
        ? this
        : this with { Settings = [.. (Settings ?? []).TakeLast(MaxSettings - 1), new(offset, text)] };

    /// <summary>Adds an RDB snapshot, unless its replication ID and offset are outside this archived stream.</summary>
    public StreamChain WithBase(ShardBase made, ReplicaDivergence? divergence)
    {
        var isOnStream = made.Stream == Stream
            || Legs.Any(leg => leg.Stream == made.Stream && made.Offset <= leg.Until);

        // Also reject a snapshot if a failover happened during it while some replicas' keys may differ (Redis 7.0): the
        // new master may be one of those.
        if (!isOnStream || made.Offset < Start || (made.Stream != Stream && divergence is not null))
        {
            return this;
        }

        var cleans = Stale != NewlyStale;
        ShardBase[] bases = [.. Bases.TakeLast(cleans ? 0 : 1), made];
        return this with
        {
            Bases = bases,
            Legs = [.. Legs.Where(leg => leg.Until > bases.Min(one => one.Offset))],
            Settings = SettingsFrom(bases.Min(one => one.Offset)),
            Stale = NewlyStale,
            Doubt = divergence,
        };
    }

    /// <summary>
    /// Returns what is needed to rebuild a shard at a sampled offset, starting from the newest RDB snapshot before it;
    /// null if there is no such snapshot.
    /// </summary>
    public ShardRecipe? FindRecipe(ShardCut cut, long second) =>
        Bases.LastOrDefault(one => one.Offset <= cut.Offset && one.At < second) is { } found
            ? new ShardRecipe(cut, found, Legs) { Settings = SettingsFrom(found.Offset) }
            : null;

    /// <summary>Returns the master's recorded settings, minus those already superseded at the stream offset.</summary>
    List<DatedSettings>? SettingsFrom(long offset) =>
        Settings?.Skip(Settings.Skip(1).Count(one => one.Offset <= offset)).ToList();
}

/// <summary>The part of a shard's archived stream from a former master: its replication ID and end offset.</summary>
sealed record StreamLeg(string Stream, long Until);
