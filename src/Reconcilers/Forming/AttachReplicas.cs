using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Makes servers without slots replicas of their shard's master. A server that becomes a replica discards its own keys,
/// so it must have none, or be a copy of a master that still has them.
/// </summary>
public static class AttachReplicas
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from member in view.Members
        where member.Server is { Slots.IsEmpty: true, Info.IsLoading: false }
        let master = view.LeaderOf(member.Shard)
        where master is not null && master.Id != member.Id && !MisplacedMasters.IsSuccessor(view, member)
        select member.Server.Myself.MasterId == master.Id
            ? CheckReplica(view, member, master)
            : Attach(view, member, master));

    /// <summary>
    /// Waits until a replica is in sync with its master, and reconnects it if it missed a new address.
    /// </summary>
    static RuleResult CheckReplica(ClusterView view, Member replica, Member master)
    {
        var isCutOff = ServerHealth.IsCutOff(view, master, replica);
        if (replica.Server.IsInSync && !isCutOff)
        {
            return RuleResult.Nothing;
        }

        // A full sync that may never complete must not block the removal of its own pod or shard.
        var isSurplus = replica.Shard >= view.Spec.Shards || replica.Ordinal >= view.Spec.ServersPerShard;
        var message = replica.Server.Info.IsMasterSyncInProgress
            ? $"{replica} is copying the keys of {master}"
            : $"{replica} is not connected to its master {master}";
        var wait = new Wait("Synchronizing", message, view.GossipInterval)
        {
            IsLocal = isSurplus,
            Pod = (replica.Shard, replica.Ordinal),
        };
        var isAtOldAddress = FollowsOldAddress(replica, master) && (isCutOff || !replica.Server.Info.IsMasterLinkUp);
        return new RuleResult(
            isAtOldAddress ? [Follow(view, replica, master) with { IsReconnect = true }] : [], [wait], []);
    }

    /// <summary>
    /// Whether a replica lists its master's new address but still replicates from an old one. A server that considers
    /// its master failed learns the new address by gossip and, like Valkey since 8.0, does not connect to it. The
    /// master's own messages then show no address change. CLUSTER REPLICATE makes the replica reconnect.
    /// </summary>
    static bool FollowsOldAddress(Member replica, Member master) =>
        replica.Server.Info is { IsReplica: true, MasterHost: { } host }
        && host != master.AnnouncedAddress
        && replica.Server.NodeTable.Find(master.Id) is { IsInHandshake: false, HasNoAddress: false } known
        && known.Ip == master.AnnouncedAddress;

    static RuleResult Attach(ClusterView view, Member member, Member master)
    {
        if (member.Server.NodeTable.Find(master.Id)
            is not { IsInHandshake: false, IsMaster: true, HasNoAddress: false })
        {
            var message = $"{member} does not know {master} as a master yet";
            return RuleResult.Of(new Wait("Meeting", message, view.GossipInterval));
        }

        if (StaleCopies.HasOutdatedClaim(view, master))
        {
            var message = $"{member} does not follow {master}, which has not learned of its failover yet";
            return RuleResult.Of(new Wait("Settling", message, view.GossipInterval));
        }

        if (member.Server.HoldsKeys && (member.Server.HasRoleMismatch || member.Server.IsDetachedCopyOf(master.Server)))
        {
            var message = $"{member} has to be replaced before it can be a replica of {master}";
            return RuleResult.Of(new Wait("Synchronizing", message, view.GossipInterval));
        }

        if (member.Server is { IsMaster: true, HoldsKeys: true } && StaleCopies.MayExplainKeysOf(view, member))
        {
            var message = $"{member} becomes a replica of {master} once the keys of an interrupted slot move are gone";
            return RuleResult.Of(new Wait("Synchronizing", message, view.GossipInterval));
        }

        if (member.Server is { IsMaster: true, HoldsKeys: true })
        {
            var message = $"{member} owns no slot but holds keys, which it would discard as a replica of {master}: "
                + "see UnexpectedKeys in docs/conditions.md";
            return RuleResult.Refuse("UnexpectedKeys", message);
        }

        if (PodModules.FindMissing(view, master, member) is { } module)
        {
            var message = $"{member} cannot copy {master} without {module}: keep that module in spec.modules";
            return RuleResult.Of(new Wait("AddingModule", message, view.GossipInterval));
        }

        if (MayHoldLastCopy(view, member, master))
        {
            var message = $"{member} follows server {member.Server.Myself.MasterId} instead of {master}: "
                + "its copy may be the last one, so it is left alone until all pods answer and all slots are served";
            return RuleResult.Of(new Wait("MasterUnknown", message, view.GossipInterval));
        }

        return RuleResult.Of([Follow(view, member, master)]);
    }

    /// <summary>Whether a replica of another master holds keys that may exist nowhere else.</summary>
    static bool MayHoldLastCopy(ClusterView view, Member replica, Member master)
    {
        if (!replica.Server.HoldsKeys)
        {
            return false;
        }

        if (replica.Server.Myself.MasterId is not { } followed)
        {
            return true;
        }

        if (MisplacedMasters.HoldsOnlyKeysOfOwnMaster(view, replica))
        {
            return false;
        }

        // A former master that replicates the new one has discarded its keys, so a copy of them is obsolete.
        return view.Find(followed) is { } former
            ? !former.Server.IsMaster && former.Server.Myself.MasterId != master.Id
            : !WasReplaced(view, followed);
    }

    /// <summary>
    /// Whether other masters serve all slots of a lost one, as after an election that its replica missed. A master that
    /// never owned a slot may have imported keys of open slots, and its replica then has their last copy.
    /// </summary>
    static bool WasReplaced(ClusterView view, NodeId gone) =>
        view.ServedSlots.IsFull
        && view.Unreachable.Count == 0
        && !MissingServers.IsPeerOfOpenSlot(view, gone)
        && view.Members.All(member => member.Server.NodeTable.Find(gone) is null or { Slots.IsEmpty: true });

    static FollowMaster Follow(ClusterView view, Member replica, Member master)
    {
        var voters =
            from member in view.Members
            where member.Server is { IsMaster: true, Slots.IsEmpty: false, Info.IsLoading: false }
            select new Peer(member.Reference, member.Server.BusPort);
        return new FollowMaster(replica.Reference, master.Reference, master.Id, [.. voters]);
    }
}

