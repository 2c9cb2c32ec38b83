using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Memory;

/// <summary>What the guard keeps of one pod from the last pass.</summary>
/// <param name="Server">Where its server answers.</param>
/// <param name="Limit">Its memory limit; null for none.</param>
/// <param name="Volume">The bytes of its volume; null without a claim.</param>
/// <param name="EndsForks">Whether its scripts end a fork on request.</param>
sealed record GuardedServer(ServerReference Server, long? Limit, long? Volume, bool EndsForks)
{
    public static GuardedServer Of(ClusterView view, PodObservation pod) => new(
        pod.Reference!,
        ForkRoom.LimitOf(pod),
        (long?)VolumeClaims.CapacityOf(view.Observation.ClaimOf(pod.Name))?.Amount,
        ScriptState.Of(view).Stored.Any(set =>
            set.Scripts.KnowEndFork && set.Number == PodTemplates.ScriptSetOf(pod.Pod.Metadata)));
}
