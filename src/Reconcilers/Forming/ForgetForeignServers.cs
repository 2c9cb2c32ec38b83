using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Forgets servers of another cluster that have joined this cluster's gossip, as through a reused IP address (redis
/// #6174). The longer they stay, the more slots, epochs and replicas get mixed. A server is foreign only if it answers
/// with another cluster's UID, not if it is unknown or unresponsive. Slots that it took are unowned once it is
/// forgotten, and the slot rules reassign them.
/// </summary>
public static class ForgetForeignServers
{
    public static RuleResult Plan(ClusterView view)
    {
        var uid = view.Observation.ServersUid;
        var intruders = view.Observation.UnknownServers
            .Where(server => server.ClusterUid is { } proved && proved != uid)
            .ToList();
        if (intruders.Count == 0)
        {
            return RuleResult.Nothing;
        }

        var ids = intruders.ConvertAll(intruder => intruder.Id);
        var followers = view.Members
            .Where(member => member.Server.Myself.MasterId is { } master && ids.Contains(master))
            .ToList();
        return new RuleResult(
            [.. Forget(view, ids), .. TakeSlotsBack(view, followers)],
            [],
            [Report(intruders), .. followers.Where(member => member.Server.Info.IsMasterLinkUp).Select(ReportCopy)]);
    }

    /// <summary>Redis does not let a replica forget its master.</summary>
    static IEnumerable<IStep> Forget(ClusterView view, List<NodeId> intruders) =>
        from member in view.Members
        let nodes = member.Server.NodeTable
        let known = intruders.FindAll(id => nodes.Find(id) is not null && member.Server.Myself.MasterId != id)
        where known.Count > 0
        select new ForgetServers(member.Reference, known, AreForeign: true);

    /// <summary>
    /// Recovers shards whose servers became replicas of a foreign server that took all their slots. They cannot log in
    /// there, so they still have all keys. One takes the slots back, and the others replicate it. All servers of the
    /// shard must answer, because an unresponsive one may still be the master, with newer data.
    /// </summary>
    static IEnumerable<IStep> TakeSlotsBack(ClusterView view, List<Member> followers) =>
        from follower in followers
        group follower by follower.Shard into shard
        where view.MasterOf(shard.Key) is null
            && view.Members.Count(member => member.Shard == shard.Key) >= view.Spec.ServersPerShard
        let best = shard
            .Where(member => !member.Server.Info.IsMasterLinkUp)
            .MaxBy(member => member.Server.Info.MasterOffset)
        where best is not null
        select new LeaveForeignMaster(best.Reference, best.Server.Myself.MasterId!.Value);

    static Refusal Report(List<UnknownServer> intruders)
    {
        var servers =
            from intruder in intruders
            select $"server {intruder.Id} at {intruder.Endpoint} of cluster {intruder.ClusterUid}";
        return new Refusal(
            "Intruder",
            $"{string.Join(", ", servers)} got into the gossip of this cluster and is forgotten on all servers; "
                + "look for what lets clusters reach each other's bus ports, such as a missing NetworkPolicy");
    }

    static Refusal ReportCopy(Member follower) => new(
        "Intruder",
        $"{follower} follows server {follower.Server.Myself.MasterId} of another cluster and has copied its keys: "
            + "delete the pod, and it joins this cluster again as an empty replica");
}

/// <summary>
/// Makes a server its shard's master again after a server of another cluster took its slots, and has it forget the
/// intruder. The step uses CLUSTER FAILOVER TAKEOVER, as the voters may accept the intruder's claim too.
/// </summary>
/// <param name="Server">A replica of the intruder that has not synced from it.</param>
public sealed record LeaveForeignMaster(ServerReference Server, NodeId Intruder) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("leave-foreign-master", Server.Pod);

    public string Description => $"have {Server} take its slots back from server {Intruder} of another cluster";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var answer = await context.ExecuteAsync(
            Server,
            nodes => nodes.Myself?.MasterId == Intruder ? null : $"{Server} does not follow {Intruder} any more",
            [ClusterCommands.Failover(FailoverMode.Takeover), ClusterCommands.Forget(Intruder)],
            cancellationToken);
        return StepOutcome.Of(
            answer,
            $"{Server} did not leave server {Intruder} of another cluster",
            StepOutcome.Done(
                "LeftIntruder", $"{Server} took its slots back from server {Intruder} of another cluster"));
    }
}
