using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Provisioning;

/// <summary>
/// Force-deletes an unresponsive replica when all pods of a shard without volumes are terminating, so that a new one
/// can start. Otherwise the hung or lost replica holds its pod name for the whole grace period. The master can wait no
/// longer than that for a new replica, and would exit with the only copy of the keys.
/// </summary>
public static class ForceDeleteHungReplicas
{
    /// <summary>
    /// The time after which a replica counts as unresponsive. A healthy one acknowledges its offset every second, and
    /// exits within seconds once its pod is deleted.
    /// </summary>
    static readonly TimeSpan UnresponsiveAfter = TimeSpan.FromSeconds(10);

    public static RuleResult Plan(ClusterView view) => !view.MastersAgree
        ? RuleResult.Nothing
        : RuleResult.Of(
        [
            .. from pod in view.Observation.Pods
               where pod is { IsTerminating: true, Server: null } && pod.Shard < view.Spec.Shards
               let master = view.MasterOf(pod.Shard)
               where master is not null && HasLastCopy(view, master) && IsUnresponsive(view, pod, master)
               let shard = RolloutState.Of(view).Find(pod.Shard)
               where shard is not null
               let request = new ReplacementRequest(shard, pod, ReplacementClass.Lost, "it is stuck terminating")
               from step in ReplacementGate.Decide(view, request).Steps.OfType<ReplacePod>()
               select new ForceDeleteReplica(step, master.Pod.Name),
        ]);

    static bool HasLastCopy(ClusterView view, Member master) =>
        master is { Server.HoldsKeys: true, Server.Slots.IsEmpty: false }
        && !view.HasVolume(master.Pod)
        && view.Observation.Pods.Where(pod => pod.Shard == master.Shard).All(pod => pod.IsTerminating);

    /// <summary>Whether the master gets no acks from the replica either. The operator alone may be cut off.</summary>
    static bool IsUnresponsive(ClusterView view, PodObservation pod, Member master)
    {
        var metadata = pod.Pod.Metadata;
        var deletedAt = metadata.DeletionTimestamp - TimeSpan.FromSeconds(metadata.DeletionGracePeriodSeconds ?? 0);
        return metadata.DeletionGracePeriodSeconds > 0
            && view.Observation.At - deletedAt > UnresponsiveAfter
            && master.Server.Info.Replicas.All(link =>
                link.Ip != pod.Address || link.LagSeconds > UnresponsiveAfter.TotalSeconds);
    }
}

/// <summary>Force-deletes a terminating replica's pod, so that its StatefulSet creates the next one.</summary>
/// <param name="Master">The name of the master's pod, which waits for the new replica.</param>
public sealed record ForceDeleteReplica(ReplacePod Allowed, string Master) : IObjectStep, IRepair
{
    ObjectReference Pod => new(Allowed.Namespace, Allowed.Name, Allowed.Uid);

    public StepLabel Label => new("release-pod", Pod.Name);

    public string Description => $"force-delete {Pod}, which is stuck terminating, so that it can be replaced";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var options = new DeleteOptions { PreconditionUid = Pod.Uid, GracePeriodSeconds = 0 };
        await api.DeleteAsync<V1Pod>(Pod.Namespace, Pod.Name, options, cancellationToken);
        return StepOutcome.Done(
            "Deleted",
            $"force-deleted pod {Pod}, whose server is unresponsive: {Master} has the last copy of the shard's keys, "
            + "and needs a new replica before its grace period ends");
    }
}
