using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Removes surplus shards after <see cref="RebalanceSlots"/> has drained them. Once all servers agree that a shard owns
/// no slots, and it holds no keys, it redirects clients for a few more seconds. Then one write records its node IDs and
/// scales it to zero. Its objects are deleted when all other servers have forgotten these IDs.
/// </summary>
public static class RemoveShards
{
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a drained shard keeps answering MOVED, so that clients learn the new owners; Lettuce refreshes at most
    /// every 5 s. A command that arrives during shutdown gets no reply, so its client cannot know whether it ran.
    /// </summary>
    static readonly TimeSpan RedirectTime = TimeSpan.FromSeconds(7);

    public static RuleResult Plan(ClusterView view)
    {
        var removals =
            from shard in view.SurplusShards.Reverse()
            let set = view.StatefulSet(shard)
            where set is { Metadata.DeletionTimestamp: null }
            select set.Spec?.Replicas > 0 ? ScaleToZero(view, set, shard) : DeleteObjects(view, set, shard);
        return view.IsFormed ? RuleResult.Join(removals) : RuleResult.Nothing;
    }

    static RuleResult ScaleToZero(ClusterView view, V1StatefulSet set, int shard)
    {
        var members = view.MembersOf(shard).ToList();
        if (members.Exists(member => !member.Server.Slots.IsEmpty || IsReceiving(view, member)))
        {
            return RuleResult.Nothing;
        }

        if (CheckEmpty(view, shard, members) is { } blocker)
        {
            return blocker;
        }

        if (ShardAnnotations.EmptySince.Read(set) is not { } emptied)
        {
            var message = $"record that shard {shard} is empty";
            return RuleResult.Of([Record(set, ShardAnnotations.EmptySince.To(view.Observation.At), message)]);
        }

        var remaining = emptied + RedirectTime - view.Observation.At;
        if (remaining > TimeSpan.Zero)
        {
            var message = $"the emptied shard {shard} redirects clients for a moment longer";
            return RuleResult.Of(new Wait("ScalingIn", message, remaining));
        }

        var ids = members.Select(member => member.Id).ToList();
        var purpose = $"terminate the pods of the emptied shard {shard}";
        var change = Record(set, ShardAnnotations.RetiredNodeIds.To(ids), purpose) with
        {
            Replicas = 0,
            ResourceVersion = set.Metadata.ResourceVersion,
            Event = "ShardEmptied",
        };
        return RuleResult.Of(
            [new RetirePods(change, [.. members.Select(member => member.MemberRef)], MustBeEmpty: true)]);
    }

    static bool IsReceiving(ClusterView view, Member member) =>
        SlotPlan.Of(view) is { } plan && plan.Jobs.Any(job => plan.Holders[job.To].Master?.Id == member.Id);

    /// <summary>
    /// Returns a wait or refusal while a shard without slots may still hold keys; null if it is empty.
    /// </summary>
    static RuleResult? CheckEmpty(ClusterView view, int shard, List<Member> members)
    {
        // Check only masters: a Valkey replica lists a slot as open forever if its move completed during a restart.
        if (members.Find(member => member.Server is { IsMaster: true, OpenSlots.IsEmpty: false }) is { } open)
        {
            return RuleResult.Of(new Wait("ScalingIn", $"{open} has open slots", view.GossipInterval));
        }

        var holders = members.FindAll(member => member.Server.HoldsKeys);
        if (holders.Find(member => member.Server.IsMaster && !StaleCopies.MayExplainKeysOf(view, member)) is { } master)
        {
            return RuleResult.Of([new Refusal(
                "UnexpectedKeys",
                $"shard {shard} is not removed: {master} holds keys although it owns no slot; "
                + "save the keys that you need and flush it, or set spec.shards higher")]);
        }

        // Wait: a drained shard's replica deletes its last keys a moment after its master has given them away.
        if (holders.Count > 0)
        {
            return RuleResult.Of(
                new Wait("ScalingIn", $"{holders[0]} has not deleted all keys yet", view.GossipInterval));
        }

        if (view.Observation.Pods.FirstOrDefault(pod => pod.Shard == shard && MayRunUnreachable(pod))
            is { } unreachable)
        {
            var message = $"shard {shard} is not removed until {unreachable.Name} confirms that it is empty";
            return RuleResult.Of(new Wait("ScalingIn", $"{message}: {unreachable.WhyNoAnswer}", RequeueDelay));
        }

        return null;
    }

    /// <summary>
    /// Whether an unresponsive server may be running in the pod. One that has exited or never started owns nothing,
    /// because all servers agree that others serve all slots.
    /// </summary>
    static bool MayRunUnreachable(PodObservation pod) =>
        pod is { Server: null, NeverStarted: false }
        && pod.Container is not { State: { Terminated: not null } or { Waiting: not null } };

    static ChangeStatefulSet Record(V1StatefulSet set, AnnotationChange annotation, string purpose) =>
        new(ObjectReference.Of(set), [annotation], purpose);

    static RuleResult DeleteObjects(ClusterView view, V1StatefulSet set, int shard)
    {
        if (view.Observation.Pods.FirstOrDefault(pod => pod.Shard == shard) is { } pod)
        {
            return RuleResult.Of(
                new Wait("ScalingIn", $"{pod.Name} of the empty shard {shard} is terminating", RequeueDelay));
        }

        var ids = ShardAnnotations.RetiredNodeIds.Read(set) ?? [];
        if (view.Members.FirstOrDefault(member => ids.Any(id => Knows(member, id))) is { } witness)
        {
            var message = $"{witness} has not forgotten the servers of shard {shard} yet";
            return RuleResult.Of(new Wait("ScalingIn", message, view.GossipInterval));
        }

        if (RetiredClaims.Delete(view, shard, firstOrdinal: 0) is { Count: > 0 } deletions)
        {
            return RuleResult.Of(deletions);
        }

        // The StatefulSet is deleted last, because its annotations track the cleanup.
        var (ns, name) = (view.Observation.Key.Namespace, set.Metadata.Name!);
        return RuleResult.Of(
        [
            .. from budget in view.Observation.Objects.DisruptionBudgets
               where budget.Metadata.Name == name && view.IsOurs(budget)
               select new DeleteObject<V1PodDisruptionBudget>(ns, name, budget.Metadata.Uid!),
            new DeleteObject<V1StatefulSet>(ns, name, set.Metadata.Uid!) { IsLast = true },
        ]);
    }

    static bool Knows(Member member, NodeId id) => member.Server.NodeTable.Find(id) is not null;
}
