namespace Slotwise.Data;

/// <summary>Why a transfer of keys has failed. The message names the cause and the remedy, and no secret.</summary>
public sealed class TransferException(Failure reason, string message, Exception? cause = null)
    : Exception(message, cause)
{
    public Failure Reason => reason;

    /// <summary>Whether the failure is transient, so that a retry may succeed.</summary>
    public bool IsTransient => reason is Failure.Interrupted or Failure.StoreUnavailable;

    /// <summary>Whether the follower only waits for the user's approval to replace the cluster's keys.</summary>
    public bool NeedsApproval { get; init; }

    /// <summary>Whether the file is in an archive tier, from which only the user can bring it back.</summary>
    public bool IsArchived { get; init; }

    /// <summary>What Slotwise cannot read in an intact RDB file, such as a type of a newer server.</summary>
    public string? UnknownContent { get; init; }

    public static TransferException Damaged(string how, Exception? cause = null) =>
        new(Failure.BadFile, $"the file {how}: copy it again, or use another one", cause);

    /// <summary>Runs work and returns its failure, for a loop that continues and checks its own token.</summary>
    /// <returns>Null if the work succeeded or was cancelled.</returns>
    public static TransferException? Catch(Action work)
    {
        try
        {
            work();
            return null;
        }
        catch (Exception error) when (error is TransferException or OperationCanceledException)
        {
            return error as TransferException;
        }
    }

    /// <summary>Returns the same failure, prefixed with the name of the file or server.</summary>
    public TransferException WithLocation(string location) => new(reason, $"{location}: {Message}", this);
}

/// <summary>The kinds of failure. Their names are used as the reasons of status conditions.</summary>
public enum Failure
{
    BadFile,
    UnknownFormat,
    WrongKey,
    NoSuchBackup,
    StoreRefused,
    StoreUnavailable,
    ClusterUnavailable,
    ServerRefused,
    Interrupted,
    NoMemoryForFork,
    DoesNotFit,
    UnsupportedData,
    ReplayFailed,
    NothingChosen,
    SourceChanged,
    SourceUnreachable,
    SourceRefused,
    SourceIsTarget,
    SourceLacksChoice,
    SourceLostKeys,
    TargetHasKeys,
    SourceNotClosed,
    ClusterIncomplete,
    NoScratchSpace,
    RecoveryNeedsApproval,
}
