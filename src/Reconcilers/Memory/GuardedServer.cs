using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>What the memory guard knows about one pod from the last reconcile.</summary>
/// <param name="Limit">The container's memory limit in bytes; null for none.</param>
/// <param name="Volume">The volume's capacity in bytes; null without a PVC.</param>
/// <param name="EndsForks">Whether the pod's scripts can kill a fork on request.</param>
sealed record GuardedServer(ServerReference Server, long? Limit, long? Volume, bool EndsForks)
{
    public static GuardedServer Of(ClusterView view, PodObservation pod) => new(
        pod.Reference!,
        ForkRoom.LimitOf(pod),
        (long?)VolumeClaims.CapacityOf(view.Observation.ClaimOf(pod.Name))?.Amount,
        ScriptState.Of(view).Stored.Any(set =>
            set.Scripts.KnowEndFork && set.Number == PodTemplates.ScriptSetOf(pod.Pod.Metadata)));
}
