using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>
/// Keeps a cluster equal to a source, until it is promoted. All that it has to remember lies in that cluster, so it can
/// be killed at any moment.
/// </summary>
/// <param name="run">See <see cref="FollowReport.Run"/>.</param>
public sealed class Follower(
    string run, string sourceName, Func<SourceAddress> source, ServerList servers, Func<FollowOrders> orders)
{
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    static readonly LuaScript[] Scripts = [SlotMarks.Script, SlotMarks.FreeingScript, ReportKey.Script];

    /// <summary>Gets each change of the phase, and each new problem.</summary>
    public required Action<string> Log { get; init; }

    /// <summary>Ends only by the token.</summary>
    public Task RunAsync(CancellationToken token) => Workers.Start(() =>
    {
        using var finder = new SourceFinder(source, token);
        var guard = new SourceGuard(source, Log, token);
        var (isReplaced, isClean, said, told) = (false, false, "", "");
        for (; !token.IsCancellationRequested; token.WaitHandle.WaitOne(Second))
        {
            try
            {
                using var target = new SlotRouter(servers, Scripts, token);
                var key = new ReportKey(target, token);
                if (!orders().IsOver && !(isReplaced && SteadyClock.Now - key.Read()?.At < FollowReport.StaleAfter))
                {
                    isReplaced = Follow(target, finder, guard, key, token);
                }

                if (orders() is { IsOver: true } over)
                {
                    try
                    {
                        guard.KeepClosed(finder, over.KeepsClosed);
                    }
                    finally
                    {
                        isClean = isClean || Clean(key);
                    }

                    if (over.WatchesSource)
                    {
                        guard.WatchOpen(finder, target);
                    }

                    if (guard.FoundOpen is { } found && found != told)
                    {
                        key.TellOpen(run, found);
                        told = found;
                    }
                }
            }
            catch (Exception error) when (error is TransferException or OperationCanceledException)
            {
                if (error.Message != said && !token.IsCancellationRequested)
                {
                    Log(said = error.Message);
                }
            }
        }
    });

    /// <returns>Whether a later follower has taken over.</returns>
    bool Follow(SlotRouter target, SourceFinder finder, SourceGuard guard, ReportKey key, CancellationToken token)
    {
        using var board = new FollowBoard(target, sourceName, key.TakeOver(run)) { Counters = guard.Counters };
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        try
        {
            return new FollowLoop(board, finder, key, orders, Log, stop).Run(report =>
            {
                guard.SourceUid = report.SourceUid;
                guard.KeepClosed(finder, report.Token);
            });
        }
        finally
        {
            // A follower whose cluster is deleted has no successor that would open the source.
            if (board.Report is { Phase: FollowPhase.Closing } report)
            {
                using var last = new CancellationTokenSource(Blocking.AnswerWithin);
                using var again = new SourceFinder(source, last.Token);
                using var gate = new SourceGate(again.Find(), last.Token);
                gate.Open(report, key.Number, again.IsSentinel);
            }
        }
    }

    /// <summary>The report goes last: the operator keeps the follower until then.</summary>
    static bool Clean(ReportKey key)
    {
        key.RemoveMarks();
        key.Remove();
        return true;
    }
}
