using Slotwise.Data.Servers;

namespace Slotwise.Data.Following.Applying;

/// <summary>
/// Invalidates the marks of target slots that were migrating around the time when a target master failed. A slot
/// migrates key by key, so some of its keys may be lost while its mark survives.
/// </summary>
sealed class MovedSlots(IPorts ports)
{
    /// <summary>How long a moved slot is at risk: longer than a replica can lag without losing its link.</summary>
    static readonly TimeSpan ReplicatedWithin = TimeSpan.FromSeconds(60);

    readonly Lock _gate = new();
    readonly Dictionary<int, DateTimeOffset> _movedAt = [];
    IReadOnlyList<ClusterNode> _masters = [];
    SlotSet _atRisk = SlotSet.Empty;
    bool _hasInherited;

    /// <summary>The number of times that marks were invalidated.</summary>
    public int Invalidations { get; private set; }

    /// <summary>
    /// Invalidates the marks of slots at risk. If a master was lost while no follower ran, that includes all shards
    /// whose slots have changed since the last report.
    /// </summary>
    /// <returns>The masters and their slots, for the next follower; null while some slots have no master.</returns>
    public (string Lineup, string[] Layout)? Review(SlotRouter target, FollowReport report, CancellationToken token)
    {
        target.Refresh(unlessWithin: TimeSpan.FromSeconds(_hasInherited ? 1 : 0));
        var lineup = target.Lineup;
        var layout = _masters.Select(master => master.Slots).ToList();
        var isWhole = layout.Sum(slots => slots.Count) == SlotSet.SlotCount;
        if (isWhole && !_hasInherited && report.Lineup?.Split(' ').Except(lineup.Split(' ')).Any() == true)
        {
            var changed = layout.Where(slots => !report.Layout!.Contains($"{slots}"));
            lock (_gate)
            {
                _atRisk = changed.Aggregate(_atRisk, (all, slots) => all.Union(slots));
            }
        }

        _hasInherited |= isWhole;
        TakeProofsBack(target, token);
        return isWhole ? (lineup, layout.Select(slots => $"{slots}").ToArray()) : null;
    }

    public void RecordMasters(IReadOnlyList<ClusterNode> masters, bool hasLostOne)
    {
        var left = _masters.Join(masters, one => one.Id, one => one.Id, (old, now) => old.Slots.Except(now.Slots));
        var open = masters.SelectMany(master => master.Migrating.Concat(master.Importing)).Select(one => one.Slot);
        var now = ports.Now;
        foreach (var slot in left.SelectMany(slots => slots).Concat(open))
        {
            _movedAt[slot] = now;
        }

        lock (_gate)
        {
            var recent = _movedAt.Where(slot => hasLostOne && now - slot.Value < ReplicatedWithin);
            _masters = masters;
            _atRisk = _atRisk.Union(SlotSet.Of([.. recent.Select(slot => slot.Key)]));
        }
    }

    void TakeProofsBack(SlotRouter target, CancellationToken token)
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
