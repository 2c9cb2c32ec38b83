using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>Archives the replication streams of a cluster. docs/contributing/archiver.md explains how.</summary>
public sealed class Archiver(ServerList servers, IStore store, string ns, BackupOwner owner)
{
    static readonly TimeSpan EndsWithin = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The pause after a run that stored nothing. A full disk aborts each run immediately, and each run leaves an index
    /// that all later runs must read.
    /// </summary>
    static readonly TimeSpan RestsAfterEmptyRun = TimeSpan.FromSeconds(30);

    readonly ArchiveTroubles _troubles = new();
    ArchiveRun? _run;

    public EncryptionKey? Key { get; init; }

    /// <summary>Returns the operator's current instructions. It is called every second.</summary>
    public Func<ArchiveOrders> Orders { get; init; } = () => new();

    public Action<string> Log { get => _troubles.Log; init => _troubles = new() { Log = value }; }

    /// <summary>The current status. Safe to read from any thread.</summary>
    public ArchiveReport Report
    {
        get
        {
            var trouble = _troubles.Worst;
            return new ArchiveReport(Ports.Now, _run?.Outline ?? HistoryOutline.Empty)
            {
                Reason = trouble?.Reason,
                Problem = trouble?.Message,
                SpooledBytes = _run?.SpooledBytes ?? 0,
                OldestBaseAt = _run?.OldestBaseAt,
                FailingBases = _troubles.FindLasting(ArchivePart.Bases),
                MissingFiles = _troubles.FindLasting(ArchivePart.Files),
                UnreplayableCommands = _troubles.FindLasting(ArchivePart.Commands),
            };
        }
    }

    internal IPorts Ports { get; init; } = SystemPorts.Instance;

    internal ArchiveLimits Limits { get; init; } = new();

    /// <summary>Archives through any server or store failure until stopped, then uploads what it has.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var end = new CancellationTokenSource();
        await using var ending = stop.Register(() => Ports.CancelAfter(EndsWithin, end));
        await RunAsync(stop, end.Token);
    }

    /// <param name="end">Aborts all work immediately, as if the process were killed.</param>
    internal Task RunAsync(CancellationToken stop, CancellationToken end) => Workers.Start(() =>
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, end);
        using var sampler = new ClusterSampler(servers, Ports, end);
        var context = new ArchiveContext(store, ns, owner, Key, Orders, Ports, Limits, sampler, _troubles);
        var forks = new ForkPace();
        var whyAway = "no archiver was running";
        while (Begin(context, either.Token) is { } keeper)
        {
            using var run = new ArchiveRun(context, keeper, forks);
            _run = run;
            var last = keeper.Index.Last;
            whyAway = run.Run(whyAway, stop, end);
            var hasStored = keeper.Index.Last != last;
            Ports.Rest(hasStored ? Limits.RetriesAfter : RestsAfterEmptyRun, either.Token);
        }
    });

    /// <summary>Writes the first index, before any stream is read. Returns null if stopped before that.</summary>
    IndexKeeper? Begin(ArchiveContext context, CancellationToken token)
    {
        IndexKeeper? keeper = null;
        var hasBegun = new ArchiveRetry(Ports, Limits.RetriesAfter, token).Run(() =>
            _troubles.Try(ArchivePart.Samples, context.Sampler.Prepare)
            && _troubles.Try(ArchivePart.Store, () => keeper = IndexKeeper.Open(context, token)));
        if (hasBegun)
        {
            // Set the clock again: a previous archiver that still runs may have stored a later sample meanwhile.
            _troubles.Try(ArchivePart.Samples, context.Sampler.Prepare);
        }

        return keeper;
    }
}
