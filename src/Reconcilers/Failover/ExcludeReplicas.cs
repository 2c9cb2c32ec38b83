using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Sets cluster-replica-no-failover on replicas that may lack writes, and clears it when the reason is gone.
/// </summary>
/// <remarks>
/// A replica on an older Redis version than its master, as during an upgrade, skips unknown commands but still reports
/// that it is in sync. Also, Redis prefers the replica with the most data only in the first election: after a failed
/// one, each replica retries on its own timer.
/// </remarks>
public static class ExcludeReplicas
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from member in view.Members
           where !member.Pod.IsTerminating
           let step = Plan(view, member)
           where step is not null
           select step,
    ]);

    /// <summary>
    /// Whether the replica's Redis version is too old to replicate its master. If the master is unresponsive, the
    /// replica's member annotation or the master's image decides.
    /// </summary>
    public static bool IsOlderThanItsMaster(ClusterView view, Member member)
    {
        if (member.Server.Myself.MasterId is not { } id)
        {
            return false;
        }

        return view.Find(id) is { } master
            && member.Version is { } own
            && master.Version is { } written
                ? !own.CanReplicate(written)
                : view.MemberAnnotations.Any(entry => entry.Id == member.Id && entry.IsOlder)
                    || HasOlderImage(view, member, id);
    }

    /// <summary>Compares versions by image: an upgraded master may fail before a reconcile has recorded it.</summary>
    static bool HasOlderImage(ClusterView view, Member replica, NodeId master)
    {
        var trace = ServerTrace.Of(view, master);
        var pod = view.Observation.Pods.FirstOrDefault(pod =>
            pod.Name == trace?.Pod && !pod.NeverStarted && (trace.RanIn(pod) || pod.Uid == trace.PossiblePodUid));
        if (pod?.Image is not { } image || image == replica.Pod.Image)
        {
            return false;
        }

        var twin = view.Members.FirstOrDefault(member => member.Pod.Image == image);
        return (twin is null ? ServerVersion.FromImage(image) : ServerVersion.Of(twin.Server.Info)) is { } written
            && ServerVersion.Of(replica.Server.Info)?.CanReplicate(written) == false;
    }

    static IStep? Plan(ClusterView view, Member member)
    {
        var isExcluded = member.Server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover);
        var reason = IsOlderThanItsMaster(view, member) ? "it is older than its master"
            : FindBetterCandidate(view, member) is { } better ? $"it has less data than {better}"
            : MayDeposeSuccessor(view, member, isExcluded) ? "its replica may have been elected during a partition"
            : null;
        if (reason is not null)
        {
            return isExcluded ? null : new ForbidElection(member.Reference, reason, member.Server.IsMaster);
        }

        // The preStop hook sets the flag too, and a node that shuts down runs the hook without deleting the pod.
        return isExcluded && !MayBeOlderUnrecorded(view, member) && !view.IsShuttingDown(member.Pod)
            ? new AllowElection(view.Observation.Key.Namespace, member.Reference)
            : null;
    }

    /// <summary>
    /// Whether the replica's unresponsive master may have been upgraded to a newer version unnoticed. The StatefulSet's
    /// member annotations would show that, but a reconcile writes them last, and that write can be lost.
    /// </summary>
    static bool MayBeOlderUnrecorded(ClusterView view, Member member)
    {
        var pods = view.Observation.Pods;
        return member.Server.Myself.MasterId is { } id
            && view.Find(id) is null
            && pods.Select(pod => pod.Image).Append(view.Spec.Image).Any(image => image != member.Pod.Image)
            && !view.MemberAnnotations.Any(entry =>
                entry.Id == id && entry.IsMaster && pods.Any(pod => pod.Uid == entry.PodUid));
    }

    /// <summary>
    /// Whether a fenced master could win an election against its own successor. After fast failovers, both sides of a
    /// partition can have a majority and mark each other's servers as failed. When the partition heals, the fenced
    /// master becomes its successor's replica, and would immediately be elected in its place.
    /// </summary>
    static bool MayDeposeSuccessor(ClusterView view, Member member, bool isExcluded) =>
        view.Spec.FencesMasters
        && member.Server.NodeTable.Nodes.Any(node => node.HasFailed && (view.Find(node.Id) is { } back
            ? isExcluded && back.Shard == member.Shard
            : node.MasterId == member.Id && member.Server.Info.GoodReplicas == 0));

    /// <summary>
    /// Returns another replica of the lost master that has more data, will request votes again and can win; or null.
    /// </summary>
    static Member? FindBetterCandidate(ClusterView view, Member member) =>
        member.Server.Myself.MasterId is { } master && view.Find(master) is null
            ? view.Members.FirstOrDefault(sibling => sibling.Server.Myself.MasterId == master
                && !sibling.Pod.IsTerminating
                && ReplicaFitness.HasLessData(member, sibling)
                && Elections.WillRequestVotes(view, sibling, master)
                && Elections.CountVotes(view, sibling, master) * 2 > sibling.Server.Cluster.Size)
            : null;
}

/// <summary>
/// Sets cluster-replica-no-failover, so that a replica starts no election until it restarts or
/// <see cref="AllowElection"/> runs. CLUSTER FAILOVER can still promote it.
/// </summary>
public sealed record ForbidElection(ServerReference Replica, string Reason, bool IsStillMaster = false) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [Replica];

    public StepLabel Label => new("forbid-election", Replica.Pod);

    public string Description => $"exclude {Replica} from elections, as {Reason}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var answer = await context.ExecuteAsync(
            Replica,
            nodes => nodes.Myself?.MasterId is null && !IsStillMaster ? $"{Replica} is a master by now" : null,
            [ServerCommands.ConfigSet("cluster-replica-no-failover", "yes")],
            cancellationToken);
        return StepOutcome.Of(
            answer,
            $"{Replica} may still be elected, although {Reason}",
            StepOutcome.Done("ElectionForbidden", $"{Replica} may lack writes, so it is not elected while {Reason}"));
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Replica.Pod, server => server.IsExcluded = true);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure(Reason, $"keep {Replica} out of elections")];
}

/// <summary>
/// Clears cluster-replica-no-failover, so that a server can be elected again. The preStop hook sets the same flag, so
/// the step first reads the pod from the API server to check that it is not terminating.
/// </summary>
public sealed record AllowElection(string Namespace, ServerReference Server) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("allow-election", Server.Pod);

    public string Description => $"let {Server} be elected again";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var metadata = new V1ObjectMeta { Name = Server.Pod, NamespaceProperty = Namespace };
        var pod = await LiveObjects.FindAsync<V1Pod>(context.Kubernetes, metadata, cancellationToken);
        if (pod is null || pod.Metadata.Uid != Server.PodUid || pod.Metadata.DeletionTimestamp is not null)
        {
            return StepOutcome.Skipped($"{Server} is being deleted");
        }

        var answer = await context.ExecuteAsync(
            Server, _ => null, [ServerCommands.ConfigSet("cluster-replica-no-failover", "no")], cancellationToken);
        return StepOutcome.Of(
            answer,
            $"{Server} still cannot be elected when its master is gone",
            StepOutcome.Done("ElectionAllowed", $"{Server} can be elected again"));
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Server.Pod, server => server.IsExcluded = false);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("the reason for its exclusion has ended")];
}
