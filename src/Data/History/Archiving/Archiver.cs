using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Sampling;
using Slotwise.Data.Servers;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Archiving;

/// <summary>Archives the replication streams of a cluster. docs/contributing/archiver.md explains how.</summary>
public sealed class Archiver(ServerList servers, IStore store, string ns, BackupOwner owner)
{
    static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// The pause after a run that stored nothing. A full disk aborts each run immediately, and each run leaves an index
    /// that all later runs must read.
    /// </summary>
    static readonly TimeSpan EmptyRunDelay = TimeSpan.FromSeconds(30);

    readonly ArchiveProblems _problems = new();
    ArchiveRun? _run;

    public EncryptionKey? Key { get; init; }

    /// <summary>Returns the operator's current instructions. It is called every second.</summary>
    public Func<ArchiveOrders> Orders { get; init; } = () => new();

    public Action<string> Log { get => _problems.Log; init => _problems = new() { Log = value }; }

    /// <summary>The current status. Safe to read from any thread.</summary>
    public ArchiveReport Report
    {
        get
        {
            var problem = _problems.Worst;
            return new ArchiveReport(Platform.Now, _run?.Outline ?? HistorySummary.Empty)
            {
                Reason = problem?.Reason,
                Problem = problem?.Message,
                SpooledBytes = _run?.SpooledBytes ?? 0,
                OldestBaseAt = _run?.OldestBaseAt,
                FailingBases = _problems.FindPersistent(ArchivePart.Bases),
                UnreadableBase = _run?.UnreadableBase,
                MissingFiles = _problems.FindPersistent(ArchivePart.Files),
                UnreplayableCommands = _problems.FindPersistent(ArchivePart.Commands),
            };
        }
    }

    internal IPlatform Platform { get; init; } = SystemPlatform.Instance;

    internal ArchiveLimits Limits { get; init; } = new();

    /// <summary>Archives through any server or store failure until stopped, then uploads what it has.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        using var abort = new CancellationTokenSource();
        await using var ending = stop.Register(() => Platform.CancelAfter(ShutdownTimeout, abort));
        await RunAsync(stop, abort.Token);
    }

    /// <param name="abort">Aborts all work immediately, as if the process were killed.</param>
    internal Task RunAsync(CancellationToken stop, CancellationToken abort) => Workers.Start(() =>
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, abort);
        using var sampler = new ClusterSampler(servers, Platform, abort);
        var context = new ArchiveContext(store, ns, owner, Key, Orders, Platform, Limits, sampler, _problems);
        var forks = new ForkBackoff();
        var gapCause = "no archiver was running";
        while (Begin(context, either.Token) is { } writer)
        {
            using var run = new ArchiveRun(context, writer, forks);
            _run = run;
            var last = writer.Index.Last;
            gapCause = run.Run(gapCause, stop, abort);
            var hasStored = writer.Index.Last != last;
            Platform.Wait(hasStored ? Limits.RetryDelay : EmptyRunDelay, either.Token);
        }
    });

    /// <summary>Writes the history's index to the store before archiving starts; null if stopped first.</summary>
    IndexWriter? Begin(ArchiveContext context, CancellationToken token)
    {
        IndexWriter? writer = null;
        var hasBegun = new ArchiveRetry(Platform, Limits.RetryDelay, token).Run(() =>
            _problems.Try(ArchivePart.Samples, context.Sampler.Prepare)
            && _problems.Try(ArchivePart.Store, () => writer = IndexWriter.Open(context, token)));
        if (hasBegun)
        {
            // Sync with the servers' clock again: an old archiver that still runs may have stored a later second.
            _problems.Try(ArchivePart.Samples, context.Sampler.Prepare);
        }

        return writer;
    }
}
