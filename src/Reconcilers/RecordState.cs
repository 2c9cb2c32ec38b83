using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers;

/// <summary>
/// Notes on the StatefulSets what later passes need and cannot see any more:
/// <list type="bullet">
/// <item>that the cluster was whole once, so that a slot without an owner is a loss and not a beginning;</item>
/// <item>where each node runs: when its pod is gone, only the state of its host tells whether its process ended;</item>
/// <item>failovers that others brought about, and elections in which nodes stood, as servers remember them;</item>
/// <item>what became of each pod template, and what the stamps of the first release mean.</item>
/// </list>
/// </summary>
public static class RecordState
{
    public static RuleResult Plan(ClusterView view)
    {
        var steps = new List<IStep>();

        // A StatefulSet that was recreated first gets its former notes back.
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
        // While the cluster forms, only masters with slots are noted: if they end before it is whole, slots are lost.
        var isForming = !view.IsFormed && !view.Observation.WasFormed;
        var master = view.MasterOf(shard);
        var present = from member in view.MembersOf(shard)
                      where member.Pod.Host.Length > 0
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

    /// <summary>
    /// While the master does not answer, the notes keep who was master and who was in sync when it last did.
    /// </summary>
    static MemberNote NoteFor(ClusterView view, Member member, Member? master, IReadOnlyList<MemberNote> before)
    {
        var known = before.Where(note => note.Id == member.Id);
        return new MemberNote(member.Pod.Name, member.Pod.Uid, member.Pod.Host, member.Id)
        {
            IsMaster = master is null ? known.Any(note => note.IsMaster) : member.Id == master.Id,
            IsInSync = master is null
                ? known.Any(note => note.IsInSync)
                : NodeHealth.IsInSyncWithItsShard(view, member),
            IsOlder = ExcludeReplicas.IsOlderThanItsMaster(view, member),
            Restarts = member.Pod.Restarts,
            LastElection = Elections.LastElection(view, member),
        };
    }

    /// <summary>
    /// Whether any server still knows the node, or its shard has no master that could have replaced it.
    /// </summary>
    static bool IsStillNeeded(ClusterView view, MemberNote note, Member? master) =>
        master is null || view.Members.Any(member => member.Server.Nodes.Find(note.Id) is not null);

    /// <summary>
    /// Whether the process ended in a pod that is being deleted. No other follows it there, and when the pod is gone a
    /// moment later nothing tells of its end any more.
    /// </summary>
    static bool IsEnding(ClusterView view, MemberNote note) =>
        view.Observation.EndedPods.Contains(note.PodUid)
        || view.Observation.Pods.Any(pod =>
            pod.Uid == note.PodUid
            && pod is { IsTerminating: true, HasEnded: true }
            && view.Observation.Host(pod.Host) is { IsReady: true });

    /// <summary>Notes a failover that the operator did not ask for.</summary>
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
    /// The operator notes a failover before it asks for it. If the master changes later than a server tries, others
    /// brought it about.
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
