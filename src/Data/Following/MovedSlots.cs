using Slotwise.Data.Servers;

namespace Slotwise.Data.Following;

/// <summary>
/// A slot moves key by key. If a master of the target dies then, some keys may be lost while the slot's mark is not.
/// So such slots lose their proof.
/// </summary>
sealed class MovedSlots
{
    /// <summary>Longer than a replica can be behind without losing its link.</summary>
    static readonly TimeSpan ReplicatedWithin = TimeSpan.FromSeconds(60);

    readonly SlotRouter _target;
    readonly Lock _gate = new();
    readonly Dictionary<int, DateTimeOffset> _movedAt = [];
    IReadOnlyList<ClusterNode> _masters = [];
    SlotSet _doubted = SlotSet.Empty;
    bool _hasInherited;

    public MovedSlots(SlotRouter target) => (_target, target.OnRefresh) = (target, Note);

    /// <summary>How often marks were taken back.</summary>
    public int Doubts { get; private set; }

    /// <summary>Also doubts shards whose slots changed while no follower ran, if a master has gone.</summary>
    public void Review(FollowBoard board, CancellationToken token)
    {
        _target.Refresh(unlessWithin: TimeSpan.FromSeconds(_hasInherited ? 1 : 0));
        var (lineup, report) = (_target.Lineup, board.Report);
        var layout = _masters.Select(master => master.Slots).ToList();
        var isWhole = layout.Sum(slots => slots.Count) == SlotSet.SlotCount;
        if (isWhole && !_hasInherited && report.Lineup?.Split(' ').Except(lineup.Split(' ')).Any() == true)
        {
            var changed = layout.Where(slots => !report.Layout!.Contains($"{slots}"));
            lock (_gate)
            {
                _doubted = changed.Aggregate(_doubted, (all, slots) => all.Union(slots));
            }
        }

        _hasInherited |= isWhole;
        TakeProofsBack(token);
        if (isWhole)
        {
            board.Change(old => old with { Lineup = lineup, Layout = [.. layout.Select(slots => $"{slots}")] });
        }
    }

    void TakeProofsBack(CancellationToken token)
    {
        if (_doubted is { IsEmpty: false } slots)
        {
            _target.Run(slots.Select(slot => (slot, new RedisCommand("APPEND", FollowKeys.Mark(slot), "?"))), token);
            lock (_gate)
            {
                (_doubted, Doubts) = (_doubted.Except(slots), Doubts + 1);
            }
        }
    }

    void Note(IReadOnlyList<ClusterNode> masters, bool hasLostOne)
    {
        var left = _masters.Join(masters, one => one.Id, one => one.Id, (old, now) => old.Slots.Except(now.Slots));
        var open = masters.SelectMany(master => master.Migrating.Concat(master.Importing)).Select(one => one.Slot);
        var now = SteadyClock.Now;
        foreach (var slot in left.SelectMany(slots => slots).Concat(open))
        {
            _movedAt[slot] = now;
        }

        lock (_gate)
        {
            var recent = _movedAt.Where(slot => hasLostOne && now - slot.Value < ReplicatedWithin);
            (_masters, _doubted) = (masters, _doubted.Union(SlotSet.Of([.. recent.Select(slot => slot.Key)])));
        }
    }
}
