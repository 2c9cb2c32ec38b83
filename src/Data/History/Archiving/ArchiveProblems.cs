namespace Slotwise.Data.History.Archiving;

/// <summary>The components of an archiver, ordered so that a problem in one explains problems in later ones.</summary>
enum ArchivePart
{
    Store,
    Spool,
    Bases,
    Streams,
    Samples,
    Files,
    Retention,
    Indexes,
    Commands,
}

sealed record ArchiveProblem(string Reason, string Message)
{
    /// <summary>Whether the problem is transient, so that the next attempt is likely to succeed.</summary>
    public bool IsTransient { get; init; }

    public static ArchiveProblem? Of(TransferException? error) =>
        error is null ? null : new($"{error.Reason}", error.Message);
}

/// <summary>Holds the current problem of each archiver component, and logs each new one.</summary>
sealed class ArchiveProblems
{
    readonly ArchiveProblem?[] _problems = new ArchiveProblem?[Enum.GetValues<ArchivePart>().Length];

    public Action<string> Log { get; init; } = _ => { };

    /// <summary>
    /// The archiver's most important problem, or null. Commands that may replay differently do not count, as they make
    /// no second unrestorable.
    /// </summary>
    public ArchiveProblem? Worst =>
        _problems.Take((int)ArchivePart.Commands).FirstOrDefault(problem => problem is not null);

    public bool Has(ArchivePart part) => _problems[(int)part] is not null;

    /// <summary>Returns the message of a component's problem, or null if there is none or it is transient.</summary>
    public string? FindPersistent(ArchivePart part) =>
        _problems[(int)part] is { IsTransient: false } one ? one.Message : null;

    public void Set(ArchivePart part, ArchiveProblem? problem)
    {
        if (Interlocked.Exchange(ref _problems[(int)part], problem) != problem && problem is not null)
        {
            Log(problem.Message);
        }
    }

    /// <summary>Runs the work, and records its error as that archiver component's problem, or clears it.</summary>
    /// <returns>False if the work has failed or was cancelled.</returns>
    public bool Try(ArchivePart part, Action work)
    {
        try
        {
            work();
            Set(part, null);
            return true;
        }
        catch (TransferException error)
        {
            Set(part, ArchiveProblem.Of(error));
            return false;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
