namespace Slotwise.Reconcilers.Writes;

/// <summary>An event that ends a stage of a RedisRestore.</summary>
public enum RestoreTrigger
{
    /// <summary>Another RedisRestore can start.</summary>
    Ordered,

    /// <summary>The servers and the Job have completed the stage.</summary>
    Done,

    /// <summary>The run was cancelled or has timed out, or its Job has failed.</summary>
    Failed,
    DryRunCounted,
    NeedsApproval,
    NeedsNoApproval,

    /// <summary>No approval came promptly. The run keeps waiting for one without a Job.</summary>
    Unanswered,

    /// <summary>The approval came after the Job had gone, so the keys are counted again.</summary>
    ApprovedLate,
    ApprovedExact,
    ApprovedMissing,

    /// <summary>An earlier, partial restore has pinned an undo backup, and no client has written since.</summary>
    HasEarlierBackup,

    /// <summary>A shard has fallen back to partly restored data, before clients regained access.</summary>
    ShardFellBack,

    /// <summary>A shard has fallen back to partly restored data, after clients may have written again.</summary>
    ShardFellBackTooLate,
}
