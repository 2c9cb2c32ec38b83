namespace Slotwise.Reconcilers.State;

/// <summary>The shard whose memory use or load deviates most from the mean of all shards.</summary>
public sealed record Skew(int Shard, double Weight, double Mean)
{
    public const int TolerancePercent = 10;

    /// <summary>
    /// How far a shard's memory use must be from the mean to count as imbalance. Even empty servers differ by 1 or 2
    /// MB.
    /// </summary>
    public const long MinBytes = 4 << 20;

    /// <summary>The smallest load deviation that counts: 1 % of a core, in microseconds per second.</summary>
    public const long MinLoad = 10_000;

    public double Percent => 100 * Math.Abs(Weight - Mean) / Mean;

    public bool IsNotable => Percent > TolerancePercent;

    public string DeviationText => $"{Percent:0} % {(Weight > Mean ? "above" : "below")} the mean";

    public string MemoryText =>
        $"shard {Shard} holds {ByteText.Of((long)Weight)} of keys, {DeviationText} of {ByteText.Of((long)Mean)}";

    /// <summary>
    /// Returns the shard whose memory use or load is furthest from the mean; null if none deviates by
    /// <paramref name="minimum"/> or more.
    /// </summary>
    public static Skew? Find(IReadOnlyList<(int Shard, double Weight)> shards, double minimum)
    {
        var mean = shards.Select(shard => shard.Weight).DefaultIfEmpty().Average();
        return shards.Where(shard => Math.Abs(shard.Weight - mean) >= minimum)
            .Select(shard => new Skew(shard.Shard, shard.Weight, mean))
            .MaxBy(skew => (Math.Round(skew.Percent, 3), skew.Weight));
    }

    /// <param name="factor">Scales <see cref="MinBytes"/>, the least memory imbalance that is reported.</param>
    public static Skew? OfMemory(IEnumerable<Member> masters, double factor = 1) =>
        Find(masters, one => one.Info.KeyMemory, factor * MinBytes);

    public static Skew? OfLoad(IEnumerable<Member> masters, SlotMetrics? metrics, double factor = 1) =>
        metrics?.Load is { } load ? Find(masters, one => load.Of(one.Slots), factor * MinLoad) : null;

    /// <summary>Whether an imbalance between shards is worth reporting, with hysteresis against flapping.</summary>
    public static bool IsStillNotable(bool wasNotable, Func<double, Skew?> find) =>
        wasNotable ? find(0.5)?.Percent > TolerancePercent - 0.5 : find(1) is { IsNotable: true };

    static Skew? Find(IEnumerable<Member> masters, Func<ServerObservation, double> weigh, double minimum) =>
        Find([.. from one in masters where !one.Server.Slots.IsEmpty select (one.Shard, weigh(one.Server))], minimum);
}
