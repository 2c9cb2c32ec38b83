using System.Text.Json.Serialization;

namespace Slotwise.Data.History.Format;

/// <summary>A shard's stream as far as it is archived without a hole, with the bases that lie on it.</summary>
/// <param name="Stream">The replication id.</param>
/// <param name="End">The offset after the last whole command.</param>
sealed record StreamChain(string Stream, long Start, long End)
{
    public const int MostSettings = 32;

    /// <summary>The streams of former masters, the oldest first. Offsets go on from one to the next.</summary>
    public IReadOnlyList<StreamLeg> Legs { get; init; } = [];

    /// <summary>The last two, as a failover may abandon the newer one.</summary>
    public IReadOnlyList<ShardBase> Bases { get; init; } = [];

    /// <summary>The slots that the master had last.</summary>
    public SlotSet Slots { get; init; } = SlotSet.Empty;

    /// <summary>Slots that have left since the base, and whose keys a replay might still have.</summary>
    public SlotSet Stale { get; init; } = SlotSet.Empty;

    /// <summary>When a slot last became stale.</summary>
    public long StaleAt { get; init; }

    /// <summary>When the master last ran commands that no move explains.</summary>
    [JsonIgnore]
    public long? UnexplainedAt { get; init; }

    /// <summary>Those of <see cref="Stale"/> that have left since the last copy of a base began.</summary>
    [JsonIgnore]
    public SlotSet NewlyStale { get; init; } = SlotSet.Empty;

    /// <summary>The last one of a master that drops keys silently.</summary>
    public SlotAccount? SlotAccount { get; init; }

    /// <summary>As of the last base; null if no server was ever doubted.</summary>
    public ReplicaDoubt? Doubt { get; init; }

    /// <summary>Each counts from its offset on, and the first also before that. Null while none is known.</summary>
    public IReadOnlyList<DatedSettings>? Settings { get; init; }

    /// <summary>The chain of a replica that was promoted at an offset.</summary>
    public StreamChain Branch(string stream, long offset)
    {
        var end = Math.Min(End, offset);
        return this with
        {
            Stream = stream,
            Start = Math.Min(Start, end),
            End = end,

            // The replica knows of no import, but has kept the imported keys.
            Slots = Slots.Intersect(SlotAccount?.Owned ?? Slots),
            Legs = [.. Legs.Select(leg => leg with { Until = Math.Min(leg.Until, end) }), new(Stream, end)],
            Bases = [.. Bases.Where(one => one.Offset <= offset)],
            Settings = Settings?.Select(one => one with { Offset = Math.Min(one.Offset, offset) }).ToList(),
        };
    }

    /// <summary>The chain after a hole that ends at an offset.</summary>
    public StreamChain SkipTo(long offset) =>
        this with { Start = offset, End = offset, Legs = [], Bases = [.. Bases.Where(one => one.Offset >= offset)] };

    /// <param name="dropsSilently">Whether the server deletes a lost slot's keys without a word in its stream.</param>
    public StreamChain WithSlots(SlotSet slots, bool dropsSilently, long at) =>
        (dropsSilently ? WithStale(Slots.Except(slots), at) : this) with { Slots = slots };

    /// <summary>The chain when keys of the slots may have gone or come without a word in the stream.</summary>
    public StreamChain WithStale(SlotSet slots, long at) => slots.IsEmpty
        ? this
        : this with { Stale = Stale.Union(slots), NewlyStale = NewlyStale.Union(slots), StaleAt = at };

    /// <summary>Beyond <see cref="MostSettings"/>, the oldest change is forgotten.</summary>
    /// <param name="text">Null if unknown.</param>
    public StreamChain WithSettings(string? text, long offset) => text is null || text == Settings?[^1].Text
        ? this
        : this with { Settings = [.. (Settings ?? []).TakeLast(MostSettings - 1), new(offset, text)] };

    /// <summary>Ignores a base that does not lie on the chain.</summary>
    public StreamChain WithBase(ShardBase made, ReplicaDoubt? doubt)
    {
        var isOnStream = made.Stream == Stream
            || Legs.Any(leg => leg.Stream == made.Stream && made.Offset <= leg.Until);

        // A replica that was promoted during the copy may be one of the doubted.
        if (!isOnStream || made.Offset < Start || (made.Stream != Stream && doubt is not null))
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
            Doubt = doubt,
        };
    }

    /// <summary>With the newest base from before a cut; null if there is none.</summary>
    public ShardRecipe? FindRecipe(ShardCut cut, long second) =>
        Bases.LastOrDefault(one => one.Offset <= cut.Offset && one.At < second) is { } found
            ? new ShardRecipe(cut, found, Legs) { Settings = SettingsFrom(found.Offset) }
            : null;

    /// <summary>Without those that others have replaced by an offset.</summary>
    List<DatedSettings>? SettingsFrom(long offset) =>
        Settings?.Skip(Settings.Skip(1).Count(one => one.Offset <= offset)).ToList();
}

/// <summary>The bytes up to an offset are archived under this replication id.</summary>
sealed record StreamLeg(string Stream, long Until);
