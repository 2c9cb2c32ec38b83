using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>
/// Closes the source, waits for its last write, and records that. The operator then opens the cluster.
/// </summary>
/// <param name="save">Changes the report, and returns when the target has it.</param>
/// <param name="orders">As they are now, also in the middle of an attempt.</param>
sealed class SwitchOver(
    FollowBoard board, SourceFinder source, Action<Func<FollowReport, FollowReport>> save, long follower,
    Func<FollowOrders> orders, CancellationToken token)
{
    /// <summary>The source's clients are refused for this long at most, unless the switch-over succeeds.</summary>
    static readonly TimeSpan ArrivesWithin = TimeSpan.FromSeconds(3);

    /// <summary>So that no later attempt slips through between two writes of a writer that was seen.</summary>
    static readonly TimeSpan QuietAfterWriters = TimeSpan.FromSeconds(10);

    DateTimeOffset _nextAttempt;
    DateTimeOffset _nextOpening;
    int _closings;
    bool _hasSeenWriters;

    /// <summary>Why the last attempt has failed.</summary>
    public TransferException? Problem { get; private set; }

    public void Reset() => (Problem, _nextAttempt, _closings) = (null, default, 0);

    public void Try(IReadOnlyList<SourceShard> shards)
    {
        if (SteadyClock.Now < _nextAttempt || !(SteadyClock.Now - board.SyncedAt < Patience))
        {
            return;
        }

        try
        {
            Run(shards);
        }
        catch (TransferException error)
        {
            var remedy = error.Reason == Failure.SourceRefused && board.Orders.ClosesSource
                ? ", or stop the writers yourself and set spec.follow.promote to WritersStopped"
                : "";
            Problem = new(
                Failure.SourceNotClosed, $"the last attempt to switch over failed, as {error.Message}{remedy}");

            // Each closing costs the source's clients some errors.
            _nextAttempt = SteadyClock.Now.AddSeconds(Math.Min(600, Math.Pow(4, _closings)));
        }
    }

    /// <summary>
    /// Ends what an attempt or an earlier process has left: backwards before the record, else forwards.
    /// </summary>
    public void Finish()
    {
        var report = board.Report;
        if (report.Phase == FollowPhase.Closing
            || (report is { Phase: < FollowPhase.Closing, ClosedServers.Count: > 0 } && SteadyClock.Now > _nextOpening))
        {
            // A server that is away now is opened when it is back.
            using var gate = new SourceGate(source.Find(), token);
            gate.Open(report, follower, source.IsSentinel);
            _nextOpening = SteadyClock.Now + ArrivesWithin;
            string[] left = [.. report.ClosedServers!.Except(gate.RunIds)];
            save(old => old with { Phase = FollowPhase.Streaming, ClosedServers = left });
        }
        else if (report.Phase == FollowPhase.Decided)
        {
            using var cluster = ConnectedCluster.OpenAsync(board.Target.Servers, new TransferProgress(), token).Await();
            Promote(cluster, report.Token);
        }
    }

    /// <summary>Without a stream, the round that is under way has to end, and a whole one has to follow.</summary>
    TimeSpan Patience =>
        ArrivesWithin + (4 * board.Feeds.Aggregate(TimeSpan.Zero, (all, one) => all + one.Round ?? all));

    static TransferException Failed(string why) => new(Failure.Interrupted, why);

    /// <summary>A server that an earlier attempt has left closed keeps the rights that were noted then.</summary>
    static FollowReport NoteClosing(FollowReport report, SourceGate gate, SortedDictionary<string, string> rights)
    {
        var left = report.ClosedServers ?? [];
        var noted = report.SourceRights?.Where(right => left.Contains(right.Key.Split(' ')[0])) ?? [];
        return report with
        {
            Phase = FollowPhase.Closing,
            SourceUid = gate.Uid,
            ClosedServers = [.. left.Union(gate.RunIds)],
            SourceRights = noted.UnionBy(rights, right => right.Key).ToDictionary(),
        };
    }

    void Close(SourceGate gate, SortedDictionary<string, string> rights, ConnectedCluster cluster)
    {
        const string Moving = "the source is moving slots, which has to end first";
        save(report => NoteClosing(report, gate, rights));
        AwaitReplicas(cluster);
        if (gate.FindMovingSlots() is [_, ..])
        {
            throw Failed(Moving);
        }

        _closings++;
        if (gate.Close(rights, follower) is [_, ..] taken)
        {
            save(report => report with { ClosedServers = [.. report.ClosedServers!.Except(taken)] });
            throw Failed("the source was made read-only by another switchover just now");
        }

        // A move that began in between must not complete.
        if (gate.FindMovingSlots() is [_, ..] moving)
        {
            moving.ForEach(server => server.Run(new("CLUSTER", "MIGRATION", "CANCEL", "ALL"), token));
            throw Failed(Moving);
        }
    }

    void Run(IReadOnlyList<SourceShard> shards)
    {
        AssertAccepted();
        using var cluster = ConnectedCluster.OpenAsync(board.Target.Servers, new TransferProgress(), token).Await();
        using var servers = new SourceGate(shards, token);
        var rights = PrepareClosing(servers, shards, board.Orders.ClosesSource);
        var gate = rights is null ? null : servers;
        board.Target.Refresh();
        board.Moves.Review(board, token);

        // A rehearsal: whatever is slow happens while the source still serves.
        var began = SteadyClock.Now;
        if (gate is null)
        {
            board.Counters.Look(shards);
        }

        if (board.Feeds.Any(feed => feed.Round is null))
        {
            AwaitWrites(cluster);
        }

        if (gate is not null)
        {
            Close(gate, rights!, cluster);
        }

        var writes = gate is null ? AwaitQuiet(shards, began) : SourceWrites.None;
        AwaitWrites(cluster);
        var finding = Task.Run(source.Find, token);
        try
        {
            gate?.AssertClosed([.. board.Feeds.Where(feed => !feed.IsRetired).Select(feed => feed.RunId)]);
        }
        finally
        {
            Task.WaitAny([finding], token);
        }

        if (!finding.Await().Select(shard => shard.Id).SequenceEqual(shards.Select(shard => shard.Id)))
        {
            throw Failed("the source has failed over meanwhile");
        }

        if (gate is null && writes != SourceWrites.Seen)
        {
            writes = FindWrites(shards, began);
        }

        AssertAccepted();
        AssertOrdered();
        board.Change(report => report with { LastWrites = writes });
        int? closing = gate is null ? null : Random.Shared.Next(WriteBar.FirstToken, int.MaxValue);
        Promote(cluster, closing);
    }

    void AssertAccepted()
    {
        if (board.Report.OpenHazards(board.Orders.Accepted) is [_, ..] open)
        {
            throw Unaccepted(open);
        }
    }

    void AssertOrdered()
    {
        if (!orders().Promotes)
        {
            throw Failed("the order was taken back");
        }
    }

    TransferException Unaccepted(IReadOnlyList<Hazard> open) => Failed(
        string.Join("; ", open.Select(hazard => hazard.Text).Append(Hazard.HowToAccept(open, board.Report.Run))));

    SourceWrites AwaitQuiet(IReadOnlyList<SourceShard> shards, DateTimeOffset began)
    {
        var end = SteadyClock.Now + (_hasSeenWriters ? QuietAfterWriters : WriteCounters.QuietFor);
        SourceWrites writes;
        do
        {
            token.Sleep(TimeSpan.FromMilliseconds(500));
            AssertOrdered();
            writes = FindWrites(shards, began);
        }
        while (writes != SourceWrites.Seen && SteadyClock.Now < end);

        return writes;
    }

    /// <summary>Fails for writes that the user has not accepted.</summary>
    SourceWrites FindWrites(IReadOnlyList<SourceShard> shards, DateTimeOffset began)
    {
        var counted = board.Counters.Look(shards);
        if (counted != SourceWrites.Seen && board.WrittenAt <= began)
        {
            return counted ?? throw Failed("the source has saved or restarted, which resets its count of writes");
        }

        _hasSeenWriters = true;
        return Hazard.Writers.IsAccepted(board.Report.Run, board.Orders.Accepted)
            ? SourceWrites.Seen
            : throw Unaccepted([Hazard.Writers]);
    }

    /// <returns>The rights to give back after a failure; null if the source stays open, on the user's word.</returns>
    SortedDictionary<string, string>? PrepareClosing(SourceGate gate, IReadOnlyList<SourceShard> shards, bool mustClose)
    {
        try
        {
            var rights = gate.Missing is { } missing ? throw missing : gate.ReadRights();
            AssertIsPrimary(gate, shards);
            gate.AssertMayClose(rights);
            if (mustClose)
            {
                gate.AssertStaysClosed();
            }

            // With the user's word, a closing that has failed is not repeated.
            return mustClose || _closings == 0 ? rights : null;
        }
        catch (TransferException) when (!mustClose)
        {
            return null;
        }
    }

    /// <summary>Closing any other server would leave the one open that takes the writes.</summary>
    void AssertIsPrimary(SourceGate gate, IReadOnlyList<SourceShard> shards)
    {
        using var master = SourceMaster.Connect(shards.First(one => one.Slots.Contains(FollowKeys.ReportSlot)), token);
        Safeguards.AssertIsAnother(board, master, token);
        if ((master.IsInCluster && board.Report.Upstream is [_, ..]) || gate.IsClosedByAnother(board.Report))
        {
            throw Failed(
                "the source is a standby, or was made read-only by another switchover: follow what takes the writes");
        }
    }

    void Promote(ConnectedCluster cluster, int? closing)
    {
        foreach (var feed in board.Feeds)
        {
            feed.Retire(TimeSpan.Zero);
        }

        save(report => report with { Phase = FollowPhase.Decided, Token = closing });
        foreach (var master in closing is not null && board.Report.SourceUid is not null ? cluster.Masters : [])
        {
            // A full master refuses it, and the way back then asks the user.
            master.Send([Libraries.WriteReceipt(closing!.Value)], token);
        }

        AwaitReplicas(cluster);
        save(report => report with { Phase = FollowPhase.Promoted });
        Problem = null;
    }

    /// <summary>Waits until the target's masters and replicas have every write from before now.</summary>
    void AwaitWrites(ConnectedCluster cluster)
    {
        var (goal, patience) = (board.WantedSync = SteadyClock.Now, Patience);
        while (!(board.SyncedAt >= goal))
        {
            AssertOrdered();
            token.Sleep(SteadyClock.Now - goal < patience
                ? TimeSpan.FromMilliseconds(5)
                : throw Failed($"the last writes did not arrive within {patience.TotalSeconds:0} s"));
        }

        board.Functions.Run(board, token);
        AwaitReplicas(cluster);
    }

    void AwaitReplicas(ConnectedCluster cluster)
    {
        var waits =
            from shard in cluster.Shards
            from replica in shard.Replicas.Where(replica => replica.Info.IsMasterLinkUp)
            select shard.TryCatchUpAsync(replica, ArrivesWithin, token);
        var all = Task.WhenAll(waits);
        if (Task.WaitAny([all], (int)ArrivesWithin.TotalMilliseconds, token) < 0 || all.Await().Contains(false))
        {
            throw Failed("a replica of the cluster is behind its master");
        }

        cluster.AssertUnchangedAsync(token).Await();
    }
}
