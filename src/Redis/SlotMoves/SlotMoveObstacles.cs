namespace Slotwise.Redis.SlotMoves;

/// <summary>Collects the obstacles that one call of a mover encounters.</summary>
sealed class SlotMoveObstacles(IEnumerable<SlotMoveObstacle> known)
{
    readonly List<SlotMoveObstacle> _all = [.. known];

    public IReadOnlyList<SlotMoveObstacle> All => _all;

    public SlotSet Blocked { get; private set; } = SlotSet.Empty;

    /// <summary>Whether no more slots can be migrated between these two servers for now.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Keeps only the obstacle's slots from moving.</summary>
    public void Block(SlotMoveObstacle obstacle)
    {
        _all.Add(obstacle);
        Blocked = Blocked.Union(obstacle.Slots);
    }

    /// <summary>Keeps every slot from moving.</summary>
    public void Stop(SlotMoveObstacle obstacle)
    {
        Block(obstacle);
        IsStopped = true;
    }
}
