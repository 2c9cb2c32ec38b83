using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>The steps in which pods are replaced. Each first asks whether the new pods will be admitted.</summary>
public static class RollSteps
{
    /// <summary>
    /// Gives the StatefulSet of a shard the wanted pod template, and leaves everything else of it as it is: other rules
    /// decide how many pods it has. Its claim templates are immutable, so adding volumes needs a new StatefulSet.
    /// </summary>
    /// <param name="view">What was observed.</param>
    /// <param name="shard">The shard.</param>
    /// <param name="later">The shards that follow: an update does not begin if a quota would stop it half-way.</param>
    public static RuleResult ChangeTemplate(ClusterView view, ShardRoll shard, params IEnumerable<ShardRoll> later)
    {
        if ((VolumeClaims.TemplateOf(shard.Set) is null) != (view.Spec.Storage is null))
        {
            return RefuseVolumes.Refuse(view) is null ? ReplaceStatefulSet.Plan(view, shard) : RuleResult.Nothing;
        }

        var live = shard.Set.Spec!;
        var wanted = StatefulSets.Build(view.Observation.Cluster, shard.Shard);
        var desired = wanted with
        {
            Metadata = wanted.Metadata.With(ShardNotes.Update.To(shard.Reason)),
            Spec = wanted.Spec! with
            {
                Template = shard.Template,
                Replicas = live.Replicas,
                VolumeClaimTemplates = live.VolumeClaimTemplates is { } claims
                    ? [.. claims.Select(claim => claim with { Status = null })]
                    : null,
            },
        };
        var observed = view.Observation.Objects.StatefulSets
            .ToDictionary(set => set.Metadata.Uid!, set => set.Metadata.Generation);
        var first = shard.Outdated is [var next, ..]
            ? next.Name
            : ClusterNames.Pod(view.Observation.Key.Name, shard.Shard, 0);
        var successors = new NewPods(ObjectReference.Of(shard.Set), first)
        {
            Counted = [.. later.Prepend(shard).SelectMany(other => other.Outdated).Select(pod => pod.Name)],
        };
        var step = new ChangeTemplate(desired, ObjectReference.Of(shard.Set), observed, successors, shard.Reason);
        return RuleResult.Of([step with { Disk = DiskRequest.OfServer(view.Spec) }]);
    }

    /// <summary>Has a master hand over, so that its pod can be replaced.</summary>
    public static RuleResult HandOver(ClusterView view, ShardRoll shard, Member master, IEnumerable<Member> candidates)
    {
        var plan = Handovers.Plan(view, shard.Set, master, [.. candidates], $"{master} is to be replaced");
        var successor = new NewPods(ObjectReference.Of(shard.Set), master.Pod.Name);
        return plan.Steps is [Handover step] ? plan with { Steps = [step with { Successor = successor }] } : plan;
    }

    /// <summary>Ends a pod with its volume; null while it may have the last copy of some keys.</summary>
    /// <param name="claim">Null for a pod without a volume.</param>
    public static ReplacePod? Renew(
        ClusterView view, ShardRoll shard, PodObservation pod, V1PersistentVolumeClaim? claim)
    {
        var copy = OtherCopy.Find(view, pod);
        var isEmpty = (pod.NeverStarted && (claim is null || VolumeChange.IsUnused(claim)))
            || (view.IsFormed && pod.Server is { IsMaster: true, Slots.IsEmpty: true, HoldsKeys: false });
        var step = Replace(view, shard, pod);
        return copy is null && !isEmpty ? null : step with
        {
            Claim = claim?.Metadata,
            Copy = copy,
            IsForced = IsOnLostHost(view, pod),
            Successor = step.Successor! with { HasNewClaim = claim is not null },
        };
    }

    public static bool IsOnLostHost(ClusterView view, PodObservation pod) =>
        pod.Host.Length > 0 && view.Observation.Host(pod.Host) is not { IsReady: true };

    /// <summary>Ends a pod, so that its StatefulSet makes a new one.</summary>
    public static ReplacePod Replace(ClusterView view, ShardRoll shard, PodObservation pod)
    {
        var member = view.Members.FirstOrDefault(member => member.Pod == pod);
        var version = member is null ? pod.Pod.Metadata.ResourceVersion : null;
        return new ReplacePod(view.Observation.Key.Namespace, pod.Name, pod.Uid, version, member?.Node, shard.Reason)
        {
            Successor = new NewPods(ObjectReference.Of(shard.Set), pod.Name),

            // The budget also counts pods that are to be removed, so it is not asked while there are any. A shard
            // without replicas has no budget of ours.
            Budget = member is not null
                && pod.IsReady
                && view.Spec.ReplicasPerShard > 0
                && shard.Set.Spec?.Replicas <= view.Spec.NodesPerShard
                    ? shard.Set.Metadata.Name
                    : null,
        };
    }
}