/// <summary>
/// Sends CLUSTER REPLICATE to a server without slots, and then CLUSTER MEET, so that the voting masters learn of it at
/// once: they elect a replica only if they know its master.
/// </summary>
public sealed record FollowMaster(
    ServerReference Replica,
    ServerReference Master,
    NodeId MasterId,
    IReadOnlyList<Peer> Voters) : IRepair
{
    /// <summary>Whether the server already replicates the master, and only has to connect to its new address.</summary>
    public bool IsReconnect { get; init; }

    public IReadOnlyList<ServerReference> Servers => [Replica];

    public StepLabel Label => new("attach-replica", Replica.Pod);

    public string Description => $"make {Replica} a replica of {Master}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var (meets, _) = await MeetCommands.BuildAsync(Voters, context, cancellationToken);
        List<RedisCommand> commands = [ClusterCommands.Replicate(MasterId), .. meets];
        var answer = await context.ExecuteAsync(Replica, CheckPrecondition, commands, cancellationToken);
        if (answer.Replies is not { } replies)
        {
            return StepOutcome.Skipped(answer.Reason);
        }

        return replies[0].IsError
            ? StepOutcome.Failed($"{Replica} did not become a replica of {Master}: {replies[0].AsText()}")
            : StepOutcome.Done("ReplicaAttached", $"{Replica} became a replica of {Master}");
    }

    string? CheckPrecondition(ClusterNodesTable nodes)
    {
        if (nodes.Myself is not { Slots.IsEmpty: true })
        {
            return $"{Replica} owns slots now";
        }

        // A second REPLICATE, as after another operator's, would break the connection and start a new full sync.
        if (nodes.Myself.MasterId == MasterId && !IsReconnect)
        {
            return $"{Replica} follows {Master} now";
        }

        return nodes.Find(MasterId) is { IsMaster: true }
            ? null
            : $"{Master} is no longer a master in the view of {Replica}";
    }
}
