using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>
/// Performs the work of each switchover <see cref="Stage"/> on the source and the target. The steps of an attempt share
/// their connections, so a server restart makes the next step fail.
/// </summary>
/// <param name="orders">Returns the operator's latest orders, even in the middle of an attempt.</param>
sealed class SwitchoverSteps(
    FollowContext context, SourceFinder source, Reporter reporter, WriteCounters counters, Func<FollowOrders> orders)
{
    const string Moving = "the source is moving slots, which must finish first";

    /// <summary>The quiet period once a writer was seen, so that a retry cannot fit between two writes.</summary>
    static readonly TimeSpan QuietAfterWriters = TimeSpan.FromSeconds(10);

    readonly FollowBoard _board = context.Board;
    readonly Arrival _arrival = new(context);
    BothSides? _sides;
    SortedDictionary<string, string> _rights = [];
    WriterWatch? _writers;

    /// <summary>The run IDs of the source servers that were still read-only when this attempt began.</summary>
    IReadOnlyList<string> _leftClosed = [];

    /// <summary>Whether a previous follower or a failed step may have a request in flight to unblock writes.</summary>
    bool _mayOpenLate = true;

    /// <summary>The scan of the source's keys that the promotion relied on, or null if it used none.</summary>
    public ChosenReading? PromotedReading { get; private set; }

    BothSides Current => _sides ??= BothSides.Connect(context, source, Name);

    GateName Name => new(_board.Report.Run, reporter.Number);

    /// <summary>Collects the state machine's inputs. Unreadable orders count as no switchover request.</summary>
    public SwitchoverFacts Observe(bool mayBegin)
    {
        var isOrdered = TransferException.Catch(AssertOrdered) is null;
        return new SwitchoverFacts(context.Now, _board.Report, isOrdered, mayBegin && _arrival.KeepsUp);
    }

    public StageResult Run(SwitchoverState state)
    {
        try
        {
            return state.Stage switch
            {
                Stage.Checking => new(MayClose: Check(state.Orders.ClosesSource)),
                Stage.Rehearsing => Do(() => Rehearse(state.Closes)),
                Stage.Recording => Do(Record),
                Stage.Closing => Do(Close),
                Stage.Watching => new(Writes: Watch(state.HasSeenWriters, AssertOrdered)),
                Stage.Draining => Do(() => _arrival.AwaitWrites(Current.Cluster, AssertOrdered)),
                Stage.Verifying => new(Writes: Verify(state)),
                Stage.Reopening => Do(Reopen),
                Stage.Deciding => Do(() => Decide(state)),
                Stage.Sealing => Do(Seal),
                Stage.Promoting => Do(Promote),
                Stage.Reclosing => Do(Reclose),
                Stage.Redraining => new(Writes: Redrain(state)),
                _ => new(),
            };
        }
        catch (TransferException failure)
        {
            return new(failure);
        }

        static StageResult Do(Action step)
        {
            step();
            return new();
        }
    }

    public void Disconnect()
    {
        _sides?.Dispose();
        _sides = null;
        _writers = null;
    }

    static TransferException Failed(string why) => new(Failure.Interrupted, why);

    /// <returns>Whether to make the source read-only. False only if the user has allowed it to stay writable.</returns>
    bool Check(bool mustClose)
    {
        // With any key selection, leave the source writable: another application may just have no keys right now.
        if (!mustClose && _board.Choice.IsMade)
        {
            return false;
        }

        var gate = Current.Gate;
        try
        {
            gate.AssertComplete();
            _rights = gate.ReadRights();
            AssertIsPrimary();
            gate.AssertMayClose(_rights);
            if (mustClose)
            {
                gate.AssertStaysClosed();
            }

            return true;
        }
        catch (TransferException) when (!mustClose)
        {
            return false;
        }
    }

    /// <summary>Throws if the source is a standby or already read-only: the real primary would stay writable.</summary>
    void AssertIsPrimary()
    {
        using var master = context.Connect(Current.Shards.First(one => one.Slots.Contains(FollowKeys.ReportSlot)));
        Safeguards.AssertIsAnother(context, master);
        if ((master.IsInCluster && _board.Report.Upstream is [_, ..]) || Current.Gate.IsClosedByAnother(_board.Report))
        {
            throw Failed(
                "the source is a standby, or was made read-only by another switchover: follow the writable primary");
        }
    }

    void Rehearse(bool closes)
    {
        if (!closes)
        {
            BeginWatch(AssertOrdered);
        }

        if (_board.Feeds.Any(feed => feed.Round is null))
        {
            _arrival.AwaitWrites(Current.Cluster, AssertOrdered);
        }
    }

    /// <summary>
    /// Saves in the report which source servers will be made read-only, and their ACLs. For a server that is still
    /// read-only from an earlier attempt, the ACLs saved then are kept.
    /// </summary>
    void Record()
    {
        var gate = Current.Gate;
        var left = _board.Report.ClosedServers ?? [];
        _leftClosed = left;
        _mayOpenLate = left.Intersect(gate.RunIds).Any();
        var recorded = _board.Report.SourceRights?.Where(right => left.Contains(right.Key.Split(' ')[0])) ?? [];
        var former = gate.IdentifyCluster();
        reporter.Save(report => report with
        {
            Phase = FollowPhase.Closing,
            SourceUid = gate.Uid,
            Former = former,
            ClosedServers = [.. left.Union(gate.RunIds)],
            SourceRights = recorded.UnionBy(_rights, right => right.Key).ToDictionary(),
        });
        _arrival.AwaitReplicas(Current.Cluster);
        if (gate.FindMovingSlots() is [_, ..])
        {
            throw Failed(Moving);
        }
    }

    void Close()
    {
        if (Current.Gate.Close(_rights, reporter.Number) is [_, ..] taken)
        {
            reporter.Save(report => report with { ClosedServers = [.. report.ClosedServers!.Except(taken)] });
            throw Failed("the source was made read-only by another switchover just now");
        }

        EndLateRequests(Current.Gate, _leftClosed, _mayOpenLate);

        // A slot migration that started since the last check must not complete.
        if (Current.Gate.FindMovingSlots() is [_, ..] moving)
        {
            moving.ForEach(server => server.Run(new("CLUSTER", "MIGRATION", "CANCEL", "ALL"), context.Token));
            throw Failed(Moving);
        }
    }

    void BeginWatch(Action check) => _writers = new WriterWatch(context, counters, Current.Shards, check);

    SourceWrites Watch(bool hasSeenWriters, Action check)
    {
        var end = context.Now + (hasSeenWriters ? QuietAfterWriters : WriteCounters.QuietFor);
        SourceWrites writes;
        do
        {
            context.Sleep(TimeSpan.FromMilliseconds(500));
            check();
            writes = _writers!.Glance();
        }
        while (writes != SourceWrites.Seen && context.Now < end);

        return writes;
    }

    SourceWrites? Verify(SwitchoverState state)
    {
        AssertSameSource(isReadOnly: state.Closes);
        return state.Closes || state.Writes == SourceWrites.Seen ? null : _writers!.Conclude();
    }

    /// <summary>
    /// Checks that the source is still read-only and has not failed over. Both checks run in parallel, because neither
    /// side accepts writes meanwhile.
    /// </summary>
    void AssertSameSource(bool isReadOnly)
    {
        var feeds = _board.Feeds.Where(feed => !feed.IsRetired).ToList();
        var closed =
            isReadOnly ? Current.Gate.AssertClosedAsync([.. feeds.Select(feed => feed.RunId)]) : Task.CompletedTask;
        var masters = source.Find().Select(shard => shard.Id).ToHashSet();
        closed.Await();
        var hasSameMasters = masters.SetEquals(Current.Shards.Select(shard => shard.Id));
        var hasFeedForEach = masters.SetEquals(feeds.Select(feed => feed.Shard.Id));
        if (!hasSameMasters || !hasFeedForEach)
        {
            throw Failed("the source has failed over meanwhile");
        }
    }

    void Reopen()
    {
        if (_board.Report is { ClosedServers: { } closed } report)
        {
            using var gate = new SourceGate(source.Find(), Name, context.Ports, context.Token);
            var isUncertain = _mayOpenLate;
            _mayOpenLate = true;
            gate.Open(report, reporter.Number, source.IsSentinel);
            EndLateRequests(gate, closed, isUncertain);
            string[] left = [.. closed.Except(gate.RunIds.Except(gate.FindClosedBy(reporter.Number)))];
            reporter.Save(old => old with { Phase = FollowPhase.Streaming, ClosedServers = left });
        }
    }

    /// <summary>
    /// Kills earlier connections, whose delayed requests could unblock the source. Call this after changing
    /// <c>min-replicas-to-write</c>, because later connections read the new value.
    /// </summary>
    void EndLateRequests(SourceGate gate, IEnumerable<string> processes, bool isUncertain)
    {
        var servers = gate.Servers.IntersectBy(processes, server => server.Info.RunId);
        var ended = Task.WhenAll(servers.Select(server => Name.TryEndEarlierAsync(server, context.Token))).Await();
        if (isUncertain && ended.Contains(false))
        {
            _board.RecordHazard(Hazard.LateOpening);
        }
    }

    void Decide(SwitchoverState state)
    {
        foreach (var feed in _board.Feeds)
        {
            feed.Retire(TimeSpan.Zero);
        }

        int? token = state.Closes ? _board.Report.Token ?? Random.Shared.Next(ReadOnlyMarker.FirstToken, int.MaxValue) : null;
        reporter.Save(report => report with { Phase = FollowPhase.Decided, Token = token, LastWrites = state.Writes });

        // A receipt lets the source follow this cluster without approval, which would delete its unselected keys.
        var givesReceipt = token is not null && _board.Report is { SourceUid: not null, Choice: null };
        foreach (var master in givesReceipt ? Current.Cluster.Masters : [])
        {
            // A master at maxmemory refuses the receipt. Switching back then needs the user's approval.
            master.Send([Libraries.WriteReceipt(token!.Value)], context.Token);
        }

        _arrival.AwaitReplicas(Current.Cluster);
    }

    void Seal()
    {
        if (_board.Report.Token is { } token)
        {
            var unsaved = Current.Gate.Seal(token);
            _board.Change(report => report with { Unsaved = unsaved });
        }
    }

    void Promote()
    {
        PromotedReading = _writers?.Reading;
        reporter.SaveOn(Current.Lineup, report => report with { Phase = FollowPhase.Promoted });
    }

    /// <summary>Makes the source permanently read-only, once the target's replicas have the decision.</summary>
    void Reclose()
    {
        var (_, cluster, gate, _) = Current;
        reporter.Save(same => same);
        _arrival.AwaitReplicas(cluster);
        if (_board.Report is { Token: { } token } report)
        {
            gate.CloseForGood(token, wasClosed: _ => false, report.SourceUid);
            gate.AssertComplete();
        }
    }

    /// <summary>Waits for all writes again: the source may have restarted writable, or the target lost some.</summary>
    SourceWrites? Redrain(SwitchoverState state)
    {
        if (!_arrival.KeepsUp)
        {
            throw Failed("the cluster has to catch up with the source again");
        }

        if (!state.Closes)
        {
            BeginWatch(check: () => { });
        }

        SourceWrites? writes = state.Closes ? null : Watch(state.HasSeenWriters, check: () => { });
        _arrival.AwaitWrites(Current.Cluster, check: () => { });
        AssertSameSource(isReadOnly: state.Closes && !Current.Gate.IsKeptClosed());
        return writes is null or SourceWrites.Seen ? writes : _writers!.Conclude();
    }

    void AssertOrdered()
    {
        if (!orders().Promotes)
        {
            throw SwitchoverMachine.TakenBack;
        }
    }
}
