using System.Text.Json.Serialization;

namespace Slotwise.Data.History.Format;

/// <summary>The contiguous archived part of a shard's replication stream, with the bases taken along it.</summary>
/// <param name="Stream">The replication ID.</param>
/// <param name="End">The offset after the last complete command.</param>
sealed record StreamChain(string Stream, long Start, long End)
{
    public const int MaxSettings = 32;

    /// <summary>The streams of former masters, oldest first. Offsets continue from one to the next.</summary>
    public IReadOnlyList<StreamLeg> Legs { get; init; } = [];

    /// <summary>The last two bases. The older one is kept because a failover may invalidate the newer one.</summary>
    public IReadOnlyList<ShardBase> Bases { get; init; } = [];

    /// <summary>The master's slots at the last sample.</summary>
    public SlotSet Slots { get; init; } = SlotSet.Empty;

    /// <summary>Slots that the master has lost since the base, and whose keys a replay might still contain.</summary>
    public SlotSet Stale { get; init; } = SlotSet.Empty;

    /// <summary>When a slot last became stale.</summary>
    public long StaleAt { get; init; }

    /// <summary>When the master last ran slot commands that no migration explains.</summary>
    [JsonIgnore]
    public long? UnexplainedAt { get; init; }

    /// <summary>The <see cref="Stale"/> slots that were lost after the last base copy started.</summary>
    [JsonIgnore]
    public SlotSet NewlyStale { get; init; } = SlotSet.Empty;

    /// <summary>The master's last slot sample, if it may delete keys without replicating that (Redis 7.0).</summary>
    public SlotAccount? SlotAccount { get; init; }

    /// <summary>The servers whose keys may differ, as of the last base. Null if there never were any.</summary>
    public ReplicaDivergence? Doubt { get; init; }

    /// <summary>The settings, each valid from its offset on, and the first also before it. Null if unknown.</summary>
    public IReadOnlyList<DatedSettings>? Settings { get; init; }

    /// <summary>Returns the chain of a replica that was promoted at the given offset.</summary>
    public StreamChain Branch(string stream, long offset)
    {
        var end = Math.Min(End, offset);
        return this with
        {
            Stream = stream,
            Start = Math.Min(Start, end),
            End = end,

            // The replica does not know about an import in progress, but has kept the imported keys.
            Slots = Slots.Intersect(SlotAccount?.Owned ?? Slots),
            Legs = [.. Legs.Select(leg => leg with { Until = Math.Min(leg.Until, end) }), new(Stream, end)],
            Bases = [.. Bases.Where(one => one.Offset <= offset)],
            Settings = Settings?.Select(one => one with { Offset = Math.Min(one.Offset, offset) }).ToList(),
        };
    }

    /// <summary>Returns the chain restarted after a gap that ends at the given offset.</summary>
    public StreamChain SkipTo(long offset) =>
        this with { Start = offset, End = offset, Legs = [], Bases = [.. Bases.Where(one => one.Offset >= offset)] };

    /// <param name="mayDropKeys">Whether the server deletes a lost slot's keys without replicating that.</param>
    public StreamChain WithSlots(SlotSet slots, bool mayDropKeys, long at) =>
        (mayDropKeys ? WithStale(Slots.Except(slots), at) : this) with { Slots = slots };

    /// <summary>Marks slots as stale: they may have gained or lost keys that the stream does not show.</summary>
    public StreamChain WithStale(SlotSet slots, long at) => slots.IsEmpty
        ? this
        : this with { Stale = Stale.Union(slots), NewlyStale = NewlyStale.Union(slots), StaleAt = at };

    /// <summary>Records a change of settings. Beyond <see cref="MaxSettings"/>, the oldest is dropped.</summary>
    /// <param name="text">The current settings, or null if unknown.</param>
    public StreamChain WithSettings(string? text, long offset) => text is null || text == Settings?[^1].Text
        ? this
        : this with { Settings = [.. (Settings ?? []).TakeLast(MaxSettings - 1), new(offset, text)] };

    /// <summary>Adds a base, unless its stream and offset are not part of this chain.</summary>
    public StreamChain WithBase(ShardBase made, ReplicaDivergence? divergence)
    {
        var isOnStream = made.Stream == Stream
            || Legs.Any(leg => leg.Stream == made.Stream && made.Offset <= leg.Until);

        // A replica that was promoted during the copy may be one of those whose keys differ.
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

    /// <summary>Returns a recipe that uses the newest base before the cut, or null if there is none.</summary>
    public ShardRecipe? FindRecipe(ShardCut cut, long second) =>
        Bases.LastOrDefault(one => one.Offset <= cut.Offset && one.At < second) is { } found
            ? new ShardRecipe(cut, found, Legs) { Settings = SettingsFrom(found.Offset) }
            : null;

    /// <summary>Returns the settings without those that are already superseded at the offset.</summary>
    List<DatedSettings>? SettingsFrom(long offset) =>
        Settings?.Skip(Settings.Skip(1).Count(one => one.Offset <= offset)).ToList();
}

/// <summary>A former master's replication ID, under which the bytes up to an offset are archived.</summary>
sealed record StreamLeg(string Stream, long Until);
