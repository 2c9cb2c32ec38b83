using Slotwise.Data.Backups;
using Slotwise.Data.History.Format;
using Slotwise.Data.Servers;

namespace Slotwise.Data.History.Sampling;

/// <summary>
/// The samples of one second, with checks that they cover every key. A master has all keys of its slots that are not
/// open. A migrating key reaches the target before it leaves the source, so the target is sampled after the source.
/// </summary>
sealed record SampleRound(long Second, IReadOnlyList<ServerSample> Samples)
{
    /// <summary>Why this second is not restorable whatever the samples show, such as a clock jump; or null.</summary>
    public string? Veto { get; init; }

    public IEnumerable<ServerSample> Masters => Samples.Where(sample => sample.IsActiveMaster);

    public SlotSet Unowned => SlotSet.UnionOf(Masters.Select(master => master.Node.Slots)).Complement();

    /// <summary>The masters importing slots. They must be sampled again after the exporting ones replied.</summary>
    public IEnumerable<ServerSample> Targets => Masters.Where(master => !SentTo(master).IsEmpty);

    public bool HasPartialRestore => Masters.Any(master => master.HasPartialRestore);

    public string Writes => WriteDigest.Of(Masters.Where(one => !one.Node.Slots.IsEmpty).Select(one => one.Info));

    /// <summary>
    /// Returns why the masters' sampled offsets and slots may not cover every key, or null if they do.
    /// </summary>
    public string? FindFlaw() => Veto
        ?? (HasPartialRestore ? "a restore was under way"
            : Unowned is { IsEmpty: false } unowned
                ? $"no master answered for {Plural.WithSeparators(unowned.Count, "slot")}"
            : !Masters.All(IsSettled) ? "slots moved in a way that left their keys uncertain"
            : !HasOneOwnerEach() ? "two masters claimed a slot"
            : null);

    public List<ShardCut> ListCuts() =>
    [
        .. from master in Masters
           where !master.AllSlots.IsEmpty
           orderby master.AllSlots.NextSlot(0)
           let owned = master.Node.Slots.Except(SentTo(master))
           select new ShardCut(
               master.Stream,
               master.Offset,
               owned,
               master.AllSlots.Except(owned),
               master.Info.KeyCount,
               SnapshotSources.FormatVersion(master.Info)),
    ];

    /// <summary>
    /// Lists each master's offset with the slots that are certain even if the samples miss some keys: those that are
    /// not migrating, and that only one master claims.
    /// </summary>
    public IEnumerable<ShardCut> ListCertainCuts()
    {
        var uncertain = SlotSet.Of([.. Masters.SelectMany(ListLeaving).Select(open => open.Slot)]);
        var claimed = SlotSet.Empty;
        foreach (var slots in Masters.Select(master => master.AllSlots))
        {
            uncertain = uncertain.Union(claimed.Intersect(slots));
            claimed = claimed.Union(slots);
        }

        return
            from cut in Veto is null && !HasPartialRestore ? ListCuts() : []
            where !MasterOf(cut).IsChanging
            select cut with { Slots = cut.Slots.Except(uncertain), Arriving = SlotSet.Empty };
    }

    public ServerSample MasterOf(ShardCut cut) => Masters.First(master => master.Stream == cut.Stream);

    /// <summary>
    /// Substitutes a replica for a master that did not reply, if the replica was later promoted at the offset that it
    /// had in this second. It then already held all the data that is left of its shard.
    /// </summary>
    public SampleRound WithPromoted(IReadOnlyList<ServerSample> later)
    {
        var unowned = Unowned;
        return unowned.IsEmpty || Samples.Concat(later).Any(sample => Shard.HasOpenSlots(sample.Node))
            ? this
            : this with { Samples = [.. Samples.Select(Promote)] };

        ServerSample Promote(ServerSample sample) =>
            sample.Info.IsReplica
            && later.FirstOrDefault(one => one.IsActiveMaster && one.Info.RunId == sample.Info.RunId) is { } promoted
            && promoted.Parent == (sample.Stream, sample.Offset)
            && promoted.Node.Slots.IsSubsetOf(unowned)
                ? sample with { IsActiveMaster = true, Node = promoted.Node, Stream = promoted.Stream }
                : sample;
    }

    static IEnumerable<OpenSlot> ListLeaving(ServerSample master) =>
        master.Node.Migrating.Where(open => master.Node.Slots.Contains(open.Slot));

    SlotSet SentTo(ServerSample target) => SlotSet.Of(
        [.. Masters.SelectMany(ListLeaving).Where(open => open.Peer == target.Node.Id).Select(one => one.Slot)]);

    bool HasOneOwnerEach()
    {
        var owned = ListCuts().ConvertAll(cut => cut.Slots);
        return SlotSet.UnionOf(owned).IsFull && owned.Sum(slots => slots.Count) == SlotSet.SlotCount;
    }

    /// <summary>
    /// Whether each of a master's slot migrations had its source sampled before its target, so that no key is missed.
    /// That fails if the master is both a target and a source.
    /// </summary>
    bool IsSettled(ServerSample master)
    {
        var sent = SentTo(master);
        return !master.IsChanging
            && sent.IsSubsetOf(master.AllSlots)
            && (sent.IsEmpty || !ListLeaving(master).Any())
            && ListLeaving(master).All(open => Masters.Any(target => target.Node.Id == open.Peer));
    }
}
