using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>
/// Maintains one shard's fence, the min-replicas-to-write that makes a cut-off master reject writes. Checks the shard
/// on every timer tick, and makes one change at a time.
/// </summary>
sealed class ShardFence(int shard, FenceDependencies services)
{
    /// <summary>
    /// How long an unanswered request to lift the fence (min-replicas-to-write 0) may still reach the server: the
    /// kernel retransmits for up to 100 s after a close.
    /// </summary>
    static readonly TimeSpan MaxRequestAge = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long min-replicas-to-write stays 0 for a step that interrupts replication: longer than a handover, or than a
    /// replica takes to learn a new address.
    /// </summary>
    static readonly TimeSpan HoldDuration = TimeSpan.FromSeconds(10);

    static readonly TimeSpan ActionTimeout = TimeSpan.FromSeconds(6);

    readonly long _watchedAt = services.Time.GetTimestamp();
    List<ServerProbe> _probes = [];
    volatile FenceSnapshot? _snapshot;
    Task _acting = Task.CompletedTask;
    FenceAction? _decided;
    long _decidedAt;
    long? _heldAt;
    long? _lostLiftAt;
    bool _knowsFence;
    volatile ServerReference? _replaced;
    int _failures;

    /// <summary>
    /// Whether the operator has raised a fence that would block writes if replication were interrupted.
    /// </summary>
    public bool IsRaised => _snapshot?.Shard is { IsSetByUser: false } state
        && state.Servers.Any(server =>
            server is { Answers: true, MinReplicas: Fence.MinReplicas, Info.GoodReplicas: > 0 });

    public bool IsLifted => _acting.IsCompleted && !IsRaised
        && _snapshot?.Shard.Servers.All(server => server.Reachability != Reachability.NotProbed) == true;

    TimeProvider Time => services.Time;

    public void KeepLifted() => _heldAt = Time.GetTimestamp();

    public ShardSnapshot Probe(FencedCluster cluster)
    {
        var key = cluster.Observation.Key;
        _probes =
        [
            .. from server in cluster.Servers[shard]
               where FindPod(server)?.Uid == server.PodUid
               select _probes.Find(probe => probe.Server == server) ?? new ServerProbe(server, services),
        ];
        List<ProbeSample> servers =
        [
            .. from probe in _probes
               let state = probe.Advance(cluster.Login)
               select FindPod(probe.Server)?.DeletionTimestamp is null ? state : state with { IsIneligible = true },
        ];
        var annotation = FenceAnnotation.Of(
            services.Caches.StatefulSets.Get(key with { Name = ClusterNames.Shard(key.Name, shard) }));
        if (servers.Exists(server => server.Answers && server.Server == _replaced))
        {
            _replaced = null;
        }

        // Until the annotation vouches for the fence or no server has one, an earlier operator process may still have a
        // request to lift it in flight.
        _knowsFence |= annotation?.Proof is not null || servers.TrueForAll(server => server.MinReplicas == 0);
        return new ShardSnapshot(servers, annotation)
        {
            IsWanted = cluster.IsWanted,
            IsSetByUser = cluster.IsSetByUser,
            IsHeld = IsRecent(_heldAt, HoldDuration),
            MayBeLifted = IsRecent(_lostLiftAt, MaxRequestAge) || (!_knowsFence && IsRecent(_watchedAt, MaxRequestAge)),
            Replaced = _replaced,
        };

        V1ObjectMeta? FindPod(ServerReference server) =>
            services.Caches.Pods.Get(key with { Name = server.Pod })?.Metadata;
    }

    /// <summary>
    /// Starts the change that the shard needs, if one is due, without waiting for it: setting, recording or clearing
    /// min-replicas-to-write, or replacing an unreachable master.
    /// </summary>
    public void Act(FenceSnapshot snapshot, CancellationToken stopping)
    {
        _snapshot = snapshot;
        var action = snapshot.Shard.Decide();
        if (action != _decided)
        {
            _decided = action;
            _decidedAt = Time.GetTimestamp();
            _failures = 0;
        }

        var lasted = Time.GetElapsedTime(_decidedAt);
        if (_acting.IsCompleted && lasted >= action?.After)
        {
            _acting = ActAsync(action, snapshot, lasted, stopping);
        }
    }

    bool IsRecent(long? at, TimeSpan within) => at is { } since && Time.GetElapsedTime(since) < within;

    async Task ActAsync(FenceAction action, FenceSnapshot snapshot, TimeSpan lasted, CancellationToken stopping)
    {
        var seen = snapshot.Cluster.Observation;
        var server = snapshot.Shard.Servers.First(state => state.Server == action.Server);
        var longer = action.Change == FenceChange.ReplaceMaster
            ? server.FenceClosesWithin - Fence.StopsWritesWithin
            : TimeSpan.Zero;
        using var limit = new CancellationTokenSource(ActionTimeout + longer, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, limit.Token);
        var steps = new FenceSteps(
            new StepContext(seen, services.Kubernetes, services.Redis, services.Passwords, Time),
            new() { Name = ClusterNames.Shard(seen.Key.Name, shard), NamespaceProperty = seen.Key.Namespace },
            either.Token);
        TimeSpan? cutFor = action.After > TimeSpan.Zero ? lasted : null;
        StepOutcome outcome;
        try
        {
            outcome = await (action.Change switch
            {
                FenceChange.Raise => steps.RaiseAsync(action.Server),
                FenceChange.Record => steps.RecordAsync(server, action.Annotation),
                FenceChange.Lift => steps.LiftAsync(server, snapshot.Others, cutFor),
                FenceChange.ClearReplica => steps.ClearAsync(action.Server),
                _ => new FencedTakeover(snapshot.Shard, () => _snapshot!, steps, either.Token).ExecuteAsync(),
            });
        }
#pragma warning disable CA1031 // nobody awaits an action, so whatever it throws has to be reported here
        catch (Exception e)
#pragma warning restore CA1031
        {
            outcome = StepOutcome.Failed($"could not update the fence of {server}: {e.Message}");
        }

        var isDone = outcome.Result == StepResult.Done;
        _lostLiftAt = steps.IsLiftInFlight ? Time.GetTimestamp() : _lostLiftAt;
        _replaced = isDone && action.Change == FenceChange.ReplaceMaster ? action.Server : _replaced;
        services.Report(seen, action, outcome);

        // Wait until the server probes have seen this change, so that it is not repeated. After repeated failures, back
        // off to one attempt a second.
        await Task.Delay(FenceWatch.Tick * (isDone ? 3 : Math.Min(_failures++, 10)), Time, stopping);
    }
}

/// <summary>The state of the shard and the cluster on which a fence action is based.</summary>
sealed record FenceSnapshot(ShardSnapshot Shard, PartitionRisk Others, FencedCluster Cluster);
