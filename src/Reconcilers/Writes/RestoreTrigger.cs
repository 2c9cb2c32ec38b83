namespace Slotwise.Reconcilers.Writes;

/// <summary>What ends a stage of a RedisRestore.</summary>
public enum RestoreTrigger
{
    /// <summary>It is the turn of another RedisRestore.</summary>
    Ordered,

    /// <summary>The servers and the Job have done what the stage asks.</summary>
    Done,

    /// <summary>The run is cancelled or too late, or its Job has failed.</summary>
    Failed,
    DryRunCounted,
    NeedsApproval,
    NeedsNoApproval,

    /// <summary>No approval came at once. The run goes on waiting without a Job.</summary>
    Unanswered,

    /// <summary>The approval came after the Job had gone, so the keys are counted again.</summary>
    ApprovedLate,
    ApprovedExact,
    ApprovedMissing,

    /// <summary>Half a restore has its pinned backup, and no client has written since.</summary>
    HasEarlierBackup,

    /// <summary>A shard has come back from the middle of the restore, and no client was let in yet.</summary>
    ShardFellBack,

    /// <summary>The same, after clients were let in. They may have written.</summary>
    ShardFellBackTooLate,
}
