using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Removes nodes of another cluster that got into the gossip of this one, such as through an address that changed
/// hands (redis #6174). Every pass that they stay mixes slots, epochs and replicas further. Only a node that answers
/// and proves another cluster is foreign; one that is unknown or silent is not. Slots that it took from masters have no
/// owner once it is forgotten, and the rules for slots return them.
/// </summary>
public static class ForgetForeignNodes
{
    public static RuleResult Plan(ClusterView view)
    {
        var uid = view.Observation.ServersUid;
        var intruders = view.Observation.UnknownNodes
            .Where(node => node.ClusterUid is { } proved && proved != uid)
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
        let nodes = member.Server.Nodes
        let known = intruders.FindAll(id => nodes.Find(id) is not null && member.Server.Myself.MasterId != id)
        where known.Count > 0
        select new ForgetNodes(member.Reference, known, AreForeign: true);

    /// <summary>
    /// The servers of a shard follow a foreign node that took all its slots. They cannot log in there, so they still
    /// have all keys. One takes the slots back, and the others follow it. All servers of the shard must answer: a
    /// silent one may still be the master, with newer data.
    /// </summary>
    static IEnumerable<IStep> TakeSlotsBack(ClusterView view, List<Member> followers) =>
        from follower in followers
        group follower by follower.Shard into shard
        where view.MasterOf(shard.Key) is null
            && view.Members.Count(member => member.Shard == shard.Key) >= view.Spec.NodesPerShard
        let best = shard
            .Where(member => !member.Server.Info.IsMasterLinkUp)
            .MaxBy(member => member.Server.Info.MasterOffset)
        where best is not null
        select new LeaveForeignMaster(best.Reference, best.Server.Myself.MasterId!.Value);

    static Refusal Report(List<UnknownNode> intruders)
    {
        var nodes =
            from intruder in intruders
            select $"server {intruder.Id} at {intruder.Endpoint} of cluster {intruder.ClusterUid}";
        return new Refusal(
            "Intruder",
            $"{string.Join(", ", nodes)} got into the gossip of this cluster and is forgotten on all servers; "
                + "look for what lets clusters reach each other's bus ports, such as a missing NetworkPolicy");
    }

    static Refusal ReportCopy(Member follower) => new(
        "Intruder",
        $"{follower} follows server {follower.Server.Myself.MasterId} of another cluster and has copied its keys: "
            + "delete the pod, and it joins this cluster again as an empty replica");
}

/// <summary>
/// Makes a server the master of its shard again after a node of another cluster took its slots, and has it forget that
/// node. No votes are asked for, as the voters may believe the foreign node as well.
/// </summary>
/// <param name="Server">A server that follows the foreign node and has copied nothing from it.</param>
/// <param name="Intruder">The node, which proved to belong to another cluster.</param>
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
