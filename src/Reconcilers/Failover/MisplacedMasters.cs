using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Hands a shard back to its own pods when its master is misplaced, that is, runs in a pod of another shard. That
/// happens if somebody makes a replica replicate another shard's master, and it is then promoted, by election or for
/// having the most data. Its own shard then has two masters, and the other shard none. After the handover, it
/// replicates its own shard's master. No keys are migrated.
/// </summary>
public static class MisplacedMasters
{
    public static RuleResult Plan(ClusterView view)
    {
        // A handover needs a formed, consistent cluster. Other rules report what is missing.
        if (!view.IsFormed || !view.AllAgreeOnRoles || !view.Owners.Contested.IsEmpty)
        {
            return RuleResult.Nothing;
        }

        var successors = view.Members.Where(member => IsSuccessor(view, member)).ToList();
        if (successors is not [var first, ..] || view.StatefulSet(first.Shard) is not { } set)
        {
            return RuleResult.Of([.. Enumerable.Range(0, view.Spec.Shards).SelectMany(shard => Refuse(view, shard))]);
        }

        var misplaced = MasterOf(view, first)!;
        var message =
            $"{misplaced} serves the slots of shard {first.Shard}, and hands them over to a pod of that shard";
        var wait = RuleResult.Of(new Wait("HandingOver", message, view.GossipInterval));
        var candidates =
            successors.FindAll(member => member.Shard == first.Shard && MasterOf(view, member) == misplaced);
        return misplaced.Server.IsMovingSlots
            ? wait
            : RuleResult.Join(
            [
                wait,
                Handovers.Plan(view, set, misplaced, candidates, $"{misplaced} serves the slots of another shard"),
            ]);
    }

    /// <summary>
    /// Whether the replica is to take over from a master of another shard, and so must stay its replica.
    /// </summary>
    public static bool IsSuccessor(ClusterView view, Member replica) =>
        MasterOf(view, replica) is { } misplaced
        && misplaced.Shard != replica.Shard
        && view.MasterOf(replica.Shard) is null
        && view.Masters.Count(master => master.Shard == misplaced.Shard && !master.Server.Slots.IsEmpty) > 1
        && !replica.Pod.IsTerminating
        && !replica.Server.Myself.Flags.HasFlag(ClusterNodeFlags.NoFailover);

    /// <summary>
    /// Whether the replica was pointed at another master but has not synced with it yet, so that it still holds the
    /// keys of its own shard's master.
    /// </summary>
    public static bool HoldsOnlyKeysOfOwnMaster(ClusterView view, Member replica) =>
        view.MasterOf(replica.Shard) is { Server.Info.ReplicationId: { } history } own
        && own.Id != replica.Server.Myself.MasterId
        && replica.Server.Info.ReplicationId == history;

    /// <summary>Returns the replica's master; null if that master is unresponsive or owns no slots.</summary>
    static Member? MasterOf(ClusterView view, Member replica) =>
        replica.Server.Myself.MasterId is { } id
        && view.Find(id) is { Server: { IsMaster: true, Slots.IsEmpty: false } } master
            ? master
            : null;

    /// <summary>Reports a shard whose pods all replicate other shards' masters. Only the user can fix that.</summary>
    static IEnumerable<Refusal> Refuse(ClusterView view, int shard)
    {
        var members = view.MembersOf(shard).ToList();
        if (members.Count >= view.Spec.ServersPerShard
            && members.TrueForAll(member => !member.Pod.IsTerminating && MasterOf(view, member) is not null))
        {
            yield return new Refusal(
                "ShardWithoutMaster",
                $"shard {shard} has no master: all its pods follow masters of other shards, as {members[0]} follows "
                    + $"{MasterOf(view, members[0])}. Run CLUSTER RESET SOFT on {members[0]}: it drops its copy of "
                    + "the keys, and becomes the shard's master");
        }
    }
}
