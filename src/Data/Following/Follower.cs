using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Following.Switching;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>
/// Replicates an external source into a standby cluster until that cluster is promoted. All state is stored in the
/// cluster, so the process can be killed at any moment.
/// </summary>
/// <param name="run">See <see cref="FollowReport.Run"/>.</param>
public sealed class Follower(
    string run, string sourceName, Func<SourceAddress> source, ServerList servers, Func<FollowOrders> orders)
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    bool _isReplaced;
    bool _isClean;
    (string? FoundOpen, SourceCluster? Former) _told;

    public required IPorts Ports { get; init; }

    /// <summary>The database and key patterns to copy. Unlike passwords, they are never reloaded.</summary>
    public KeyChoice Choice { get; init; } = KeyChoice.None;

    /// <summary>The logger, which receives each phase change and each new problem.</summary>
    public required Action<string> Log { get; init; }

    /// <summary>Runs the follower until the token is cancelled.</summary>
    public Task RunAsync(CancellationToken token) => Workers.Start(() =>
    {
        using var finder = new SourceFinder(ReadSource, Ports, token);
        var guard = new SourceGuard(ReadSource, Log, Ports, token);
        var recreated = new RecreatedSource(finder, Ports, token);
        var news = new News(Log);
        for (; !token.IsCancellationRequested; Ports.Rest(Second, token))
        {
            news.Tell(TransferException.Catch(() => Work(finder, guard, recreated, token))?.Message);
        }
    });

    SourceAddress ReadSource() => source() with { Choice = Choice };

    void Work(SourceFinder finder, SourceGuard guard, RecreatedSource recreated, CancellationToken token)
    {
        using var target = new FollowTarget(servers, ReportKey.Script, Ports, token);
        var key = new ReportKey(target.Router, token);
        if (!orders().IsOver && !(_isReplaced && Ports.Now - key.Read()?.At < FollowReport.StaleAfter))
        {
            Follow(target, finder, guard, key, token);
        }

        if (orders() is not { IsOver: true } over)
        {
            return;
        }

        var failure = TransferException.Catch(() => guard.KeepClosed(finder, over.KeepsClosed, sourceUid: null));
        Clean(key);
        if (over is { Former: { } former, KeepsClosed: { } markerToken })
        {
            recreated.Watch(former, markerToken, target.Router);
        }

        if (over.WatchesSource)
        {
            guard.WatchOpen(finder, target.Router);
        }

        Tell(key, recreated.FoundOpen ?? guard.FoundOpen, recreated.Judged);
        if (failure is not null)
        {
            throw failure;
        }
    }

    void Tell(ReportKey key, string? foundOpen, SourceCluster? former)
    {
        if ((foundOpen, former) != _told)
        {
            key.Tell(new FollowReport(run) { Phase = FollowPhase.Promoted, FoundOpen = foundOpen, Former = former });
            _told = (foundOpen, former);
        }
    }

    void Follow(FollowTarget target, SourceFinder finder, SourceGuard guard, ReportKey key, CancellationToken token)
    {
        var board = new FollowBoard(sourceName, key.TakeOver(run), Ports) { Choice = Choice };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        var loop = new FollowLoop(new FollowContext(Ports, target, board, stop.Token), finder, guard, key, orders);
        try
        {
            _isReplaced = loop.Run(stop.Cancel, Log);
        }
        finally
        {
            Switchover.Abandon(board.Report, key.Number, ReadSource, Ports);
        }
    }

    /// <summary>Deletes the follower's keys, the report last: the operator then removes the follower.</summary>
    void Clean(ReportKey key)
    {
        if (!_isClean)
        {
            key.RemoveMarks();
            key.Remove();
            _isClean = true;
        }
    }
}
