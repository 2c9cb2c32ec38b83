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
    static readonly TimeSpan RestartsWithin = TimeSpan.FromMinutes(10);
    static readonly LuaScript[] Scripts = [SlotMarks.Script, SlotMarks.FreeingScript, ReportKey.Script];

    readonly HashSet<string> _closed = [];
    bool _staysClosed;
    string? _sourceUid;
    string? _foundOpen;
    DateTimeOffset? _sourceWholeAt;

    /// <summary>Gets each change of the phase, and each new problem.</summary>
    public required Action<string> Log { get; init; }

    /// <summary>A server of the closed source that is away may come back open at any moment.</summary>
    TimeSpan Rest =>
        !_staysClosed && SteadyClock.Now - _sourceWholeAt is { } away && away > Second && away < RestartsWithin
            ? Second / 10
            : Second;

    /// <summary>Ends only by the token.</summary>
    public Task RunAsync(CancellationToken token) => Workers.Start(() =>
    {
        using var finder = new SourceFinder(source, token);
        var (isReplaced, isClean, said) = (false, false, "");
        for (; !token.IsCancellationRequested; token.WaitHandle.WaitOne(Rest))
        {
            try
            {
                using var target = new SlotRouter(servers, Scripts, token);
                var key = new ReportKey(target, token);
                if (!orders().IsOver && !(isReplaced && SteadyClock.Now - key.Read()?.At < FollowReport.StaleAfter))
                {
                    isReplaced = Follow(target, finder, key, token);
                }

                if (orders() is { IsOver: true } over)
                {
                    try
                    {
                        KeepClosed(finder, over.KeepsClosed, token);
                    }
                    finally
                    {
                        isClean = isClean || Clean(key);
                    }

                    if (_foundOpen is { } found)
                    {
                        key.TellOpen(run, found);
                        _foundOpen = null;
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

    void KeepClosed(SourceFinder finder, int? bar, CancellationToken token)
    {
        if (bar is not null && !_staysClosed)
        {
            _sourceWholeAt ??= SteadyClock.Now;
            using var gate = new SourceGate(finder.Find(), token);
            _sourceWholeAt = gate.Missing is null ? SteadyClock.Now : _sourceWholeAt;
            try
            {
                _staysClosed = gate.CloseForGood(bar.Value, _closed, _sourceUid, Log);
            }
            finally
            {
                _foundOpen = gate.FoundOpen ?? _foundOpen;
            }
        }
    }

    /// <returns>Whether a later follower has taken over.</returns>
    bool Follow(SlotRouter target, SourceFinder finder, ReportKey key, CancellationToken token)
    {
        using var board = new FollowBoard(target, sourceName, key.TakeOver(run));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        try
        {
            return new FollowLoop(board, finder, key, orders, Log, stop).Run(report =>
            {
                _sourceUid = report.SourceUid;
                KeepClosed(finder, report.Token, token);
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
