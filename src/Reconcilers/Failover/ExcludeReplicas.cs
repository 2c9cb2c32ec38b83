using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Keeps servers from electing a replica that lacks writes, for as long as the reason lasts.
/// </summary>
/// <remarks>
/// A replica that is older than its master, as during an upgrade, skips the commands that it does not know, and reports
/// that it is in sync all the same. And Redis prefers the replica with the most data only in the first election: after
/// one that failed, each replica asks again by its own clock.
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

    /// <summary>While the master does not answer, the replica's note or the master's image tells.</summary>
    public static bool IsOlderThanItsMaster(ClusterView view, Member member)
    {
        if (member.Server.Myself.MasterId is not { } id)
        {
            return false;
        }

        return view.Find(id) is { } master
            && member.Version is { } own
            && master.Version is { } written
                ? !own.CanFollow(written)
                : view.Notes.Any(note => note.Id == member.Id && note.IsOlder) || HasOlderImage(view, member, id);
    }

    /// <summary>A newer master may fall silent before any pass has noted it.</summary>
    static bool HasOlderImage(ClusterView view, Member replica, NodeId master)
    {
        var trace = NodeTrace.Of(view, master);
        var pod = view.Observation.Pods.FirstOrDefault(pod =>
            pod.Name == trace?.Pod && !pod.NeverStarted && (trace.IsIn(pod) || pod.Uid == trace.PossiblePodUid));
        if (pod?.Image is not { } image || image == replica.Pod.Image)
        {
            return false;
        }

        var twin = view.Members.FirstOrDefault(member => member.Pod.Image == image);
        return (twin is null ? ServerVersion.Expect(image) : ServerVersion.Of(twin.Server.Info)) is { } written
            && ServerVersion.Of(replica.Server.Info)?.CanFollow(written) == false;
    }

    static IStep? Plan(ClusterView view, Member member)
    {
        var isExcluded = member.Server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover);
        var reason = IsOlderThanItsMaster(view, member) ? "it is older than its master"
            : FindBetterCandidate(view, member) is { } better ? $"it has less data than {better}"
            : MayDeposeSuccessor(view, member, isExcluded) ? "its replica may have been elected behind a cut"
            : null;
        if (reason is not null)
        {
            return isExcluded ? null : new ForbidElection(member.Reference, reason, member.Server.IsMaster);
        }

        // A host that shuts down runs the hooks of its pods without deleting them.
        return isExcluded && !MayBeOlderUnnoted(view, member) && !view.IsShuttingDown(member.Pod)
            ? new AllowElection(view.Observation.Key.Namespace, member.Reference)
            : null;
    }

    /// <summary>
    /// Whether a newer master may have come and fallen silent since the notes were written. The pass that excludes a
    /// replica writes them last, and that write can be lost.
    /// </summary>
    static bool MayBeOlderUnnoted(ClusterView view, Member member)
    {
        var pods = view.Observation.Pods;
        return member.Server.Myself.MasterId is { } id
            && view.Find(id) is null
            && pods.Select(pod => pod.Image).Append(view.Spec.Image).Any(image => image != member.Pod.Image)
            && !view.Notes.Any(note => note.Id == id && note.IsMaster && pods.Any(pod => pod.Uid == note.PodUid));
    }

    /// <summary>
    /// After fast failovers both sides of a cut can have a majority, and take each other's servers for failed. When the
    /// cut heals, a master that stayed fenced follows its successor, and would at once be elected in its place.
    /// </summary>
    static bool MayDeposeSuccessor(ClusterView view, Member member, bool isExcluded) =>
        view.Spec.FencesMasters
        && member.Server.Nodes.Nodes.Any(node => node.HasFailed && (view.Find(node.Id) is { } back
            ? isExcluded && back.Shard == member.Shard
            : node.MasterId == member.Id && member.Server.Info.GoodReplicas == 0));

    /// <summary>A sibling with more of a lost master's data, which will ask for votes again and can get them.</summary>
    static Member? FindBetterCandidate(ClusterView view, Member member) =>
        member.Server.Myself.MasterId is { } master && view.Find(master) is null
            ? view.Members.FirstOrDefault(sibling => sibling.Server.Myself.MasterId == master
                && !sibling.Pod.IsTerminating
                && ReplicaFitness.HasLess(member, sibling)
                && Elections.StandsUnasked(view, sibling, master)
                && Elections.CountVotes(view, sibling, master) * 2 > sibling.Server.Cluster.Size)
            : null;
}

/// <summary>
/// Keeps a replica from standing in elections until it restarts or <see cref="AllowElection"/>. It can still be told to
/// replace its master.
/// </summary>
public sealed record ForbidElection(ServerReference Replica, string Reason, bool IsStillMaster = false) : IStep
{
    public IReadOnlyList<ServerReference> Servers => [Replica];

    public StepLabel Label => new("forbid-election", Replica.Pod);

    public string Description => $"have {Replica} not be elected, as {Reason}";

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

    public void Project(ProjectedCluster cluster) => cluster.Change(Replica.Pod, node => node.IsExcluded = true);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.Configures(Reason, $"keep {Replica} out of elections")];
}

/// <summary>
/// Lets a server stand in elections again. The hook of a pod that ends excludes its server as well, so the pod is read
/// afresh first.
/// </summary>
/// <param name="Namespace">The namespace of its pod.</param>
/// <param name="Server">The server.</param>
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

    public void Project(ProjectedCluster cluster) => cluster.Change(Server.Pod, node => node.IsExcluded = false);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.Configures("the reason for its exclusion has ended")];
}
