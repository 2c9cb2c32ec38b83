namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// A native slot migration, which the server forgets when it restarts. IsExport means that the reporting server is the
/// source. Source, Target and UpdatedAt (by the server's clock) are null if not reported. Message is the last error, or
/// else the server's name for the state.
/// </summary>
public sealed record SlotMoveJob(
    string Id,
    SlotMoveMethod Method,
    bool IsExport,
    SlotSet Slots,
    NodeId? Source,
    NodeId? Target,
    SlotMoveJobState State,
    string Message,
    DateTimeOffset? UpdatedAt)
{
    /// <summary>
    /// Whether Redis cancelled the job because of a CLIENT PAUSE, as in a backup. Nobody wanted that, so the job counts
    /// as failed. But Redis does not retry it, and keeps listing it whether or not it is cancelled again.
    /// </summary>
    public bool WasCancelledByPause { get; init; }

    /// <summary>Whether a Valkey job failed because the other side closed its connection.</summary>
    public bool HasLostConnection => Message.StartsWith("Connection lost", StringComparison.Ordinal);
}

public enum SlotMoveJobState
{
    /// <summary>Includes unknown states, because new server versions add stages.</summary>
    InProgress,

    /// <summary>The slots have moved.</summary>
    Done,

    /// <summary>
    /// The slot migration has failed. Redis retries a failed import every second until it is cancelled.
    /// </summary>
    Failed,

    Cancelled,
}

public enum SlotMoveMethod
{
    /// <summary>CLUSTER SETSLOT and MIGRATE: key by key, driven from outside. Every server can do it.</summary>
    SetSlot,

    /// <summary>CLUSTER MIGRATESLOTS: a job of the source, all slots at once (Valkey 9.0).</summary>
    ValkeyJob,

    /// <summary>CLUSTER MIGRATION IMPORT: a task of the target, all slots at once (Redis 8.4).</summary>
    RedisTask,
}
