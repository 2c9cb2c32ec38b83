namespace Slotwise.Reconcilers.State;

/// <summary>
/// Records that the operator moves these slots off a shard. After a fault, that distinguishes the copies of keys that
/// its own moves have left from those that a person has made. The record lasts until the shard's replicas catch up.
/// </summary>
/// <param name="History">The replication ID of the source master, which changes with a failover or a restart.</param>
/// <param name="End">The source's replication offset after all moves; null while slots are moving.</param>
public sealed record Departure(int Shard, string History, SlotSet Slots, long? End = null)
{
    public static readonly Annotation<IReadOnlyList<Departure>> Annotation = new(
        "slotwise.dev/departures",
        StoredOn.FirstStatefulSet,
        Lasts.WhileNeeded,
        Codecs.Lines(Parse, departure => departure.ToString()));

    public static IReadOnlyList<Departure> All(ClusterView view) =>
        view.GetOrCompute(nameof(Departure), view => Annotation.Read(view.StatefulSet(0)) ?? []);

    /// <summary>Returns the slots of all recorded departures that match.</summary>
    public static SlotSet SlotsOf(ClusterView view, Func<Departure, bool> matches) =>
        SlotSet.UnionOf(All(view).Where(matches).Select(departure => departure.Slots));

    /// <summary>Whether the master is the source, and has neither restarted nor replaced another one since.</summary>
    public bool IsFrom(Member master) => master.Shard == Shard && master.Server.Info.ReplicationId == History;

    public override string ToString() =>
        string.Create(CultureInfo.InvariantCulture, $"{Shard} {History} {Slots} {End}").TrimEnd();

    static Departure? Parse(string line)
    {
        try
        {
            return line.Split(' ') is [var number, var history, var slots, .. { Length: < 2 } rest]
                && Codecs.Count.Parse(number) is { } shard
                    ? new(shard, history, SlotSet.Parse(slots), rest is [var end] ? ParseOffset(end) : null)
                    : null;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    static long? ParseOffset(string text) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var offset) ? offset : null;
}
