using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Lets a restarted master start once the replica that it waits for is unrecoverable. Such a master blocks in gate.sh
/// while an unresponsive replica may have its keys, or newer ones. The other rules for lost slots do not apply, because
/// they need every pod to answer, and the blocked pod does not.
/// </summary>
public static class StartWithoutData
{
    public static RuleResult Plan(ClusterView view) =>
        RuleResult.Of([.. view.Observation.Pods.Select(pod => Plan(view, pod)).OfType<IStep>()]);

    static AnnotatePod? Plan(ClusterView view, PodObservation pod)
    {
        if (!pod.IsAtGate)
        {
            // If the start-empty annotation stayed, it would also discard the keys after the next crash.
            var used = new StepOutcome(StepResult.Done, $"{pod.Name} has used its permission to start");
            return PodAnnotations.StartEmpty.IsOn(pod.Pod) && pod.Server is not null
                ? SetStartEmpty(pod, id: null, "wait at its next start", used)
                : null;
        }

        // A pod that reports damaged data files stays blocked: only the user may discard their contents.
        if (StablePhrases.DamageOf(pod) is not null)
        {
            return null;
        }

        var step = StablePhrases.OfferOf(pod) is { } offer ? AllowVolume(view, pod, offer) : AllowEmptyStart(view, pod);
        return step?.Change.Changes(pod.Pod) == true ? step : null;
    }

    static AnnotatePod? AllowEmptyStart(ClusterView view, PodObservation pod) =>
        view.Spec.ServesLostSlots
        && view.MemberAnnotations.FirstOrDefault(entry => entry.IsMaster && entry.PodUid == pod.Uid) is { Id: var id }
        && IsLost(view, pod.Shard, id)
            ? SetStartEmpty(pod, id, "start without its keys", StepOutcome.Done(
                "KeysGivenUp", $"{pod.Name} lost its keys, and no replica has a copy: it starts empty"))
            : null;

    /// <summary>
    /// Returns a step that lets a restarted master, blocked in gate.sh, start from its volume. Null while a replica may
    /// have newer keys: on its volume if it was promoted, otherwise in its memory.
    /// </summary>
    static AnnotatePod? AllowVolume(ClusterView view, PodObservation pod, VolumeOffer offer)
    {
        if (offer.NodeId is not { } id
            || view.MasterOf(pod.Shard) is not null
            || view.Members.Any(member => member.Server.HoldsKeys && member.Server.Myself.MasterId == id))
        {
            return null;
        }

        var set = view.StatefulSet(pod.Shard);
        var mayBeReplaced = MemberAnnotation.ReadAll(set).Any(entry => entry.IsMaster && entry.Id != id)
            || FailoverHistory.Of(set).Last?.Master == id;
        var haveSiblingsExited = SurvivingCopies.FindAmongSiblings(view, pod.Shard, id) is null;
        var mayStart = mayBeReplaced
            ? haveSiblingsExited && view.Spec.ServesLostSlots
            : haveSiblingsExited || offer.SuspectsTakeover;
        return mayStart
            ? SetStartEmpty(pod, id, "start from its volume", StepOutcome.Done(
                "ReplicaGivenUp", $"{pod.Name} starts from its volume, as its replica does not come back"))
            : null;
    }

    static AnnotatePod SetStartEmpty(PodObservation pod, NodeId? id, string what, StepOutcome done) => new(
        ObjectReference.Of(pod.Pod),
        PodAnnotations.StartEmpty.To(id),
        $"let {pod.Name} {what}",
        done with { IsWarning = id is not null });

    /// <summary>
    /// Whether every copy of the master's keys is gone, and no other server serves its slots. A responsive replica is
    /// promoted instead, and if another master serves the slots, the gate opens on its own. If no server lists the
    /// master, as in a single-shard cluster, only the member annotations identify its replicas.
    /// </summary>
    static bool IsLost(ClusterView view, int shard, NodeId id)
    {
        var hasResponsiveCopy = view.Members.Any(member => member.Id == id || member.Server.Myself.MasterId == id);
        if (hasResponsiveCopy || SurvivingCopies.FindPossibleCopy(view, id) is not null)
        {
            return false;
        }

        var isListed = view.Members.Any(member => member.Server.NodeTable.Find(id) is not null);
        var mayHaveUnlistedReplica = !isListed && SurvivingCopies.FindAmongSiblings(view, shard, id) is not null;
        return !mayHaveUnlistedReplica && !IsReplaced(view, id);
    }

    /// <summary>
    /// Whether some server lists this master, and other masters serve all the slots attributed to it.
    /// </summary>
    static bool IsReplaced(ClusterView view, NodeId id)
    {
        var entries = view.Members.Select(member => member.Server.NodeTable.Find(id)).OfType<ClusterNode>().ToList();
        return entries.Count > 0 && entries.TrueForAll(entry => entry.Slots.IsSubsetOf(view.Owners.Claimed));
    }
}
