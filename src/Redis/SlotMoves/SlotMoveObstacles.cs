namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Collects the reasons, such as a key that is too large, why slots cannot move in one round of a migration.
/// </summary>
sealed class SlotMoveObstacles(IEnumerable<SlotMoveObstacle> known)
{
    readonly List<SlotMoveObstacle> _all = [.. known];

    public IReadOnlyList<SlotMoveObstacle> All => _all;

    public SlotSet Blocked { get; private set; } = SlotSet.Empty;

    /// <summary>Whether no more slots can be migrated between these two servers for now.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Records a problem that keeps only its own slots from migrating. The other slots continue.</summary>
    public void Block(SlotMoveObstacle obstacle)
    {
        _all.Add(obstacle);
        Blocked = Blocked.Union(obstacle.Slots);
    }

    /// <summary>Records a problem that stops this round of the migration for all slots.</summary>
    public void Stop(SlotMoveObstacle obstacle)
    {
        Block(obstacle);
        IsStopped = true;
    }
}
