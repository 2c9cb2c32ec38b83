using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>Keeps one feed at work for each master of the source, and carries out the operator's orders.</summary>
sealed class FollowLoop(
    FollowBoard board, SourceFinder source, ReportKey key, Func<FollowOrders> orders, Action<string> log,
    CancellationTokenSource stop)
{
    /// <summary>Of disk, for all feeds together.</summary>
    const long SpoolBytes = 1L << 30;

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    static readonly TimeSpan SurveysEvery = TimeSpan.FromSeconds(30);

    readonly CancellationToken _token = stop.Token;
    bool _isReplaced;
    (DateTimeOffset At, FollowOrders? Orders) _surveyed;

    /// <param name="keepClosed">Gets the report, from the promotion until the operator has seen it.</param>
    /// <returns>Whether a later follower has taken over.</returns>
    public bool Run(Action<FollowReport> keepClosed)
    {
        var switchOver = new SwitchOver(board, source, Save, key.Number, orders, _token);
        var reporting = Workers.Start(Report);
        try
        {
            while (!reporting.IsCompleted && orders() is { IsOver: false } given)
            {
                if (given != board.Orders)
                {
                    switchOver.Reset();
                }

                board.Orders = given;
                board.Change(report => report with { Generation = given.Generation });
                board.Problem = Try(() => Step(switchOver, keepClosed)) ?? switchOver.Problem;
                _token.WaitHandle.WaitOne(board.Problem is null ? Second / 4 : Second);
            }
        }
        finally
        {
            stop.Cancel();
            Task.WhenAll([reporting, .. board.Feeds.Select(feed => feed.Running)]).Await();
            board.Feeds.ToList().ForEach(feed => feed.Dispose());
        }

        return _isReplaced;
    }

    static TransferException? Try(Action action)
    {
        try
        {
            action();
            return null;
        }
        catch (Exception error) when (error is TransferException or OperationCanceledException)
        {
            return error as TransferException;
        }
    }

    void Step(SwitchOver switchOver, Action<FollowReport> keepClosed)
    {
        switchOver.Finish();
        if (board.Report is { Phase: FollowPhase.Promoted } done)
        {
            keepClosed(done);
            return;
        }

        // The server that is asked may be the one that is cut off from the others.
        if (board.Feeds.Any(feed => feed.Problem?.Reason == Failure.SourceUnreachable))
        {
            source.Dispose();
        }

        var shards = source.Find();
        if (board.Report.Source is null)
        {
            Safeguards.AssertMayBegin(board, shards, _token);
            key.RemoveMarks();
            Save(report => report with { Source = board.SourceName, Question = null, Doubts = null });
        }

        board.Moves.Review(board, _token);
        KeepFeeds(shards);
        Try(() => Survey(shards[0]));
        board.Functions.Run(board, _token);
        if (board.Orders.Promotes)
        {
            switchOver.Try(shards);
            switchOver.Finish();
        }
    }

    /// <summary>A master that does not answer is reported by its feed.</summary>
    void Survey(SourceShard shard)
    {
        if (SteadyClock.Now - _surveyed.At > SurveysEvery || board.Orders != _surveyed.Orders)
        {
            _surveyed = (SteadyClock.Now, board.Orders);
            using var master = SourceMaster.Connect(shard, _token);
            var traits = SourceSurvey.Read(master, _token);
            board.Change(report => report with { Traits = traits });
        }
    }

    void KeepFeeds(IReadOnlyList<SourceShard> shards)
    {
        var feeds = board.Feeds.ToList();
        foreach (var feed in board.Feeds)
        {
            if (feed.Running.IsCompleted)
            {
                feed.Running.Await();
                feeds.Remove(feed);
                feed.Dispose();
            }
            else if (shards.FirstOrDefault(shard => shard.Id == feed.Shard.Id) is { } shard)
            {
                feed.Shard = shard;
            }
            else
            {
                feed.Retire(within: 2 * Second);
            }
        }

        var lacking = shards.ExceptBy(feeds.Select(feed => feed.Shard.Id), shard => shard.Id);
        var spool = Math.Max(4 << 20, SpoolBytes / shards.Count);
        board.Feeds = [.. feeds, .. lacking.Select(shard => new Feed(board, shard, spool, _token))];
    }

    void Save(Func<FollowReport, FollowReport> change)
    {
        _token.ThrowIfCancellationRequested();
        board.Change(change);
        if (!key.TryWrite(() => board.Report))
        {
            _isReplaced = true;
            stop.Cancel();
            _token.ThrowIfCancellationRequested();
        }
    }

    void Report()
    {
        for (var (said, phase) = ("", FollowPhase.Checking); !_token.IsCancellationRequested; Rest(phase))
        {
            phase = board.Report.Phase;
            var (failure, report) = (Try(() => Save(same => same)), board.Report);

            // The operator takes the follower's rights away when it opens the cluster.
            failure = report.Phase == FollowPhase.Promoted ? null : failure;
            string?[] parts = [$"{report.Phase}", failure?.Message ?? report.Problem, report.LastRecopy];
            if (string.Join("; ", parts.OfType<string>()) is var line && line != said)
            {
                log(said = line);
            }
        }
    }

    /// <summary>For half a second, or until a copy ends.</summary>
    void Rest(FollowPhase phase)
    {
        var end = SteadyClock.Now + (Second / 2);
        while (SteadyClock.Now < end && !_token.IsCancellationRequested && board.Report.Phase == phase)
        {
            _token.WaitHandle.WaitOne(Second / (phase < FollowPhase.Streaming ? 20 : 2));
        }
    }
}
