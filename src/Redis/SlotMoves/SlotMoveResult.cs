using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// The result of one call of a mover. Moved has the slots that both servers assign to the target. If slots remain and
/// there are no obstacles, only time ran out.
/// </summary>
public sealed record SlotMoveResult(SlotSet Moved, long Keys, IReadOnlyList<SlotMoveObstacle> Obstacles)
{
    /// <summary>The bytes of memory that the migrated keys used on the source master.</summary>
    public long Bytes { get; init; }

    /// <summary>How many keys had another value on the target, which the source's has replaced.</summary>
    public long Overwritten { get; init; }

    /// <summary>The slots for which a server began a native migration, which continues in the background.</summary>
    public SlotSet Started { get; init; } = SlotSet.Empty;

    /// <summary>The result when nothing was done, because the plan does not match the servers' state.</summary>
    internal static SlotMoveResult NotReady(string reason) =>
        new(SlotSet.Empty, 0, [new SlotMoveObstacle(SlotMoveObstacleKind.NotReady, SlotSet.Empty, reason)]);
}

/// <summary>Why slots cannot move. An empty set means all slots.</summary>
public sealed record SlotMoveObstacle(SlotMoveObstacleKind Kind, SlotSet Slots, string Message)
{
    /// <summary>How long a large key would block both servers.</summary>
    public TimeSpan Stall { get; init; }

    /// <summary>The key for which memory is lacking.</summary>
    public SizedKey? Key { get; init; }
}

/// <summary>Why slots cannot move. The kinds that need intervention come first.</summary>
public enum SlotMoveObstacleKind
{
    /// <summary>Moving a key could exhaust a server's memory.</summary>
    KeyNeedsMemory,

    /// <summary>A key would block both servers for longer than allowed.</summary>
    LargeKey,

    /// <summary>The target has another value for a key that the source has too.</summary>
    KeyConflict,

    NoMemory,

    /// <summary>An ACL user lacks a permission, because the server still has outdated ACLs.</summary>
    NoPermission,

    /// <summary>A server rejected a command or could not reach the other one. A retry may succeed.</summary>
    Refused,

    /// <summary>A replica of the target is behind, or a server's memory is in use for the moment.</summary>
    Postponed,

    /// <summary>The plan is out of date: the servers are not ready, or the slots are not theirs.</summary>
    NotReady,
}
