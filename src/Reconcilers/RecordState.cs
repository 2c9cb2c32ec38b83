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
/// <item>the hash of each pod template as admitted, and the current equivalents of release 1's template stamps.</item>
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
            var notes = new List<NoteChange>();
            if (view.IsFormed && !ShardNotes.Formed.Read(set))
            {
                notes.Add(ShardNotes.Formed.To(true));
            }

            if (ClusterMetadata.ShardOf(set.Metadata) is { } shard)
            {
                var before = view.NotesOn(set);
                NoteMembers(view, before, shard, notes);
                NoteFailover(view, set, before, shard, notes);
                NoteTemplate(view, set, shard, notes);
                if (notes.Count > 0 && !ShardNotes.Placed.Read(set) && HasNewPod(view, before, shard))
                {
                    notes.Add(ShardNotes.Placed.To(true));
                }
            }

            if (notes.Count > 0)
            {
                var purpose = $"record on StatefulSet {set.Metadata.Name} where its servers run";
                steps.Add(new ChangeStatefulSet(ObjectReference.Of(set), notes, purpose) { Stage = Stages.Last });
            }
        }

        return RuleResult.Of(steps);
    }

    static bool HasNewPod(ClusterView view, IReadOnlyList<MemberNote> before, int shard) =>
        view.MembersOf(shard).Any(member => before.All(note => note.PodUid != member.Pod.Uid));

    static void NoteMembers(
        ClusterView view, IReadOnlyList<MemberNote> before, int shard, List<NoteChange> notes)
    {
        // While the cluster forms, record only masters with slots: if one exits before it is formed, slots are lost.
        var isForming = !view.IsFormed && !view.Observation.WasFormed;
        var master = view.MasterOf(shard);
        var present = from member in view.MembersOf(shard)
                      where member.Pod.NodeName.Length > 0
                      where !isForming || member.Id == master?.Id
                      select NoteFor(view, member, master, before);
        var absent = from note in before
                     where view.Find(note.Id) is null && IsStillNeeded(view, note, master)
                     select note with
                     {
                         IsMaster = note.IsMaster && master is null,
                         HasEnded = note.HasEnded || IsEnding(view, note),
                     };
        List<MemberNote> after =
            [.. present.Concat(absent).OrderBy(note => note.Pod, StringComparer.Ordinal).ThenBy(note => note.Id)];
        if (after.Count > 0
            && !after.SequenceEqual(before)
            && MemberNote.Annotation.To(after) != MemberNote.Annotation.To(before))
        {
            notes.Add(MemberNote.Annotation.To(after));
        }
    }

    /// <summary>Builds a server's record. If no master responds, the last known role and sync state are kept.</summary>
    static MemberNote NoteFor(ClusterView view, Member member, Member? master, IReadOnlyList<MemberNote> before)
    {
        var known = before.Where(note => note.Id == member.Id);
        return new MemberNote(member.Pod.Name, member.Pod.Uid, member.Pod.NodeName, member.Id)
        {
            IsMaster = master is null ? known.Any(note => note.IsMaster) : member.Id == master.Id,
            IsInSync = master is null
                ? known.Any(note => note.IsInSync)
                : ServerHealth.IsInSyncWithItsShard(view, member),
            IsOlder = ExcludeReplicas.IsOlderThanItsMaster(view, member),
            Restarts = member.Pod.Restarts,
            LastElection = Elections.LastElection(view, member),
        };
    }

    /// <summary>Whether to keep an absent server's record: a peer still lists it, or its shard has no master.</summary>
    static bool IsStillNeeded(ClusterView view, MemberNote note, Member? master) =>
        master is null || view.Members.Any(member => member.Server.NodeTable.Find(note.Id) is not null);

    /// <summary>
    /// Whether the recorded server has exited in a pod that is being deleted. No process will restart in that pod, and
    /// the evidence of the exit disappears with the pod object a moment later.
    /// </summary>
    static bool IsEnding(ClusterView view, MemberNote note) =>
        view.Observation.EndedPods.Contains(note.PodUid)
        || view.Observation.Pods.Any(pod =>
            pod.Uid == note.PodUid
            && pod is { IsTerminating: true, HasEnded: true }
            && view.Observation.FindNode(pod.NodeName) is { IsReady: true });

    /// <summary>Records a failover that the operator did not request in the shard's failover history.</summary>
    static void NoteFailover(
        ClusterView view,
        V1StatefulSet set,
        IReadOnlyList<MemberNote> before,
        int shard,
        List<NoteChange> notes)
    {
        if (view.MasterOf(shard) is { } master
            && before.FirstOrDefault(note => note.IsMaster) is { } former
            && former.Id != master.Id
            && FailoverHistory.Of(set) is var history
            && !WasAskedFor(view, history, master, former))
        {
            var note = new FailoverNote(master.Id, former.Id, view.Observation.At)
            {
                CandidateClock = master.Server.Info.ClockMilliseconds,
            };
            notes.Add(FailoverHistory.Annotation.To(history.With(note).Notes));
        }
    }

    /// <summary>
    /// Whether the operator requested this change of master. It records each failover before requesting it, so a change
    /// that comes after the server's attempt would have timed out was caused by someone else.
    /// </summary>
    static bool WasAskedFor(ClusterView view, FailoverHistory history, Member master, MemberNote former) =>
        history.Last is { } last
        && last.Candidate == master.Id
        && last.Master == former.Id
        && view.Observation.At - last.At < 2 * HandoverLimits.Duration;

    static void NoteTemplate(ClusterView view, V1StatefulSet set, int shard, List<NoteChange> notes)
    {
        if (SeenTemplate.IsNew(set))
        {
            notes.Add(SeenTemplate.NoteFor(set));
        }

        var pods = view.Observation.PodsOf(shard).Select(pod => pod.Pod);
        var former = RollState.Of(view).Stamps.NoteFor(set, pods);
        if (former.Changes(set))
        {
            notes.Add(former);
        }
    }
}
