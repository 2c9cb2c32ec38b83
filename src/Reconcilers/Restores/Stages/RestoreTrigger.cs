namespace Slotwise.Reconcilers.Restores.Stages;

/// <summary>An event that ends a stage of a RedisRestore.</summary>
public enum RestoreTrigger
{
    /// <summary>A RedisRestore is waiting, and the cluster is ready to start it.</summary>
    Ordered,

    /// <summary>The servers and the restore's Job have completed the current stage.</summary>
    Done,

    /// <summary>The restore was cancelled or has timed out, or its Job has failed.</summary>
    Failed,
    DryRunCounted,
    NeedsApproval,
    NeedsNoApproval,

    /// <summary>The user did not approve promptly. The restore keeps waiting for an approval, without a Job.</summary>
    Unanswered,

    /// <summary>The user approved after the Job had gone, so a new Job counts the keys to change again.</summary>
    ApprovedLate,
    ApprovedExact,
    ApprovedMissing,

    /// <summary>
    /// An unfinished earlier restore has already backed up the original keys, and no client has written since.
    /// </summary>
    HasEarlierBackup,

    /// <summary>A shard has reverted to half-restored data while clients are still blocked: the Job reruns.</summary>
    ShardFellBack,

    /// <summary>A shard has reverted to half-restored data after clients may have written: the restore fails.</summary>
    ShardFellBackTooLate,
}
