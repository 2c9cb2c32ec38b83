using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>Maintains one shard's fence: checks the shard on every tick, and runs one action at a time.</summary>
sealed class ShardFence(int shard, FencePorts ports)
{
    /// <summary>
    /// How long an unanswered lift may still arrive: the kernel retransmits for up to 100 s after a close.
    /// </summary>
    static readonly TimeSpan RequestsLast = TimeSpan.FromMinutes(2);

    /// <summary>
    /// How long a fence stays lifted for a step: longer than a handover, or than a replica takes to learn a new
    /// address.
    /// </summary>
    static readonly TimeSpan HoldLasts = TimeSpan.FromSeconds(10);

    static readonly TimeSpan ActionLasts = TimeSpan.FromSeconds(6);

    readonly long _watchedAt = ports.Time.GetTimestamp();
    List<ServerProbe> _probes = [];
    volatile FenceSight? _sight;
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
    public bool Stands => _sight?.Shard is { IsSetByUser: false } pulse
        && pulse.Servers.Any(server => server is { Answers: true, MinReplicas: Fence.Raised, Info.GoodReplicas: > 0 });

    public bool IsLifted => _acting.IsCompleted && !Stands
        && _sight?.Shard.Servers.All(server => server.Reach != Reach.NotAsked) == true;

    TimeProvider Time => ports.Time;

    public void Hold() => _heldAt = Time.GetTimestamp();

    public ShardPulse Look(FencedCluster cluster)
    {
        var key = cluster.Observation.Key;
        _probes =
        [
            .. from server in cluster.Servers[shard]
               where FindPod(server)?.Uid == server.PodUid
               select _probes.Find(probe => probe.Server == server) ?? new ServerProbe(server, ports),
        ];
        List<Pulse> servers =
        [
            .. from probe in _probes
               let pulse = probe.Advance(cluster.Login)
               select FindPod(probe.Server)?.DeletionTimestamp is null ? pulse : pulse with { StandsAside = true },
        ];
        var annotation = FenceAnnotation.Of(ports.Caches.StatefulSets.Get(key with { Name = ClusterNames.Shard(key.Name, shard) }));
        if (servers.Exists(server => server.Answers && server.Server == _replaced))
        {
            _replaced = null;
        }

        // If the annotation has no proof, an earlier operator may have been lifting this fence.
        _knowsFence |= annotation?.Proof is not null || servers.TrueForAll(server => server.MinReplicas == 0);
        return new ShardPulse(servers, annotation)
        {
            IsWanted = cluster.IsWanted,
            IsSetByUser = cluster.IsSetByUser,
            IsHeld = IsRecent(_heldAt, HoldLasts),
            MayBeLifted = IsRecent(_lostLiftAt, RequestsLast) || (!_knowsFence && IsRecent(_watchedAt, RequestsLast)),
            Replaced = _replaced,
        };

        V1ObjectMeta? FindPod(ServerReference server) =>
            ports.Caches.Pods.Get(key with { Name = server.Pod })?.Metadata;
    }

    /// <summary>Starts the action that is due, if any, without waiting for it.</summary>
    public void Act(FenceSight sight, CancellationToken stopping)
    {
        _sight = sight;
        var action = sight.Shard.Decide();
        if (action != _decided)
        {
            _decided = action;
            _decidedAt = Time.GetTimestamp();
            _failures = 0;
        }

        var lasted = Time.GetElapsedTime(_decidedAt);
        if (_acting.IsCompleted && lasted >= action?.After)
        {
            _acting = ActAsync(action, sight, lasted, stopping);
        }
    }

    bool IsRecent(long? at, TimeSpan within) => at is { } since && Time.GetElapsedTime(since) < within;

    async Task ActAsync(FenceAction action, FenceSight sight, TimeSpan lasted, CancellationToken stopping)
    {
        var seen = sight.Cluster.Observation;
        var server = sight.Shard.Servers.First(pulse => pulse.Server == action.Server);
        var longer = action.Change == FenceChange.ReplaceMaster
            ? server.FenceClosesWithin - Fence.ClosesWithin
            : TimeSpan.Zero;
        using var limit = new CancellationTokenSource(ActionLasts + longer, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stopping, limit.Token);
        var steps = new FenceSteps(
            new StepContext(seen, ports.Kubernetes, ports.Redis, ports.Passwords, Time),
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
                FenceChange.Lift => steps.LiftAsync(server, sight.Others, cutFor),
                FenceChange.ClearReplica => steps.ClearAsync(action.Server),
                _ => new FencedTakeover(sight.Shard, () => _sight!, steps, either.Token).ExecuteAsync(),
            });
        }
#pragma warning disable CA1031 // nobody awaits an action, so whatever it throws has to be reported here
        catch (Exception e)
#pragma warning restore CA1031
        {
            outcome = StepOutcome.Failed($"could not update the fence of {server}: {e.Message}");
        }

        var isDone = outcome.Result == StepResult.Done;
        _lostLiftAt = steps.IsLiftUnderWay ? Time.GetTimestamp() : _lostLiftAt;
        _replaced = isDone && action.Change == FenceChange.ReplaceMaster ? action.Server : _replaced;
        ports.Announce(seen, action, outcome);

        // Wait until the probes have seen the result. Repeated failures back off to one attempt a second.
        await Task.Delay(FenceWatch.Tick * (isDone ? 3 : Math.Min(_failures++, 10)), Time, stopping);
    }
}

/// <summary>The state of the shard and the cluster on which a fence action is based.</summary>
sealed record FenceSight(ShardPulse Shard, OtherSide Others, FencedCluster Cluster);
