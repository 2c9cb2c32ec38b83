using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers;

/// <summary>
/// Records in StatefulSet annotations what later reconciles need and can no longer observe:
/// <list type="bullet">
/// <item>that the cluster was once formed, so that a slot without an owner is lost rather than new;</item>
/// <item>each server's node: once its pod is gone, only the node's state shows whether its process has exited;</item>
/// <item>failovers that others caused, and elections in which servers ran, because servers remember them;</item>
/// <item>the hash of each pod template as admitted.</item>
/// </list>
/// </summary>
public static class RecordState
{
    public static RuleResult Plan(ClusterView view)
    {
        var steps = new List<IStep>();

        // Skip StatefulSets that are being recreated: their saved annotations must be restored first.
        var recreated = SavedStatefulSet.All(view.Observation).Select(saved => saved.Set.Metadata.Name);
        var sets = view.Observation.Objects.StatefulSets.Where(view.IsOurs);
        foreach (var set in sets.ExceptBy(recreated, set => set.Metadata.Name))
        {
            var changes = new List<AnnotationChange>();
            if (view.IsFormed && !ShardAnnotations.Formed.Read(set))
            {
                changes.Add(ShardAnnotations.Formed.To(true));
            }

            if (ClusterMetadata.ShardOf(set.Metadata) is { } shard)
            {
                var before = view.AnnotationsOn(set);
                RecordMembers(view, before, shard, changes);
                RecordFailover(view, set, before, shard, changes);
                if (TemplateDrift.IsUnrecorded(set))
                {
                    changes.Add(TemplateDrift.AnnotationFor(set));
                }
            }

            if (changes.Count > 0)
            {
                var purpose = $"record on StatefulSet {set.Metadata.Name} where its servers run";
                steps.Add(new ChangeStatefulSet(ObjectReference.Of(set), changes, purpose) { Stage = Stages.Last });
            }
        }

        return RuleResult.Of(steps);
    }

    static void RecordMembers(
        ClusterView view, IReadOnlyList<MemberAnnotation> before, int shard, List<AnnotationChange> changes)
    {
        // While the cluster forms, record only masters with slots. If one of them exits, its slots must count as lost,
        // even though the cluster was never formed.
        var isForming = !view.IsFormed && !view.Observation.WasFormed;
        var master = view.MasterOf(shard);
        var present = from member in view.MembersOf(shard)
                      where member.Pod.NodeName.Length > 0
                      where !isForming || member.Id == master?.Id
                      select BuildEntry(view, member, master, before);
        var absent = from entry in before
                     where view.Find(entry.Id) is null && IsStillNeeded(view, entry, master)
                     select entry with
                     {
                         IsMaster = entry.IsMaster && master is null,
                         HasExited = entry.HasExited || HasExited(view, entry),
                     };
        List<MemberAnnotation> after =
            [.. present.Concat(absent).OrderBy(entry => entry.Pod, StringComparer.Ordinal).ThenBy(entry => entry.Id)];
        if (after.Count > 0
            && !after.SequenceEqual(before)
            && MemberAnnotation.Annotation.To(after) != MemberAnnotation.Annotation.To(before))
        {
            changes.Add(MemberAnnotation.Annotation.To(after));
        }
    }

    /// <summary>
    /// Builds the annotation entry with a server's pod, node, role and sync state. If its shard has no responding
    /// master, the last recorded role and sync state are kept.
    /// </summary>
    static MemberAnnotation BuildEntry(
        ClusterView view, Member member, Member? master, IReadOnlyList<MemberAnnotation> before)
    {
        var known = before.Where(entry => entry.Id == member.Id);
        return new MemberAnnotation(member.Pod.Name, member.Pod.Uid, member.Pod.NodeName, member.Id)
        {
            IsMaster = master is null ? known.Any(entry => entry.IsMaster) : member.Id == master.Id,
            IsInSync = master is null
                ? known.Any(entry => entry.IsInSync)
                : ServerHealth.IsInSyncWithItsShard(view, member),
            IsOlder = ExcludeReplicas.IsOlderThanItsMaster(view, member),
            Restarts = member.Pod.Restarts,
            LastElection = Elections.LastElection(view, member),
        };
    }

    /// <summary>
    /// Whether to keep the StatefulSet annotation's entry for a server that does not respond: a peer still lists it in
    /// CLUSTER NODES, or its shard has no master.
    /// </summary>
    static bool IsStillNeeded(ClusterView view, MemberAnnotation entry, Member? master) =>
        master is null || view.Members.Any(member => member.Server.NodeTable.Find(entry.Id) is not null);

    /// <summary>
    /// Whether a server listed in the StatefulSet's annotation has exited in a pod that is being deleted. No process
    /// will restart in that pod, and the evidence of the exit disappears with the pod object a moment later.
    /// </summary>
    static bool HasExited(ClusterView view, MemberAnnotation entry) =>
        view.Observation.TerminatedPods.Contains(entry.PodUid)
        || view.Observation.Pods.Any(pod =>
            pod.Uid == entry.PodUid
            && pod is { IsTerminating: true, HasExited: true }
            && view.Observation.FindNode(pod.NodeName) is { IsReady: true });

    /// <summary>Records a failover that the operator did not request in the shard's failover history.</summary>
    static void RecordFailover(
        ClusterView view,
        V1StatefulSet set,
        IReadOnlyList<MemberAnnotation> before,
        int shard,
        List<AnnotationChange> changes)
    {
        if (view.MasterOf(shard) is { } master
            && before.FirstOrDefault(entry => entry.IsMaster) is { } former
            && former.Id != master.Id
            && FailoverHistory.Of(set) is var history
            && !WasRequested(view, history, master, former))
        {
            var entry = new FailoverEntry(master.Id, former.Id, view.Observation.At)
            {
                CandidateClock = master.Server.Info.ClockMilliseconds,
            };
            changes.Add(FailoverHistory.Annotation.To(history.With(entry).Entries));
        }
    }

    /// <summary>
    /// Whether the operator requested this change of master. It records each failover before requesting it, so a change
    /// that comes after the server's attempt would have timed out was caused by someone else.
    /// </summary>
    static bool WasRequested(ClusterView view, FailoverHistory history, Member master, MemberAnnotation former) =>
        history.Last is { } last
        && last.Candidate == master.Id
        && last.Master == former.Id
        && view.Observation.At - last.At < 2 * HandoverLimits.Timeout;
}
