using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>Changes one shard's fence and its annotation, rechecking the server before each change.</summary>
sealed class FenceSteps(StepContext context, V1ObjectMeta set, CancellationToken cancellationToken)
{
    static readonly RedisCommand[] Queries = [ServerProbe.Info, ServerProbe.Config, ClusterCommands.Info];

    /// <summary>Returns why a server's state forbids the change to its fence; null if it allows it.</summary>
    delegate string? Check(ClusterNodesTable nodes, RedisInfo info, ClusterInfo cluster);

    /// <summary>Whether a CONFIG SET min-replicas-to-write 0, which lifts the fence, is still unanswered.</summary>
    public bool IsLiftInFlight { get; private set; }

    public StepContext Context => context;

    public async Task<StepOutcome> RaiseAsync(ServerReference master)
    {
        var answer = await SendAsync(master, 0, SetMinReplicas(Fence.MinReplicas), (_, info, cluster) =>
            !info.IsMaster || !info.Replicas.Any(link => link is { Port: > 0, State: "online" })
                ? $"{master} has no replica by now"
            : cluster.HasSlotTasks ? $"{master} is moving slots"
            : null);
        return StepOutcome.Of(answer, $"{master} is not fenced", new(StepResult.Done, $"{master} is fenced"));
    }

    public async Task<StepOutcome> ClearAsync(ServerReference replica)
    {
        var answer = await SendAsync(replica, Fence.MinReplicas, SetMinReplicas(0), (_, info, _) =>
            info.IsMaster ? $"{replica} is a master by now" : MarkLift());
        IsLiftInFlight = false;
        return StepOutcome.Of(answer, $"{replica} is still fenced", new(StepResult.Done, $"{replica} is not fenced"));
    }

    /// <summary>
    /// Sets the master's min-replicas-to-write to 0, so that it accepts writes without a replica, unless one of its
    /// replicas may have been promoted or may still be.
    /// </summary>
    /// <param name="cutFor">How long the master has been disconnected from replicas that the operator reaches.</param>
    public async Task<StepOutcome> LiftAsync(ProbeSample master, PartitionRisk others, TimeSpan? cutFor)
    {
        var live = await ReadSetAsync();
        if (await SendAsync(master.Server, Fence.MinReplicas, ServerCommands.Ping, FindObstacle) is string reason)
        {
            return StepOutcome.Skipped($"{master} stays fenced: {reason}");
        }

        if (live is not null
            && await WriteAsync(live, new FenceAnnotation(master.Id)) is { Result: not StepResult.Done } failure)
        {
            return failure;
        }

        var answer = await SendAsync(master.Server, Fence.MinReplicas, SetMinReplicas(0), (_, _, _) => MarkLift());
        IsLiftInFlight = false;
        return StepOutcome.Of(
            answer,
            $"{master} is still fenced",
            StepOutcome.Done("FenceLifted", $"{master} takes writes without a replica for now"));

        string? FindObstacle(ClusterNodesTable nodes, RedisInfo info, ClusterInfo cluster) =>
            info.IsMaster && cluster.IsOk
                ? others.FindObstacleToLift(
                    nodes, FenceAnnotation.Of(live), info.ClockMilliseconds - (long?)cutFor?.TotalMilliseconds)
                : "it does not serve as a master";
    }

    /// <summary>
    /// Records the master's fence (min-replicas-to-write) in the StatefulSet's annotation. The StatefulSet is read
    /// before the master is checked, so that the write conflicts if the fence is lifted in between.
    /// </summary>
    public async Task<StepOutcome> RecordAsync(ProbeSample master, FenceAnnotation? annotation)
    {
        var live = await ReadSetAsync();
        var answer = await SendAsync(master.Server, master.MinReplicas, ServerCommands.Ping, (_, info, _) =>
            info.IsMaster
            && info.ReplicationId == master.Info.ReplicationId
            && info.ConnectedReplicas == master.Info.ConnectedReplicas
                ? null
                : $"{master} has another role or other replicas by now");
        return answer is string reason ? StepOutcome.Skipped(reason)
            : live is null ? StepOutcome.Skipped($"StatefulSet {set.Name} is gone")
            : await WriteAsync(live, annotation);
    }

    /// <summary>Reads the StatefulSet, bypassing the cache; null if it is gone, with its fence annotation.</summary>
    public Task<V1StatefulSet?> ReadSetAsync() =>
        LiveObjects.FindAsync<V1StatefulSet>(context.Kubernetes, set, cancellationToken);

    /// <summary>
    /// Writes the fence annotation and any failovers. Fails if the StatefulSet changed since it was read.
    /// </summary>
    public async Task<StepOutcome> WriteAsync(
        V1StatefulSet live, FenceAnnotation? annotation, FailoverHistory? failovers = null)
    {
        var purpose = $"record the fence on StatefulSet {set.Name}";
        List<AnnotationChange> changes = [FenceAnnotation.Annotation.To(annotation)];
        if (failovers is not null)
        {
            changes.Add(FailoverHistory.Annotation.To(failovers.Entries));
        }

        var change = new ChangeStatefulSet(ObjectReference.Of(live), changes, purpose)
        {
            ResourceVersion = live.Metadata.ResourceVersion,
        };
        return failovers is null && FenceAnnotation.Of(live) == annotation
            ? new StepOutcome(StepResult.Done, purpose)
            : await change.ExecuteAsync(context.Kubernetes, cancellationToken);
    }

    static RedisCommand<string> SetMinReplicas(int value) =>
        ServerCommands.ConfigSet(ReadOnlyMarker.Directive, $"{value}");

    string? MarkLift()
    {
        IsLiftInFlight = true;
        return null;
    }

    /// <summary>
    /// Sends the command only if the server's min-replicas-to-write has the expected value. A switchover to a standby
    /// cluster sets that directive too, and must not be undone.
    /// </summary>
    Task<Answer> SendAsync(ServerReference server, int? expected, RedisCommand command, Check check) =>
        context.ExecuteAsync(
            server,
            Queries,
            (nodes, answers) => ReadOnlyMarker.Read(ServerProbe.Config.Read(answers[1])) == expected
                ? check(nodes, ServerProbe.Info.Read(answers[0]), ClusterCommands.Info.Read(answers[2]))
                : $"{ReadOnlyMarker.Directive} has changed on {server}",
            [command],
            cancellationToken);
}
