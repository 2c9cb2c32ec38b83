using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Replaces a server that replicates a master although CLUSTER NODES lists it as a master. No failover can elect it,
/// and no command corrects it while it has keys. This happens when a cluster bus packet that it sent before becoming a
/// replica loops back to it, such as through its predecessor's Service. Valkey also stops replicating then, and is
/// replaced too if it has changed no key since.
/// </summary>
/// <remarks>
/// <see cref="Forming.AttachReplicas"/> attaches such a server if it has no keys. The opposite mismatch heals itself: a
/// replica in CLUSTER NODES starts to replicate as soon as it knows its master's address.
/// </remarks>
public static class RepairRoles
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from member in view.Members
        where !member.Pod.IsTerminating && (member.Server.HasRoleMismatch || IsDetached(view, member))
        let shards = RolloutState.Of(view).Shards.Concat(RolloutState.Of(view).SurplusShards)
        from shard in shards.Where(shard => shard.Shard == member.Shard)
        select Plan(view, shard, member));

    static bool IsDetached(ClusterView view, Member member) =>
        member.Server is { IsMaster: true, Slots.IsEmpty: true, HoldsKeys: true }
        && view.LeaderOf(member.Shard) is { } master
        && member.Server.IsDetachedCopyOf(master.Server);

    static RuleResult Plan(ClusterView view, ShardRollout shard, Member member)
    {
        var fault = member.Server.HasRoleMismatch
            ? $"{member} is a master in CLUSTER NODES, but a replica in INFO"
            : $"{member} has stopped replicating its master, and owns no slot";
        if (!member.Server.Slots.IsEmpty)
        {
            return RestartOwner(view, shard, member, fault);
        }

        if (!member.Server.HoldsKeys)
        {
            return RuleResult.Nothing;
        }

        if (view.LeaderOf(member.Shard) is not { Server.HoldsKeys: true } master || master == member)
        {
            return RuleResult.Refuse("RoleMismatch", $"{fault}. It is kept, as it may have the last copy of its keys");
        }

        var claim = view.HasVolume(member.Pod) ? view.Observation.ClaimOf(member.Pod.Name) : null;
        var request = new ReplacementRequest(shard, member.Pod, ReplacementClass.Broken, fault)
        {
            Volume = new(member.Pod, claim, DeletionCause.RoleMismatch),
        };
        return Repair(view, request, member.Server.HasRoleMismatch ? null : member.Server.Info.MasterOffset);
    }

    /// <summary>
    /// Restarts a server that owns slots in CLUSTER NODES but acts as a replica, and so rejects all writes. The restart
    /// reloads its role from nodes.conf. If it has replicas, it hands over to one, which replaces no pod.
    /// </summary>
    static RuleResult RestartOwner(ClusterView view, ShardRollout shard, Member owner, string fault)
    {
        if (view.ReplicasOf(owner.Id).ToList() is [_, ..] replicas)
        {
            return RolloutSteps.HandOver(view, shard, owner, replicas);
        }

        var plan = Repair(view, new(shard, owner.Pod, ReplacementClass.Broken, fault), detachedAt: null);
        return plan.Refusals is [{ Reason: "WouldLoseKeys" }]
            ? RuleResult.Refuse("RoleMismatch", $"{fault}. It is not restarted, as its keys are only in its memory")
            : plan;
    }

    static RuleResult Repair(ClusterView view, ReplacementRequest request, long? detachedAt)
    {
        var plan = ReplacementGate.Decide(view, request);
        return plan.Steps is [ReplacePod step] ? plan with { Steps = [new RepairRole(step, detachedAt)] } : plan;
    }
}

/// <summary>
/// Replaces a replica that CLUSTER NODES wrongly lists as a master. It first rechecks that INFO still shows a replica,
/// or the same offset if replication has stopped, as one poll can straddle a role change.
/// </summary>
/// <param name="DetachedAt">The offset at which the server stopped replicating; null if it still does.</param>
public sealed record RepairRole(ReplacePod Replacement, long? DetachedAt = null) : IStep
{
    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");

    public IReadOnlyList<ServerReference> Servers => Replacement.Servers;

    public StepLabel Label => new("repair-role", Replacement.Name);

    public string Description => Replacement.Description;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var objection = await context.CheckAsync(
            Servers[0],
            [Replication],
            (nodes, answers) => nodes.Myself is { IsMaster: true } && IsUnchanged(Replication.Read(answers[0]))
                ? null
                : $"{Replacement.Name} has changed meanwhile",
            cancellationToken);
        if (objection is not null)
        {
            return StepOutcome.Skipped(objection);
        }

        var outcome = await Replacement.ExecuteAsync(context, cancellationToken);
        return outcome.Result == StepResult.Done ? outcome with { Event = "RoleRepaired", IsWarning = true } : outcome;
    }

    public void Project(ProjectedCluster cluster) => Replacement.Project(cluster);

    public IEnumerable<ForecastAction> Explain(ClusterView view) => Replacement.Explain(view);

    bool IsUnchanged(RedisInfo info) => DetachedAt is null ? info.IsReplica : info.MasterOffset == DetachedAt;
}
