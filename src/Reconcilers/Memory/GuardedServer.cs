using Slotwise.Reconcilers.Migration;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>What the memory guard knows about one pod from the last reconcile.</summary>
/// <param name="Limit">The container's memory limit in bytes; null for none.</param>
/// <param name="Volume">The volume's capacity in bytes; null without a PVC.</param>
/// <param name="KillsForks">Whether the pod's scripts can kill a fork on request.</param>
sealed record GuardedServer(ServerReference Server, long? Limit, long? Volume, bool KillsForks)
{
    public bool IsTerminating { get; init; }

    public static GuardedServer Of(ClusterView view, PodObservation pod) => new(
        pod.Reference!,
        ForkHeadroom.LimitOf(pod),
        (long?)VolumeClaims.CapacityOf(view.Observation.ClaimOf(pod.Name))?.Amount,
        !OldPods.CannotKillForks(view, pod))
    {
        IsTerminating = pod.IsTerminating,
    };
}
