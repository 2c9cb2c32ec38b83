using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Fencing;

/// <summary>
/// Replaces a fenced master on an unreachable node. The master may still receive its replicas' acknowledgements, so the
/// replicas first drop their links. If none reconnects before the fence closes, the master accepts no writes (law 4).
/// </summary>
/// <param name="lost">The shard's state when its master was found unreachable.</param>
/// <param name="now">Returns the current state of the shard and the cluster.</param>
sealed class FencedTakeover(
    ShardSnapshot lost, Func<FenceSnapshot> now, FenceSteps steps, CancellationToken cancellationToken)
{
    static readonly RedisCommand DropLink = new("CLIENT", "KILL", "TYPE", "master");

    /// <summary>
    /// The longest delay from recording a takeover on the StatefulSet to sending CLUSTER FAILOVER TAKEOVER. It is far
    /// shorter than another operator process waits before it lets the old master accept writes again.
    /// </summary>
    static readonly TimeSpan TakeoverDeadline = TimeSpan.FromSeconds(2);

    readonly List<ProbeSample> _replicas = [.. lost.Replicas];
    readonly ProbeSample _master = lost.UnreachableMaster!;

    ProbeSample Candidate => _replicas[0];

    TimeProvider Time => steps.Context.Time;

    public async Task<StepOutcome> ExecuteAsync()
    {
        if (await SendAsync(_replicas, DropLink, (_, _) => null) is { } failure)
        {
            return StepOutcome.Skipped(failure);
        }

        if (!await AwaitFenceAsync())
        {
            return StepOutcome.Skipped($"{_master} answers again, or a replica was elected");
        }

        NodeId master = default;
        var obstacle = await SendAsync([Candidate], ServerCommands.Ping, (nodes, answers) =>
        {
            master = nodes.Myself!.MasterId!.Value;
            return FindContact(nodes, answers) ?? FindRisk(nodes, master);
        });
        return obstacle is null
            ? await PromoteAsync(master)
            : StepOutcome.Skipped($"{_master} is not replaced yet: {obstacle}") with { Event = "FastFailoverSkipped" };
    }

    /// <summary>
    /// Waits until the unreachable master must be rejecting writes for lack of replica acknowledgements. Returns false
    /// as soon as it or a new master answers.
    /// </summary>
    async Task<bool> AwaitFenceAsync()
    {
        var closing = Delays.WaitAsync(_master.FenceClosesWithin, Time, cancellationToken);
        while (await Task.WhenAny(closing, Task.Delay(FenceWatch.Tick, Time)) != closing)
        {
            if (now().Shard.Servers.Any(server => server.Answers
                && (server.Server == _master.Server || server.Info.IsMaster)))
            {
                return false;
            }
        }

        await closing;
        return true;
    }

    async Task<StepOutcome> PromoteAsync(NodeId master)
    {
        var began = Time.GetTimestamp();
        var recorded = await RecordAsync(master);
        if (recorded.Result != StepResult.Done)
        {
            // Retry recording the failover once: after a node loss, other writers update the StatefulSet too.
            recorded = await RecordAsync(master);
        }

        var takeOver = ClusterCommands.Failover(FailoverMode.Takeover);
        var obstacle = recorded.Result != StepResult.Done
            ? recorded.Message
            : await SendAsync(_replicas.Skip(1), ServerCommands.Ping, FindContact)
                ?? await SendAsync([Candidate], takeOver, (nodes, answers) => FindContact(nodes, answers)
                    ?? (Time.GetElapsedTime(began) > TakeoverDeadline ? "the API server answered too late" : null));
        return obstacle is null
            ? StepOutcome.Done("Promoted", DescribePromotion())
            : StepOutcome.Skipped(obstacle);
    }

    string DescribePromotion()
    {
        var promoted = $"{Candidate} replaced {_master}, which is fenced on an unreachable node";
        var longer = Math.Round((_master.FenceClosesWithin - Fence.StopsWritesWithin).TotalSeconds);
        return longer > 0 ? $"{promoted}; this took {longer} s longer, as that master may be saturated" : promoted;
    }

    async Task<StepOutcome> RecordAsync(NodeId master)
    {
        var live = await steps.ReadSetAsync();
        var history = FailoverHistory.Of(live);
        var at = Time.GetUtcNow();
        if (live is null || FenceAnnotation.Of(live)?.Proof != lost.Annotation!.Proof)
        {
            return StepOutcome.Skipped($"the fence of {_master} may have been lifted");
        }

        var failover = new FailoverEntry(Candidate.Id, master, at);
        return (at - history.Last?.At)?.Duration() < HandoverLimits.Timeout
            ? StepOutcome.Skipped("another failover was asked for a moment ago")
            : await steps.WriteAsync(live, lost.Annotation with { Master = Candidate.Id }, history.With(failover));
    }

    /// <summary>
    /// Returns why a failover without votes must be called off, as when a replica may have reconnected to the old
    /// master; otherwise null. ROLE is checked because a master counts a replica that is still in its handshake.
    /// </summary>
    string? FindContact(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers)
    {
        var downFor = ServerProbe.Info.Read(answers[0]).MasterLinkDownFor;
        var isUnlinked = downFor?.TotalSeconds >= Math.Floor(_master.FenceClosesWithin.TotalSeconds)
            && answers[1] is { IsError: false, Items: [_, _, _, var state, ..] }
            && state.AsText() is "connect" or "connecting";
        return !isUnlinked ? "a replica has reached its node again"
            : now().Shard.UnreachableMaster is null ? "its node answers again, or a replica does not"
            : nodes.Find(Candidate.Id) is not { IsLinkUp: true } ? $"another replica has no bus link to {Candidate}"
            : null;
    }

    string? FindRisk(ClusterNodesTable nodes, NodeId master)
    {
        var (_, others, cluster) = now();
        var slots = nodes.Find(master)?.Slots ?? SlotSet.Empty;
        return slots.IsEmpty ? "it owns no slot"
            : cluster.Masters.Any(other => other.Id != master && other.Slots.Overlaps(slots))
                ? $"{Candidate} does not know yet that slots have moved"
            : others.FindObstacleToTakeover(nodes, cluster.Observation.Cluster.Spec.Recovery.QuorumLoss);
    }

    /// <summary>
    /// Sends a command to each replica in turn, and stops at the first that fails the check or the command.
    /// </summary>
    /// <returns>Why a replica did not run the command; null if all did.</returns>
    async Task<string?> SendAsync(
        IEnumerable<ProbeSample> replicas,
        RedisCommand command,
        Func<ClusterNodesTable, IReadOnlyList<RespValue>, string?> check)
    {
        foreach (var replica in replicas)
        {
            var answer = await steps.Context.ExecuteAsync(
                replica.Server,
                [ServerProbe.Info, ServerProbe.Role],
                (nodes, answers) => FindChange(replica, nodes, answers[0]) ?? check(nodes, answers),
                [command],
                cancellationToken);
            if (answer.Replies is not [{ IsError: false }])
            {
                return answer.Replies is [var error] ? $"{replica} answers {error.ErrorText}" : answer.Reason;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns an objection if the replica has changed since the master was lost; otherwise null. The nofailover flag
    /// counts, as a terminating replica's preStop hook sets it before it lets the master write without replicas.
    /// </summary>
    static string? FindChange(ProbeSample replica, ClusterNodesTable nodes, RespValue answer)
    {
        var info = ServerProbe.Info.Read(answer);
        return nodes.Myself is not { MasterId: not null } myself ? $"{replica} is a master by now"
            : myself.Flags.HasFlag(ClusterNodeFlags.NoFailover) ? $"{replica} is kept out of elections"
            : info.RunId != replica.Info.RunId ? $"{replica} has restarted"
            : info.ReplicaOffset != replica.Info.ReplicaOffset ? $"{replica} replicates from a master again"
            : null;
    }
}
