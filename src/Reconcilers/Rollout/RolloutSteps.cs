using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Builds the steps that precede a replacement. Each first checks that new pods would be admitted.</summary>
public static class RolloutSteps
{
    /// <summary>
    /// Plans to give a shard's StatefulSet the desired pod template, and changes nothing else: other rules decide its
    /// replica count. Claim templates are immutable, so adding volumes recreates the StatefulSet.
    /// </summary>
    /// <param name="later">The shards that follow. An update does not begin if a quota would stop it midway.</param>
    public static RuleResult ChangeTemplate(
        ClusterView view, ShardRollout shard, params IEnumerable<ShardRollout> later)
    {
        if ((VolumeClaims.TemplateOf(shard.Set) is null) != (view.Spec.Storage is null))
        {
            return RefuseVolumeChange.Refuse(view) is null ? ReplaceStatefulSet.Plan(view, shard) : RuleResult.Nothing;
        }

        var set = BuildSet(view, shard);
        var desired = set with
        {
            Metadata = set.Metadata.With(ShardAnnotations.UpdateReason.To(shard.Reason)),
            Spec = set.Spec! with { Template = shard.Template },
        };
        var observed = view.Observation.Objects.StatefulSets
            .ToDictionary(set => set.Metadata.Uid!, set => set.Metadata.Generation);
        var first = shard.Outdated is [var next, ..]
            ? next.Name
            : ClusterNames.Pod(view.Observation.Key.Name, shard.Shard, 0);
        var successors = new PodAdmissionCheck(ObjectReference.Of(shard.Set), first)
        {
            PodsForQuota = [.. later.Prepend(shard).SelectMany(other => other.Outdated).Select(pod => pod.Name)],
        };
        var step = new ChangeTemplate(desired, ObjectReference.Of(shard.Set), observed, successors, shard.Reason);
        return RuleResult.Of([step with { Disk = DiskRequest.OfServer(view.Spec) }]);
    }

    /// <summary>Builds the StatefulSet for a template change, keeping the live replicas and claim templates.</summary>
    public static V1StatefulSet BuildSet(ClusterView view, ShardRollout shard)
    {
        var live = shard.Set.Spec!;
        var wanted = StatefulSets.Build(view.Observation.Cluster, shard.Shard);
        var working = PodTemplates.StampOf(view.MasterOf(shard.Shard)?.Pod.Pod.Metadata)
            ?? ShardAnnotations.WorkingTemplate.Read(shard.Set);
        return wanted with
        {
            Metadata = view.Spec.ReplicasPerShard == 0 && working is not null
                ? wanted.Metadata.With(ShardAnnotations.WorkingTemplate.To(working))
                : wanted.Metadata,
            Spec = wanted.Spec! with
            {
                Replicas = live.Replicas,
                VolumeClaimTemplates = live.VolumeClaimTemplates is { } claims
                    ? [.. claims.Select(claim => claim with { Status = null })]
                    : null,
            },
        };
    }

    /// <summary>Plans a handover from a master to one of the candidates, so that its pod can be replaced.</summary>
    public static RuleResult HandOver(
        ClusterView view, ShardRollout shard, Member master, IEnumerable<Member> candidates)
    {
        var plan = Handovers.Plan(view, shard.Set, master, [.. candidates], $"{master} is to be replaced");
        var successor = new PodAdmissionCheck(ObjectReference.Of(shard.Set), master.Pod.Name);
        return plan.Steps is [Handover step] ? plan with { Steps = [step with { ReplacementPod = successor }] } : plan;
    }

    /// <summary>Gives a shard the desired pod template, and then asks to replace its broken pods.</summary>
    public static RuleResult UpdateBroken(ClusterView view, ShardRollout shard, IEnumerable<PodObservation> pods) =>
        shard.IsTemplateCurrent
            ? RuleResult.Join(pods.Select(pod =>
                ReplacementGate.Decide(view, new(shard, pod, ReplacementClass.Broken, shard.Reason))))
            : ReplacementGate.IsPaused(view) || ReplacementGate.IsTemplateRefused(view, shard) ? RuleResult.Nothing
            : ChangeTemplate(view, shard);
}
