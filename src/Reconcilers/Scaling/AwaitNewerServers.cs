using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Reports what waits for a server that is older than the one whose keys it is to get. That is a wait while the rolling
/// update will replace the older server, and a refusal if the spec does not let it.
/// </summary>
public static class AwaitNewerServers
{
    const string Unpause = "set spec.update.paused to false";

    public static RuleResult Plan(ClusterView view)
    {
        var open = MoveVersions.FindStuck(view);
        var result = RuleResult.Join(
        [
            .. open.Select(move => Explain(view, move.Source, move.Target, isOpen: true)),
            .. FindPlanned(view).Except(open).Select(move => Explain(view, move.Source, move.Target, isOpen: false)),
            RuleResult.Of([.. RefuseOlderReplicas(view)]),
        ]);
        return result with { Waits = [.. result.Waits.Take(1)], Refusals = [.. result.Refusals.Take(1)] };
    }

    static IEnumerable<(Member Source, Member Target)> FindPlanned(ClusterView view) =>
        SlotPlan.Of(view) is not { Kind: not null } plan || InvalidSpec.Of(view).Count > 0 ? [] :
        from transfer in plan.Transfers
        let source = plan.Holders[transfer.From].Master
        let target = plan.Holders[transfer.To].Master
        where source is not null && target is not null
        select (source, target);

    static RuleResult Explain(ClusterView view, Member source, Member target, bool isOpen)
    {
        if (MoveVersions.FindOlder(view, source, target) is not { } older)
        {
            return RuleResult.Nothing;
        }

        var problem = $"{(isOpen ? "open slots cannot move" : "no slot moves")} from {source} to shard {target.Shard}, "
            + $"as {older} runs {older.Version} and cannot read the keys of {source.Version}";
        return FindRemedy(view, source, target, older, isOpen) is { } remedy
            ? RuleResult.Refuse("TargetTooOld", $"{problem}: {remedy}")
            : RuleResult.Of(
                new Wait("Updating", $"{problem}; that pod is replaced first", view.GossipInterval) { IsLocal = true });
    }

    /// <summary>Returns what the user must do to get rid of the older server; null if it goes by itself.</summary>
    static string? FindRemedy(ClusterView view, Member source, Member target, Member older, bool isOpen)
    {
        if (isOpen && target.Server.HoldsKeys && MoveVersions.HasNoSuccessor(view, source, target))
        {
            return $"move the keys that clients have created on {target} back, as no replica can take them "
                + "over: see TargetTooOld in docs/conditions.md";
        }

        if (older.Pod.IsTerminating || (older.Ordinal >= view.Spec.ServersPerShard && !isOpen && older != target))
        {
            return null;
        }

        var shard = RolloutState.Of(view).Find(target.Shard);
        if (shard?.IsCurrent(older.Pod) == true || RefuseTemplate.Refuse(view) is not null)
        {
            return $"set spec.image to {source.Version} or newer, with a tag that names that version"
                + (view.Spec.Update.Paused ? $", and {Unpause}" : "");
        }

        return view.Spec.Update.Paused ? Unpause
            : isOpen && target.Server.HoldsKeys && shard?.VolumeReplacements is [_, ..]
                ? "revert the change of spec.storage until they have moved, as no volume is replaced meanwhile"
            : null;
    }

    /// <summary>
    /// Reports an older replica that blocks every change while the update is paused: it cannot load its master's keys,
    /// or would have to succeed a master that is to be removed.
    /// </summary>
    static IEnumerable<Refusal> RefuseOlderReplicas(ClusterView view) => !view.Spec.Update.Paused ? [] :
        from member in view.Members
        where member.Shard < view.Spec.Shards && member.Ordinal < view.Spec.ServersPerShard
        let master = view.MasterOf(member.Shard)
        where master is not null && ExcludeReplicas.IsOlderThanItsMaster(view, member)
        where !member.Server.IsInSync || (master.Ordinal >= view.Spec.ServersPerShard && !HasSuccessor(view, master))
        select new Refusal(
            "UpdatePaused",
            $"{member} runs {member.Version}, and cannot take the keys of {master}, which runs {master.Version}: "
            + Unpause);

    static bool HasSuccessor(ClusterView view, Member master) => view.ReplicasOf(master.Id).Any(replica =>
        replica.Ordinal < view.Spec.ServersPerShard && !ExcludeReplicas.IsOlderThanItsMaster(view, replica));
}
