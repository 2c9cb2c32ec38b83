namespace Slotwise.Data;

/// <summary>Why a transfer of keys has failed. The message names the cause and the remedy, and no secret.</summary>
public sealed class TransferException(Failure reason, string message, Exception? cause = null)
    : Exception(message, cause)
{
    public Failure Reason => reason;

    /// <summary>Whether another attempt may succeed without the user.</summary>
    public bool MayPass => reason is Failure.Interrupted or Failure.StoreUnavailable;

    /// <summary>Whether the user's approval ends it.</summary>
    public bool IsQuestion { get; init; }

    /// <summary>Whether the file is in an archive tier, from which only the user can bring it back.</summary>
    public bool IsArchived { get; init; }

    public static TransferException Damaged(string how, Exception? cause = null) =>
        new(Failure.BadFile, $"the file {how}: copy it again, or use another one", cause);

    /// <summary>For a loop that goes on after a failure, and checks its token itself.</summary>
    /// <returns>Null if the work has succeeded or was cancelled.</returns>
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

    /// <summary>The same failure, with the name of the file or server.</summary>
    public TransferException In(string place) => new(reason, $"{place}: {Message}", this);
}

/// <summary>The names are reasons of conditions.</summary>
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
}
