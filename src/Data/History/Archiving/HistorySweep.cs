using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.History.Replaying;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>
/// Deletes files that no index has needed for an hour. The delay protects a restore that has just chosen its second.
/// Between sweeps, it checks that the current bases still exist.
/// </summary>
sealed class HistorySweep(ArchiveContext context, IndexKeeper keeper, ChainLedger chains, CancellationToken token)
{
    /// <summary>Three days of segments. So many expire only after a retention change, and are not throttled.</summary>
    const int Backlog = 50_000;
    const int MostInOneSweep = 5000;

    /// <summary>
    /// The number of deletions between two checks of a base. Deletions use most of the request budget, so this leaves
    /// one check a minute.
    /// </summary>
    const int DeletionsPerLook = 14;

    /// <summary>The initial delay, in which a previous archiver that still runs uploads its last seconds.</summary>
    static readonly TimeSpan BeginsAfter = TimeSpan.FromSeconds(10);

    static readonly TimeSpan LooksEvery = TimeSpan.FromSeconds(20);

    /// <summary>The indexes as of the previous sweep.</summary>
    List<HistoryIndex>? _before;

    DateTimeOffset _lookedAt;
    int _looks;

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
                if (failure is { IsTransient: true })
                {
                    // The failure was logged. Clear it, or a store outage would be reported until the next sweep.
                    context.Troubles.Set(ArchivePart.Retention, null);
                }
            }
            else if (now - _lookedAt >= LooksEvery)
            {
                LookForNextBase(context.Store);
            }
        }
    }

    public void Sweep()
    {
        var run = keeper.Index.Run;
        var others = StoredRun.ReadAll(context.Store, file => file.Owner == context.Owner && file.Run != run, token);
        keeper.Absorb(others, token);

        // Retention continues regardless of what the audit finds.
        using var paced = new PacedStore(context);
        context.Troubles.Set(ArchivePart.Files, Audit(paced));
        if (others.Find(other => other.Index is null) is { Damage: { } damage })
        {
            throw new TransferException(
                damage.Reason, $"no old history is deleted until this index is repaired or removed: {damage.Message}");
        }

        List<HistoryIndex> indexes = [keeper.Index, .. others.Select(other => other.Index!)];
        if (Interlocked.Exchange(ref _before, indexes) is not { } before)
        {
            return;
        }

        if (keeper.Index.KeptFrom > 0)
        {
            DeleteUnneeded([.. indexes, .. before], paced);
        }

        var dayAgo = context.Second - HistoryRetention.Day;
        paced.AbortUploads(HistoryNames.OfData(context.Owner), name => HistoryNames.FindStamp(name) < dayAgo, token);
        ParkedShards.RemoveAbandoned(paced, context.Owner, context.Second, token);
    }

    ArchiveTrouble? Audit(IStore store) =>
        TransferException.Catch(new HistoryAudit(context, store, keeper, chains, token).Check)
            is { IsTransient: false } found
            ? ArchiveTrouble.Of(found)
            : null;

    /// <summary>Checks that one shard's base exists, in rotation. All future seconds depend on it.</summary>
    void LookForNextBase(IStore store)
    {
        _lookedAt = context.Ports.Now;
        var bases = keeper.Index.Chains.SelectMany(chain => chain.Bases.TakeLast(1)).ToList();
        var isMissing = false;
        if (bases is not [] && bases[_looks++ % bases.Count] is var next)
        {
            TransferException.Catch(
                () => isMissing = !store.List(next.File, token).Contains(new(next.File, next.Bytes)));
        }

        if (isMissing && Audit(context.Store) is { } trouble)
        {
            context.Troubles.Set(ArchivePart.Files, trouble);
        }
    }

    void DeleteUnneeded(List<HistoryIndex> indexes, PacedStore paced)
    {
        // Stop listing at that hour: all later files are needed, and there may be millions.
        var kept = HistoryNames.OfHour(context.Owner, indexes.Max(index => index.KeptFrom));
        var unneeded = paced.List(HistoryNames.OfData(context.Owner), token)
            .TakeWhile(file => !context.Store.ListsByName || string.CompareOrdinal(file.Name, kept) < 0)
            .Where(file => IsUnneeded(file.Name))
            .Take(Backlog)
            .OrderByDescending(file => file.Size)
            .ToList();
        var isPaced = unneeded.Count < Backlog;
        var store = isPaced ? paced : context.Store;
        foreach (var files in unneeded.Take(isPaced ? MostInOneSweep : Backlog).Chunk(DeletionsPerLook))
        {
            Array.ForEach(files, file => store.Delete(file.Name, token));
            if (isPaced)
            {
                LookForNextBase(paced);
            }
        }

        bool IsUnneeded(string name) =>
            HistoryNames.FindStamp(name) is { } stamp && !indexes.Exists(index => HistoryRetention.Needs(index, stamp));
    }
}
