namespace Slotwise.Data.History.Archiving;

/// <summary>The parts of an archiver. Trouble of an earlier one explains that of the later ones.</summary>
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

sealed record ArchiveTrouble(string Reason, string Message)
{
    /// <summary>Whether the next attempt is likely to end it.</summary>
    public bool IsPassing { get; init; }

    public static ArchiveTrouble? Of(TransferException? error) =>
        error is null ? null : new($"{error.Reason}", error.Message);
}

/// <summary>What is wrong now. Each change is logged.</summary>
sealed class ArchiveTroubles
{
    readonly ArchiveTrouble?[] _troubles = new ArchiveTrouble?[Enum.GetValues<ArchivePart>().Length];

    public Action<string> Log { get; init; } = _ => { };

    /// <summary>Commands hold no second back.</summary>
    public ArchiveTrouble? Worst =>
        _troubles.Take((int)ArchivePart.Commands).FirstOrDefault(trouble => trouble is not null);

    public bool Has(ArchivePart part) => _troubles[(int)part] is not null;

    /// <summary>Null for none, and for one that is passing.</summary>
    public string? FindLasting(ArchivePart part) =>
        _troubles[(int)part] is { IsPassing: false } one ? one.Message : null;

    public void Set(ArchivePart part, ArchiveTrouble? trouble)
    {
        if (Interlocked.Exchange(ref _troubles[(int)part], trouble) != trouble && trouble is not null)
        {
            Log(trouble.Message);
        }
    }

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
            Set(part, ArchiveTrouble.Of(error));
            return false;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
    }
}
