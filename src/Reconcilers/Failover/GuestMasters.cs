using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// A replica that somebody told to follow another shard's master may take that master's place: the servers elect it,
/// or it has most of the data. Its own shard has two masters then, and the other shard none. So this guest hands over
/// to a replica of the other shard, and follows its own master afterwards. No key moves for it.
/// </summary>
public static class GuestMasters
{
    public static RuleResult Plan(ClusterView view)
    {
        // The conditions of a handover are those of a whole cluster. Other rules say what is missing.
        if (!view.IsFormed || !view.AllAgreeOnRoles || !view.Owners.Contested.IsEmpty)
        {
            return RuleResult.Nothing;
        }

        var successors = view.Members.Where(member => IsSuccessor(view, member)).ToList();
        if (successors is not [var first, ..] || view.StatefulSet(first.Shard) is not { } set)
        {
            return RuleResult.Of([.. Enumerable.Range(0, view.Spec.Shards).SelectMany(shard => Refuse(view, shard))]);
        }

        var guest = FollowedBy(view, first)!;
        var message = $"{guest} serves the slots of shard {first.Shard}, and hands them over to a pod of that shard";
        var wait = RuleResult.Of(new Wait("HandingOver", message, view.GossipInterval));
        var candidates = successors.FindAll(member => member.Shard == first.Shard && FollowedBy(view, member) == guest);
        return guest.Server.IsMovingSlots
            ? wait
            : RuleResult.Join(
                [wait, Handovers.Plan(view, set, guest, candidates, $"{guest} serves the slots of another shard")]);
    }

    /// <summary>Whether the replica is to take over from a guest, so that it must go on following that one.</summary>
    public static bool IsSuccessor(ClusterView view, Member replica) =>
        FollowedBy(view, replica) is { } guest
        && guest.Shard != replica.Shard
        && view.MasterOf(replica.Shard) is null
        && view.Masters.Count(master => master.Shard == guest.Shard && !master.Server.Slots.IsEmpty) > 1
        && !replica.Pod.IsTerminating
        && !replica.Server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover);

    /// <summary>
    /// Whether the replica follows another node and has not copied it yet: it still holds the keys of its own shard's
    /// master.
    /// </summary>
    public static bool HoldsOnlyKeysOfOwnMaster(ClusterView view, Member replica) =>
        view.MasterOf(replica.Shard) is { Server.Info.ReplicationId: { } history } own
        && own.Id != replica.Server.Myself.MasterId
        && replica.Server.Info.ReplicationId == history;

    /// <summary>The master with slots that a replica follows; null if it follows none that answers.</summary>
    static Member? FollowedBy(ClusterView view, Member replica) =>
        replica.Server.Myself.MasterId is { } id
        && view.Find(id) is { Server: { IsMaster: true, Slots.IsEmpty: false } } master
            ? master
            : null;

    /// <summary>A shard whose pods all follow masters that cannot hand over gets no master by itself.</summary>
    static IEnumerable<Refusal> Refuse(ClusterView view, int shard)
    {
        var members = view.MembersOf(shard).ToList();
        if (members.Count >= view.Spec.NodesPerShard
            && members.TrueForAll(member => !member.Pod.IsTerminating && FollowedBy(view, member) is not null))
        {
            yield return new Refusal(
                "ShardWithoutMaster",
                $"shard {shard} has no master: all its pods follow masters of other shards, as {members[0]} follows "
                    + $"{FollowedBy(view, members[0])}. Run CLUSTER RESET SOFT on {members[0]}: it drops its copy of "
                    + "the keys, and becomes the shard's master");
        }
    }
}
