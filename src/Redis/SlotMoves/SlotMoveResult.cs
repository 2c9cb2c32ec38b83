namespace Slotwise.Redis.SlotMoves;

/// <summary>Moved are the slots that both servers give to the target. No obstacles: only the time ran out.</summary>
public sealed record SlotMoveResult(SlotSet Moved, long Keys, IReadOnlyList<SlotMoveObstacle> Obstacles)
{
    /// <summary>The memory that the keys took at the source.</summary>
    public long Bytes { get; init; }

    /// <summary>The slots for which a server began a job.</summary>
    public SlotSet Started { get; init; } = SlotSet.Empty;

    /// <summary>Nothing was done, because the plan does not fit what the servers say.</summary>
    internal static SlotMoveResult NotReady(string reason) =>
        new(SlotSet.Empty, 0, [new SlotMoveObstacle(SlotMoveObstacleKind.NotReady, SlotSet.Empty, reason)]);
}

/// <summary>Without slots, none can move. The message names slots and numbers, never keys.</summary>
public sealed record SlotMoveObstacle(SlotMoveObstacleKind Kind, SlotSet Slots, string Message)
{
    /// <summary>How long both servers would stand still for a large key.</summary>
    public TimeSpan Stall { get; init; }
}

/// <summary>Those that somebody has to do something about come first.</summary>
public enum SlotMoveObstacleKind
{
    /// <summary>A key would hold both servers up for longer than allowed.</summary>
    LargeKey,

    /// <summary>The target has another value for a key that the source has too.</summary>
    KeyConflict,

    NoMemory,

    /// <summary>A user lacks a right: the server still has an older list of users.</summary>
    NoPermission,

    /// <summary>A server refused or could not reach the other one; it may do so next time.</summary>
    Refused,

    /// <summary>The plan is out of date: the servers are not ready, or the slots are not theirs.</summary>
    NotReady,
}
