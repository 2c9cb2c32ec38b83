using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Builds the steps that replace pods. Each step first checks that the new pods would be admitted.</summary>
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

    /// <summary>Replaces a pod with its volume, or reports why that volume must stay.</summary>
    public static RuleResult ReplaceWithVolume(
        ClusterView view, ShardRollout shard, VolumeReplacement pending, string reason)
    {
        var (pod, claim, verdict) = (pending.Pod, pending.Claim, pending.Decide(view));
        if (verdict != DeletionVerdict.Allowed)
        {
            return ClaimDeletion.RequestConsent(verdict, pending) is { } refusal
                ? RuleResult.Of([refusal])
                : RuleResult.Of(WaitForCopy(view, pending));
        }

        var replacement = Replace(view, shard, pod);
        var step = replacement with
        {
            Reason = reason,
            Claim = claim?.Metadata,
            SurvivingCopy = SurvivingCopy.Find(view, pod),
            IsForced = IsOnLostNode(view, pod),
            Successor = replacement.Successor! with { HasNewClaim = claim is not null },
        };
        return RuleResult.Of([step]);
    }

    public static bool IsOnLostNode(ClusterView view, PodObservation pod) =>
        pod.NodeName.Length > 0 && view.Observation.FindNode(pod.NodeName) is not { IsReady: true };

    /// <summary>Returns the step that evicts or deletes a pod, so that its StatefulSet recreates it.</summary>
    public static ReplacePod Replace(ClusterView view, ShardRollout shard, PodObservation pod)
    {
        var member = view.Members.FirstOrDefault(member => member.Pod == pod);
        var version = member is null ? pod.Pod.Metadata.ResourceVersion : null;
        return new ReplacePod(
            view.Observation.Key.Namespace, pod.Name, pod.Uid, version, member?.MemberRef, shard.Reason)
        {
            Successor = new PodAdmissionCheck(ObjectReference.Of(shard.Set), pod.Name),

            // Delete the pod instead of evicting it while a scale-down has left surplus pods, as the
            // PodDisruptionBudget counts those too. A shard without replicas has no budget.
            DisruptionBudget = member is not null
                && pod.IsReady
                && view.Spec.ReplicasPerShard > 0
                && shard.Set.Spec?.Replicas <= view.Spec.ServersPerShard
                    ? shard.Set.Metadata.Name
                    : null,
        };
    }

    static Wait WaitForCopy(ClusterView view, VolumeReplacement pending) => new(
        "AwaitingWholeCopy",
        $"{pending.Pod.Name} may have the last copy of some keys. It is replaced ({pending.Reason}) when another pod "
        + $"leads shard {pending.Pod.Shard}, all slots are served, and none of its slots is being moved. "
        + "If every disk of a shard is gone for good, see AwaitingWholeCopy in docs/conditions.md",
        view.GossipInterval)
    {
        IsLocal = true,
    };
}
