using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Deletes the files that no index has needed for an hour, so a restore that has just chosen its second finds them.
/// </summary>
sealed class HistorySweep(ArchiveContext context, IndexKeeper keeper, ChainLedger chains, CancellationToken token)
{
    /// <summary>Three days of segments. So many are due only after a change of retention, and go at once.</summary>
    const int Backlog = 50_000;
    const int MostInOneSweep = 5000;

    /// <summary>By then, a predecessor that still runs has stored the seconds before this run.</summary>
    static readonly TimeSpan BeginsAfter = TimeSpan.FromSeconds(10);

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
                next = now + context.Limits.SweepsEvery;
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

        // Retention goes on whatever the audit finds.
        var finding = TransferException.Catch(new HistoryAudit(context, keeper, chains, token).Check);
        context.Troubles.Set(ArchivePart.Files, finding is { MayPass: false } ? ArchiveTrouble.Of(finding) : null);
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

        using var paced = new PacedStore(context);
        if (keeper.Index.KeptFrom > 0)
        {
            DeleteUnneeded([.. indexes, .. before], paced);
        }

        var dayAgo = context.Second - HistoryRetention.Day;
        paced.AbortUploads(HistoryNames.OfData(context.Owner), name => HistoryNames.FindStamp(name) < dayAgo, token);
    }

    void DeleteUnneeded(List<HistoryIndex> indexes, PacedStore paced)
    {
        var unneeded = paced.List(HistoryNames.OfData(context.Owner), token)
            .Where(file => IsUnneeded(file.Name))
            .Take(Backlog)
            .OrderByDescending(file => file.Size)
            .ToList();
        var isPaced = unneeded.Count < Backlog;
        var store = isPaced ? paced : context.Store;
        foreach (var file in unneeded.Take(isPaced ? MostInOneSweep : Backlog))
        {
            store.Delete(file.Name, token);
        }

        bool IsUnneeded(string name) =>
            HistoryNames.FindStamp(name) is { } stamp && !indexes.Exists(index => HistoryRetention.Needs(index, stamp));
    }
}
