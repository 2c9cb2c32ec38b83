namespace Slotwise.Reconcilers.State;

/// <summary>The shard that is farthest from the mean of all shards.</summary>
public sealed record Skew(int Shard, double Weight, double Mean)
{
    public const int TolerancePercent = 10;

    /// <summary>Servers differ by a megabyte or two without any key.</summary>
    public const long LeastBytes = 4 << 20;

    /// <summary>One percent of a core, in microseconds a second.</summary>
    public const long LeastLoad = 10_000;

    public double Percent => 100 * Math.Abs(Weight - Mean) / Mean;

    public bool IsNotable => Percent > TolerancePercent;

    public string Distance => $"{Percent:0} % {(Weight > Mean ? "above" : "below")} the mean";

    public string InBytes =>
        $"shard {Shard} holds {ByteText.Of((long)Weight)} of keys, {Distance} of {ByteText.Of((long)Mean)}";

    /// <summary>Null where no shard is this far from the mean.</summary>
    public static Skew? Find(IReadOnlyList<(int Shard, double Weight)> shards, double least)
    {
        var mean = shards.Select(shard => shard.Weight).DefaultIfEmpty().Average();
        return shards.Where(shard => Math.Abs(shard.Weight - mean) >= least)
            .Select(shard => new Skew(shard.Shard, shard.Weight, mean))
            .MaxBy(skew => (Math.Round(skew.Percent, 3), skew.Weight));
    }

    /// <param name="part">Of the least difference that counts.</param>
    public static Skew? OfMemory(IEnumerable<Member> masters, double part = 1) =>
        Find(masters, one => one.Info.KeyMemory, part * LeastBytes);

    public static Skew? OfLoad(IEnumerable<Member> masters, SlotFigures? figures, double part = 1) =>
        figures?.Load is { } load ? Find(masters, one => load.Of(one.Slots), part * LeastLoad) : null;

    /// <summary>A skew ends a little below where it begins, so that it does not come and go in the status.</summary>
    public static bool IsNotableStill(bool wasNotable, Func<double, Skew?> find) =>
        wasNotable ? find(0.5)?.Percent > TolerancePercent - 0.5 : find(1) is { IsNotable: true };

    static Skew? Find(IEnumerable<Member> masters, Func<ServerObservation, double> weigh, double least) =>
        Find([.. from one in masters where !one.Server.Slots.IsEmpty select (one.Shard, weigh(one.Server))], least);
}
