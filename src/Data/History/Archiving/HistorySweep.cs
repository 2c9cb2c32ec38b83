using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Deletes the files that no index has needed for an hour, so a restore that has just chosen its second finds them.
/// It also notices files that others have deleted.
/// </summary>
sealed class HistorySweep(ArchiveContext context, IndexKeeper keeper, ChainLedger chains, CancellationToken token)
{
    const int FilesPerPage = 1000;

    /// <summary>Three days of segments. So many are due only after a change of retention, and go at once.</summary>
    const int Backlog = 50_000;
    const int MostInOneSweep = 5000;

    /// <summary>By then, a predecessor that still runs has stored the seconds before this run.</summary>
    static readonly TimeSpan BeginsAfter = TimeSpan.FromSeconds(10);
    static readonly TimeSpan Period = TimeSpan.FromHours(1);

    /// <summary>The indexes at the sweep before.</summary>
    List<HistoryIndex>? _before;

    public void Run()
    {
        var ports = context.Ports;
        for (var next = ports.Now + BeginsAfter; !token.IsCancellationRequested; ports.Rest(BeginsAfter, token))
        {
            var now = ports.Now;
            if (now >= next && !context.Troubles.Has(ArchivePart.Store))
            {
                next = now + Period;
                var failure = TransferException.Catch(Sweep);
                context.Troubles.Set(ArchivePart.Retention, ArchiveTrouble.Of(failure));
                if (failure is { MayPass: true })
                {
                    // It is logged. An outage of the store is reported while it lasts, and not until the next sweep.
                    context.Troubles.Set(ArchivePart.Retention, null);
                }
            }
        }
    }

    public void Sweep()
    {
        var run = keeper.Index.Run;
        var others = StoredRun.ReadAll(context.Store, file => file.Owner == context.Owner && file.Run != run, token);
        keeper.Absorb(others, token);
        CheckChains();
        if (others.Find(other => other.Index is null) is { Damage: { } damage })
        {
            throw new TransferException(
                damage.Reason, $"no old history is deleted until this index is mended or removed: {damage.Message}");
        }

        List<HistoryIndex> indexes = [keeper.Index, .. others.Select(other => other.Index!)];
        if (Interlocked.Exchange(ref _before, indexes) is not { } before)
        {
            return;
        }

        if (keeper.Index.KeptFrom > 0)
        {
            DeleteUnneeded([.. indexes, .. before]);
        }

        var dayAgo = context.Second - HistoryRetention.Day;
        context.Store.AbortUploads(
            HistoryNames.OfData(context.Owner), name => HistoryNames.FindStamp(name) < dayAgo, token);
    }

    /// <summary>Without this, a deleted file would spoil all seconds until the next base.</summary>
    void CheckChains()
    {
        var index = keeper.Index;
        var bases = index.Chains.SelectMany(chain => chain.Bases.TakeLast(1)).ToList();
        if (bases is [])
        {
            return;
        }

        try
        {
            new HistoryFiles(context.Store, context.Owner, token) { Pace = Pause }.Trace(bases, index.Last);
        }
        catch (TransferException error) when (error.Reason == Failure.BadFile)
        {
            chains.Change(chain => chain with { Bases = [] });
            throw new TransferException(error.Reason, $"new bases are taken, as {error.Message}");
        }
    }

    void DeleteUnneeded(List<HistoryIndex> indexes)
    {
        var unneeded = ListSlowly().Where(file => IsUnneeded(file.Name))
            .Take(Backlog)
            .OrderByDescending(file => file.Size)
            .ToList();
        var isPaced = unneeded.Count < Backlog;
        foreach (var file in unneeded.Take(isPaced ? MostInOneSweep : Backlog))
        {
            context.Ports.Sleep(isPaced ? context.Limits.SweepPause : TimeSpan.Zero, token);
            context.Store.Delete(file.Name, token);
        }

        bool IsUnneeded(string name) =>
            HistoryNames.FindStamp(name) is { } stamp && !indexes.Exists(index => HistoryRetention.Needs(index, stamp));
    }

    IEnumerable<StoredFile> ListSlowly()
    {
        foreach (var (number, file) in context.Store.List(HistoryNames.OfData(context.Owner), token).Index())
        {
            if (number % FilesPerPage == 0)
            {
                Pause();
            }

            yield return file;
        }
    }

    void Pause() => context.Ports.Sleep(context.Limits.SweepPause, token);
}
