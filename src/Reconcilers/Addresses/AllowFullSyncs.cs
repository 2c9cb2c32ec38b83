using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Addresses;

/// <summary>
/// Lets a server serve full syncs again once it is in sync or leads its shard. A new, empty server starts with an
/// endless sync delay (<see cref="FullSyncBlock"/>), so that its predecessor's replicas do not copy it and lose their
/// keys.
/// </summary>
public static class AllowFullSyncs
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of(
    [
        .. from member in view.Members
           where FullSyncBlock.IsActive(member.Server) && (member.Server.IsInSync || Leads(view, member))
           let delay = ConfigState.Of(view).StartupValue(FullSyncBlock.DelayDirective) ?? "0"
           where delay != FullSyncBlock.InfiniteDelay
           select new SetServerDirective(member.Reference, FullSyncBlock.DelayDirective, delay),
    ]);

    /// <summary>
    /// Whether the server is the master that its shard should follow. One without slots counts only if the shard has no
    /// keys: the previous master may have imported some, and a replica may have their last copy.
    /// </summary>
    static bool Leads(ClusterView view, Member member) => view.LeaderOf(member.Shard) == member
        && (!member.Server.Slots.IsEmpty || !MayShardHoldKeys(view, member.Shard));

    static bool MayShardHoldKeys(ClusterView view, int shard) =>
        view.Unreachable.Any(pod => ClusterNames.IsPodOf(view.Observation.Key.Name, shard, pod))
        || view.Members.Any(other => other.Shard == shard && MayHoldKeysOfLostMaster(view, other));

    static bool MayHoldKeysOfLostMaster(ClusterView view, Member replica) =>
        replica.Server is { HoldsKeys: true } or { Info.IsLoading: true }
        && replica.Server.Myself.MasterId is { } master
        && view.Find(master) is null;
}
