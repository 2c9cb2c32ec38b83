using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>
/// Invalidates the marks of target slots that were migrating around the time when a target master failed. A slot
/// migrates key by key, so some of its keys may be lost while its mark survives.
/// </summary>
sealed class MovedSlots(IPlatform platform)
{
    /// <summary>
    /// How long after a slot's migration a failover can still lose its keys. It is longer than a replica can lag
    /// without losing its link.
    /// </summary>
    static readonly TimeSpan RiskWindow = TimeSpan.FromSeconds(60);

    readonly Lock _gate = new();
    readonly Dictionary<int, DateTimeOffset> _movedAt = [];
    IReadOnlyList<ClusterNode> _masters = [];
    SlotSet _atRisk = SlotSet.Empty;
    bool _hasInherited;

    /// <summary>How often slots' stored replication offsets were invalidated, so that caches can notice.</summary>
    public int Invalidations { get; private set; }

    /// <summary>
    /// Invalidates the stored replication offsets of slots that may have lost keys by migrating during a failover. If a
    /// master was lost while no follower ran, that includes all shards whose slots differ from those last saved.
    /// </summary>
    /// <returns>The masters and their slots, for the next follower; null while some slots have no master.</returns>
    public (string Lineup, string[] Layout)? Review(SlotRouter target, FollowReport report, CancellationToken token)
    {
        target.Refresh(minInterval: TimeSpan.FromSeconds(_hasInherited ? 1 : 0));
        var lineup = target.MastersId;
        var layout = _masters.Select(master => master.Slots).ToList();
        var isComplete = layout.Sum(slots => slots.Count) == SlotSet.SlotCount;
        if (isComplete && !_hasInherited && report.MastersId?.Split(' ').Except(lineup.Split(' ')).Any() == true)
        {
            var changed = layout.Where(slots => !report.Layout!.Contains($"{slots}"));
            lock (_gate)
            {
                _atRisk = changed.Aggregate(_atRisk, (all, slots) => all.Union(slots));
            }
        }

        _hasInherited |= isComplete;
        InvalidateMarks(target, token);
        return isComplete ? (lineup, layout.Select(slots => $"{slots}").ToArray()) : null;
    }

    public void RecordMasters(IReadOnlyList<ClusterNode> masters, bool hasLostOne)
    {
        var left = _masters.Join(masters, one => one.Id, one => one.Id, (old, now) => old.Slots.Except(now.Slots));
        var open = masters.SelectMany(master => master.Migrating.Concat(master.Importing)).Select(one => one.Slot);
        var now = platform.Now;
        foreach (var slot in left.SelectMany(slots => slots).Concat(open))
        {
            _movedAt[slot] = now;
        }

        lock (_gate)
        {
            var recent = _movedAt.Where(slot => hasLostOne && now - slot.Value < RiskWindow);
            _masters = masters;
            _atRisk = _atRisk.Union(SlotSet.Of([.. recent.Select(slot => slot.Key)]));
        }
    }

    void InvalidateMarks(SlotRouter target, CancellationToken token)
    {
        if (_atRisk is { IsEmpty: false } slots)
        {
            target.Run(slots.Select(slot => (slot, new RedisCommand("APPEND", FollowKeys.Mark(slot), "?"))), token);
            lock (_gate)
            {
                _atRisk = _atRisk.Except(slots);
                Invalidations++;
            }
        }
    }
}
