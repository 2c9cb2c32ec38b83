using Slotwise.Reconcilers.Balancing;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that shards have equal memory and load, and that no slot or key is too large to move.</summary>
static class SkewCheck
{
    const string Name = "skew";
    const string SplitTag = "spread those keys over several hash tags, or give the pods more: no slot can be split";
    const int MaxKeys = 5;

    /// <summary>
    /// Reports only the most specific cause, as the remedies differ: a key explains its slot, and a slot its shard.
    /// </summary>
    public static IEnumerable<Finding> Find(Examination exam) =>
        [.. FindMemorySkew(exam), .. KeyUseCheck.HasHotKey(exam) ? [] : FindLoadSkew(exam), .. FindSlowMoves(exam)];

    /// <summary>Whether a slot is too large for any shard because of a single key.</summary>
    public static bool IsFilledByOneKey(Examination exam, int slot) =>
        exam.View.Observation.Usage.Metrics is { } metrics
        && FindLargeSlots(exam).Contains(slot)
        && metrics.Notable.Any(one => one.Stats.Slot == slot && one.LargestKey > metrics.Bytes[slot] / 2);

    static IReadOnlyList<int> FindLargeSlots(Examination exam) =>
        exam.View.Observation.Usage.Metrics?.Bytes.FindOversized(exam.View.Spec.Shards, Skew.MinBytes) ?? [];

    static IEnumerable<Finding> FindMemorySkew(Examination exam)
    {
        var (view, metrics, slots) = (exam.View, exam.View.Observation.Usage.Metrics, FindLargeSlots(exam));
        foreach (var slot in slots)
        {
            var finding = Describe(metrics!, slot, $"holds {ByteText.Of((long)metrics!.Bytes[slot])}");
            if (!IsFilledByOneKey(exam, slot))
            {
                yield return finding;
            }
            else if (!KeyUseCheck.SlotsOfLargeKeys(exam).Contains(slot))
            {
                yield return finding with { Remedy = KeyUseCheck.SplitKey, Command = ListKeysCommand(exam) };
            }
        }

        if (slots is [] && !exam.IsChanging && Skew.OfMemory(view.Masters) is { IsNotable: true } memory)
        {
            var urgency = UsageBalancing.MeasureOf(view) == RebalanceMeasure.Load ? Urgency.Note : Urgency.Warning;
            yield return new(urgency, Name, memory.MemoryText, Remedy(exam, RebalanceMeasure.Memory));
        }
    }

    static IEnumerable<Finding> FindLoadSkew(Examination exam)
    {
        var (view, metrics) = (exam.View, exam.View.Observation.Usage.Metrics);
        var slots = metrics?.Load?.FindOversized(view.Spec.Shards, Skew.MinLoad) ?? [];
        foreach (var slot in slots)
        {
            yield return Describe(
                metrics!, slot, $"has {100 * metrics!.Load![slot] / metrics.Load.Total:0} % of the load");
        }

        if (slots is [] && !exam.IsChanging && Skew.OfLoad(view.Masters, metrics) is { IsNotable: true } load)
        {
            var problem = $"for a second, the load of shard {load.Shard} was {load.DeviationText}";
            yield return new(Urgency.Note, Name, problem, Remedy(exam, RebalanceMeasure.Load));
        }
    }

    /// <summary>Finds the large keys that no other finding reports.</summary>
    static IEnumerable<Finding> FindSlowMoves(Examination exam)
    {
        var reported = KeyUseCheck.SlotsOfLargeKeys(exam)
            .Concat(FindLargeSlots(exam).Where(slot => IsFilledByOneKey(exam, slot)));
        return
            from problem in WarnOfLargeKeys(exam.View, SlotSet.Of([.. reported]).Complement())
            select new Finding(Urgency.Note, Name, problem, "split large keys, which this command names")
            {
                Command = ListKeysCommand(exam),
            };
    }

    static string ListKeysCommand(Examination exam) => $"slotwise keys {exam.Target} --all";

    /// <summary>Lists the large keys that would block clients if these slots were migrated.</summary>
    public static IEnumerable<string> WarnOfLargeKeys(ClusterView view, SlotSet slots)
    {
        var metrics = view.Observation.Usage.Metrics;
        var found =
            from slot in metrics?.Notable ?? []
            where slot.LargestKey > SlotMove.BytesPerStallSecond && slots.Contains(slot.Stats.Slot)
            orderby slot.LargestKey descending
            select $"slot {slot.Stats.Slot} has a key of {ByteText.Of(slot.LargestKey)}: when it moves, the clients "
                + $"of two shards may wait for {(double)slot.LargestKey / SlotMove.BytesPerStallSecond:0} s";
        var suspected =
            from shard in metrics?.Unexplained ?? []
            where shard.Bytes > SlotMove.BytesPerStallSecond
                && view.MasterOf(shard.Shard)?.Server.Slots.Overlaps(slots) == true
            select $"shard {shard.Shard} holds {ByteText.Of(shard.Bytes)} more than its sampled keys explain: if that "
                + "is a large key, clients wait while it moves";
        return found.Concat(suspected).Take(MaxKeys);
    }

    static string Remedy(Examination exam, RebalanceMeasure by) => UsageBalancing.MeasureOf(exam.View) == by
        ? exam.OperatorWill("move slots", "look for large slots and keys, or raise spec.resources.limits.memory")
        : $"set spec.rebalance.by to {by}";

    static Finding Describe(SlotMetrics metrics, int slot, string what)
    {
        var sample = metrics.Notable.FirstOrDefault(one => one.Stats.Slot == slot && one.Sampled > 0);
        var keys = sample is null ? "" : $"; its largest sampled keys have {string.Join(", ", Sizes())}";
        return new(Urgency.Warning, Name, $"slot {slot} {what}, more than a shard's share{keys}", SplitTag)
        {
            HashTag = sample?.Tag,
        };

        IEnumerable<string> Sizes() => sample.LargestKeys.Select(bytes => ByteText.Of(bytes));
    }
}
