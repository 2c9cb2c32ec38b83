using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Removes the replicas above <c>replicasPerShard</c>, the highest ordinals. A master among them first hands over to a
/// replica that stays. Only some shards do so at a time, as each handover briefly pauses clients.
/// </summary>
public static class RemoveReplicas
{
    /// <summary>The requeue interval while pods terminate. It can be long, as a watch reports their deletion.</summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(2);

    public static RuleResult Plan(ClusterView view)
    {
        var steps = new List<IStep>();
        var waits = new List<Wait>();
        var oversized = new List<V1StatefulSet>();
        var disrupted = 0;
        for (var shard = 0; shard < view.Spec.Shards; shard++)
        {
            if (view.StatefulSet(shard) is not { Metadata.DeletionTimestamp: null } set)
            {
                continue;
            }

            if (set.Spec?.Replicas > view.Spec.ServersPerShard)
            {
                oversized.Add(set);
            }
            else if (view.Observation.PodsOf(shard).FirstOrDefault(pod => IsSurplus(view, pod)) is { } terminating)
            {
                waits.Add(new Wait("FewerReplicas", $"{terminating.Name} is terminating", RequeueDelay));
                disrupted++;
            }
            else
            {
                steps.AddRange(RemoveClaims(view, set, shard));
            }
        }

        disrupted += oversized.Count(set => IsHandingOver(view, set));
        foreach (var set in oversized)
        {
            // A shard that waits for one of its replicas does not block the others.
            var result = Shrink(view, set);
            waits.AddRange(result.Waits);
            if (result.Steps.Count > 0
                && (disrupted < view.Spec.Update.MaxParallelShards || IsHandingOver(view, set)))
            {
                steps.AddRange(result.Steps);
                disrupted++;
            }
        }

        return new RuleResult(steps, waits, []);
    }

    /// <summary>
    /// Removes the surplus pods of a shard, after a handover if one of them is the master. The caller must ensure that
    /// the remaining pods are in sync, if they are running.
    /// </summary>
    public static RuleResult Remove(ClusterView view, V1StatefulSet set, Member master)
    {
        var podCount = view.Spec.ServersPerShard;
        var leaving = view.MembersOf(master.Shard).Where(member => IsSurplus(view, member.Pod)).ToList();
        var staying = view.MembersOf(master.Shard).Except(leaving).ToList();

        // If this pod restarted now, only the surplus ones would have all of the data.
        if (staying.Find(member => member.Server.Info is { IsAofEnabled: true, IsAofBehind: true }) is { } writing)
        {
            var message = $"shard {master.Shard} keeps its surplus replicas until {writing} has saved its data";
            return RuleResult.Of(new Wait("FewerReplicas", message, view.GossipInterval));
        }

        if (leaving.Contains(master))
        {
            var successors = staying.FindAll(member => !ExcludeReplicas.IsOlderThanItsMaster(view, member));
            return Handovers.Plan(view, set, master, successors, $"{master} is to be removed");
        }

        var annotations = new List<AnnotationChange>();
        if (view.Spec.Storage is { WhenScaled: VolumeRetention.Delete })
        {
            annotations.Add(ShardAnnotations.RetiredClaims.To(podCount));
        }

        var purpose =
            $"StatefulSet {set.Metadata.Name} runs {Plural.Of(podCount, "pod")} instead of {set.Spec!.Replicas}";
        var change = new ChangeStatefulSet(ObjectReference.Of(set), annotations, purpose)
        {
            Replicas = podCount,
            ResourceVersion = set.Metadata.ResourceVersion,
            Event = "FewerPods",
        };
        return RuleResult.Of(
            [new RetirePods(change, [.. leaving.Select(member => member.MemberRef)], MustBeEmpty: false)]);
    }

    static bool IsSurplus(ClusterView view, PodObservation pod) => pod.Ordinal >= view.Spec.ServersPerShard;

    /// <summary>Deletes the volumes of removed replicas if <c>whenScaled</c> was and still is Delete.</summary>
    static IReadOnlyList<IStep> RemoveClaims(ClusterView view, V1StatefulSet set, int shard)
    {
        if (!ShardAnnotations.RetiredClaims.IsOn(set))
        {
            return [];
        }

        if (ShardAnnotations.RetiredClaims.Read(set) is { } first
            && RetiredClaims.Delete(view, shard, Math.Max(first, set.Spec?.Replicas ?? 1)) is { Count: > 0 } deletions)
        {
            return deletions;
        }

        var purpose = $"record that shard {shard} has no more volumes to delete";
        var reference = ObjectReference.Of(set);
        return [new ChangeStatefulSet(reference, [ShardAnnotations.RetiredClaims.Removal], purpose)];
    }

    /// <summary>Whether a manual failover that the operator just requested in this shard may still succeed.</summary>
    static bool IsHandingOver(ClusterView view, V1StatefulSet set) =>
        Elections.UntilAttemptExpires(view, FailoverHistory.Of(set)) is not null;

    static RuleResult Shrink(ClusterView view, V1StatefulSet set)
    {
        var shard = ClusterMetadata.ShardOf(set.Metadata)!.Value;
        if (view.LeaderOf(shard) is not { } master)
        {
            return RuleResult.Nothing;
        }

        // Ordinals alone decide which pods stay, so all of those must be in sync before any other is removed.
        var lagging = Enumerable.Range(0, view.Spec.ServersPerShard)
            .Where(ordinal => !HasCopy(view, master, ordinal))
            .Select(ordinal => ClusterNames.Pod(view.Observation.Key.Name, shard, ordinal))
            .FirstOrDefault();
        if (lagging is null)
        {
            return Remove(view, set, master);
        }

        var message = $"shard {shard} keeps its surplus replicas until {lagging} is in sync: "
            + "one of them may have the only copy";
        return RuleResult.Of(new Wait("ReplicaNotInSync", message, view.GossipInterval));
    }

    static bool HasCopy(ClusterView view, Member master, int ordinal) =>
        view.MembersOf(master.Shard).FirstOrDefault(member => member.Ordinal == ordinal) is { } member
        && (member.Id == master.Id || ServerHealth.IsInSyncWithItsShard(view, member));
}
