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
        return wanted with
        {
            Metadata = wanted.Metadata.With([.. RecordWorkingTemplate(view, shard)]),
            Spec = wanted.Spec! with
            {
                Replicas = live.Replicas,
                VolumeClaimTemplates = live.VolumeClaimTemplates is { } claims
                    ? [.. claims.Select(claim => claim with { Status = null })]
                    : null,
            },
        };
    }

    /// <summary>
    /// Returns the annotations that a rollback needs if no pod with the former template will be left: the shard has no
    /// replicas, or its other pods were resized in place and so carry the new template's hash.
    /// </summary>
    static IEnumerable<AnnotationChange> RecordWorkingTemplate(ClusterView view, ShardRollout shard)
    {
        var former = shard.LiveStamp == shard.Stamp ? null : shard.Set.Spec!.Template;
        var isPartlyResized = (former is null || shard.Outdated.Count > 0 || shard.LacksPods)
            && view.Observation.Pods.Any(ResizeAnnotation.IsOn);
        var recorded = ShardAnnotations.WorkingTemplate.Read(shard.Set);
        var working = view.Spec.ReplicasPerShard == 0
            ? PodTemplates.StampOf(view.MasterOf(shard.Shard)?.Pod.Pod.Metadata) ?? recorded
            : isPartlyResized ? recorded ?? PodTemplates.StampOf(former?.Metadata)
            : null;
        if (working is null)
        {
            yield break;
        }

        yield return ShardAnnotations.WorkingTemplate.To(working);
        var limit = former is null ? null : RedisConfig.MemoryLimit(PodTemplates.RedisOf(former)?.Resources);
        if (isPartlyResized && (ShardAnnotations.WorkingMemory.Read(shard.Set) ?? Mebibytes(limit)) is { } memory)
        {
            yield return ShardAnnotations.WorkingMemory.To(memory);
        }

        // Rounding up keeps the record below no pod's limit, so it never lowers maxmemory.
        static int? Mebibytes(decimal? bytes) => bytes is { } amount ? (int)Math.Ceiling(amount / (1 << 20)) : null;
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
