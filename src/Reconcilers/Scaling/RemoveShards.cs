using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Removes surplus shards after <see cref="RebalanceSlots"/> has emptied them. First all nodes have to agree that the
/// shard owns no slots, and it must hold no keys. It redirects clients for a moment longer. Then one write records its
/// node ids and ends its pods. Its objects are deleted when all other nodes have forgotten these ids.
/// </summary>
public static class RemoveShards
{
    static readonly TimeSpan Slow = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long an emptied shard keeps answering MOVED. A command that arrives while the process ends gets no answer,
    /// and its client cannot know that it was not executed. After this time clients have learnt where the slots went.
    /// Lettuce asks for that at most every 5 s.
    /// </summary>
    static readonly TimeSpan RedirectTime = TimeSpan.FromSeconds(7);

    public static RuleResult Plan(ClusterView view)
    {
        var removals =
            from shard in view.SurplusShards.Reverse()
            let set = view.StatefulSet(shard)
            where set is { Metadata.DeletionTimestamp: null }
            select set.Spec?.Replicas > 0 ? EndPods(view, set, shard) : DeleteObjects(view, set, shard);
        return view.IsFormed ? RuleResult.Join(removals) : RuleResult.Nothing;
    }

    static RuleResult EndPods(ClusterView view, V1StatefulSet set, int shard)
    {
        var members = view.MembersOf(shard).ToList();
        if (members.Exists(member => !member.Server.Slots.IsEmpty || IsReceiving(view, member)))
        {
            return RuleResult.Nothing;
        }

        if (FindRemains(view, shard, members) is { } remains)
        {
            return remains;
        }

        if (ShardNotes.Emptied.Read(set) is not { } emptied)
        {
            var message = $"record that shard {shard} is empty";
            return RuleResult.Of([Record(set, ShardNotes.Emptied.To(view.Observation.At), message)]);
        }

        var rest = emptied + RedirectTime - view.Observation.At;
        if (rest > TimeSpan.Zero)
        {
            var message = $"the emptied shard {shard} redirects clients for a moment longer";
            return RuleResult.Of(new Wait("ScalingIn", message, rest));
        }

        var ids = members.Select(member => member.Id).ToList();
        var purpose = $"end the pods of the emptied shard {shard}";
        var change = Record(set, ShardNotes.RetiredNodes.To(ids), purpose) with
        {
            Replicas = 0,
            ResourceVersion = set.Metadata.ResourceVersion,
            Event = "ShardEmptied",
        };
        return RuleResult.Of([new RetirePods(change, [.. members.Select(member => member.Node)], MustBeEmpty: true)]);
    }

    static bool IsReceiving(ClusterView view, Member member) =>
        SlotPlan.Of(view) is { } plan && plan.Jobs.Any(job => plan.Holders[job.To].Master?.Id == member.Id);

    /// <summary>What a shard without slots may still hold; null if it is certain to be empty.</summary>
    static RuleResult? FindRemains(ClusterView view, int shard, List<Member> members)
    {
        // A replica of Valkey keeps for ever the marks of moves that ended while it restarted.
        if (members.Find(member => member.Server is { IsMaster: true, MarkedSlots.IsEmpty: false }) is { } open)
        {
            return RuleResult.Of(new Wait("ScalingIn", $"{open} has open slots", view.GossipInterval));
        }

        var holders = members.FindAll(member => member.Server.HoldsKeys);
        if (holders.Find(member => member.Server.IsMaster) is { } master)
        {
            return RuleResult.Of([new Refusal(
                "UnexpectedKeys",
                $"shard {shard} is not removed: {master} holds keys although it owns no slot; "
                + "save the keys that you need and flush it, or set spec.shards higher")]);
        }

        // A replica deletes its last keys a moment after its master.
        if (holders.Count > 0)
        {
            return RuleResult.Of(
                new Wait("ScalingIn", $"{holders[0]} has not deleted all keys yet", view.GossipInterval));
        }

        if (view.Observation.Pods.FirstOrDefault(pod => pod.Shard == shard && MayRunUnseen(pod)) is { } silent)
        {
            var message = $"shard {shard} is not removed while {silent.Name} does not say that it is empty";
            return RuleResult.Of(new Wait("ScalingIn", $"{message}: {silent.WhyNoAnswer}", Slow));
        }

        return null;
    }

    /// <summary>
    /// Whether a server that does not answer may run in the pod. One that ended or never started owns nothing: others
    /// serve all slots, and all of them agree on that.
    /// </summary>
    static bool MayRunUnseen(PodObservation pod) =>
        pod is { Server: null, NeverStarted: false }
        && pod.Container is not { State: { Terminated: not null } or { Waiting: not null } };

    static ChangeStatefulSet Record(V1StatefulSet set, NoteChange note, string purpose) =>
        new(ObjectReference.Of(set), [note], purpose);

    static RuleResult DeleteObjects(ClusterView view, V1StatefulSet set, int shard)
    {
        if (view.Observation.Pods.FirstOrDefault(pod => pod.Shard == shard) is { } pod)
        {
            return RuleResult.Of(new Wait("ScalingIn", $"{pod.Name} of the emptied shard {shard} is ending", Slow));
        }

        var ids = ShardNotes.RetiredNodes.Read(set) ?? [];
        if (view.Members.FirstOrDefault(member => ids.Any(id => Knows(member, id))) is { } witness)
        {
            var message = $"{witness} has not forgotten the servers of shard {shard} yet";
            return RuleResult.Of(new Wait("ScalingIn", message, view.GossipInterval));
        }

        if (RetiredClaims.Delete(view, shard, firstOrdinal: 0) is { Count: > 0 } deletions)
        {
            return RuleResult.Of(deletions);
        }

        // The StatefulSet goes last, as its annotations record the rest.
        var (space, name) = (view.Observation.Key.Namespace, set.Metadata.Name!);
        return RuleResult.Of(
        [
            .. from budget in view.Observation.Objects.DisruptionBudgets
               where budget.Metadata.Name == name && view.IsOurs(budget)
               select new DeleteObject<V1PodDisruptionBudget>(space, name, budget.Metadata.Uid!),
            new DeleteObject<V1StatefulSet>(space, name, set.Metadata.Uid!) { IsLast = true },
        ]);
    }

    static bool Knows(Member member, NodeId id) => member.Server.Nodes.Find(id) is not null;
}
