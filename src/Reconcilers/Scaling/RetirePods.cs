using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Scales a StatefulSet down, after rechecking on the servers that no data is lost with them. Roles can change without
/// any change in Kubernetes.
/// </summary>
/// <param name="Leaving">The servers to be removed that were responsive at planning time.</param>
/// <param name="MustBeEmpty">Whether the servers must hold no keys, because their entire shard is removed.</param>
public sealed record RetirePods(ChangeStatefulSet Change, IReadOnlyList<MemberReference> Leaving, bool MustBeEmpty)
    : IStep
{
    static readonly RedisCommand<RedisInfo> CountKeys = ServerCommands.Info("keyspace");

    public IReadOnlyList<ServerReference> Servers => [.. Leaving.Select(server => server.Server)];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("remove-pods", Change.Set.Name);

    public string Description => Change.Description;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.BlockedByFence(this);
        }

        var objections = await Task.WhenAll(Leaving.Select(server => RecheckAsync(server, context, cancellationToken)));
        return objections.FirstOrDefault(objection => objection is not null) is { } reason
            ? StepOutcome.Skipped(reason)
            : await Change.ExecuteAsync(context.Kubernetes, cancellationToken);
    }

    public void Project(ProjectedCluster cluster) => Change.Project(cluster);

    public IEnumerable<ForecastAction> Explain(ClusterView view) => Change.Explain(view);

    async Task<string?> RecheckAsync(MemberReference server, StepContext context, CancellationToken cancellationToken)
    {
        var (replies, reason) = await context.ExecuteAsync(
            server.Server, nodes => Precondition(nodes, server), [CountKeys], cancellationToken);
        if (replies is null)
        {
            return reason;
        }

        return MustBeEmpty && CountKeys.Read(replies[0]).KeysByDatabase.Values.Any(keys => keys > 0)
            ? $"{server} holds keys by now"
            : null;
    }

    static string? Precondition(ClusterNodesTable nodes, MemberReference server) => nodes.Myself switch
    {
        null => $"{server} does not list itself",
        { Slots.IsEmpty: false } => $"{server} owns slots by now",
        { IsMaster: true } and ({ Importing.Count: > 0 } or { Migrating.Count: > 0 }) =>
            $"{server} has open slots by now",
        { IsMaster: true } when !server.IsMaster => $"{server} is a master by now",
        var myself => myself.Id == server.Id ? null : $"{server} is another server by now",
    };
}

/// <summary>Cleans up the PVCs of pods that were permanently removed.</summary>
static class RetiredClaims
{
    /// <summary>Returns the steps that delete a shard's PVCs from this ordinal on, if the spec asks for that.</summary>
    public static IReadOnlyList<IStep> Delete(ClusterView view, int shard, int firstOrdinal)
    {
        var (cluster, prefix) = (view.Observation.Key, ClusterNames.ClaimPrefix(view.Observation.Key.Name, shard));
        var kept = Enumerable.Range(0, firstOrdinal)
            .Select(ordinal => ClusterNames.Claim(cluster.Name, shard, ordinal))
            .ToList();
        return
        [
            .. from claim in view.Observation.Objects.Claims
               let name = claim.Metadata.Name!
               where ClusterMetadata.ShardOf(claim.Metadata) == shard
                   && name.StartsWith(prefix, StringComparison.Ordinal)
                   && !kept.Contains(name)
                   && claim.Metadata.DeletionTimestamp is null
                   && ClaimDeletion.Decide(view, claim, pod: null, DeletionCause.Scaling) == DeletionVerdict.Allowed
               orderby name
               select new DeleteObject<V1PersistentVolumeClaim>(cluster.Namespace, name, claim.Metadata.Uid!),
        ];
    }
}
