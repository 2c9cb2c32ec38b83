using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.PodReplacement;

/// <summary>
/// Replaces a replica so that it moves to another node, if the cluster would not survive the loss of a node or zone and
/// handovers cannot fix that. This happens after all nodes were drained in turn, or when a zone is added late.
/// </summary>
/// <remarks>
/// The scheduler places the new pod, preferring empty nodes. If that does not help, retries back off.
/// </remarks>
public static class MoveReplicas
{
    public static RuleResult Plan(ClusterView view)
    {
        if (view.StatefulSet(0) is not { } set || !IsClusterHealthy(view))
        {
            return RuleResult.Nothing;
        }

        var annotation = RescheduleAnnotation.Annotation.Read(set);
        var moves = IsAllowed(view) ? Find(view) : [];
        if (moves is not [{ Risk: var risk }, ..])
        {
            return annotation is null ? RuleResult.Nothing : RuleResult.Of([Annotate(set, null)]);
        }

        if (annotation is null || risk < annotation.Risk)
        {
            return RuleResult.Of([Annotate(set, new(risk, Attempts: 0, view.Observation.At))]);
        }

        var step = annotation.IsDue(view.Observation.At)
            ? moves.Select(move => Replace(view, move)).OfType<ReplacePod>().MinBy(one => one.Claim is not null)
            : null;
        if (step is null)
        {
            return RuleResult.Nothing;
        }

        var next = annotation with { Attempts = annotation.Attempts + 1, Since = view.Observation.At };
        var named = view.Spec.Storage?.StorageClassName;
        var storageClass = step.Claim is null
            ? null
            : named ?? view.Observation.ClaimOf(step.Name)!.Spec?.StorageClassName;
        return RuleResult.Of(
            [new MoveReplica(Annotate(set, next), step, storageClass, IsClassNamed: named is not null)]);
    }

    /// <summary>Whether the operator may on its own reschedule replicas, to spread them over nodes and zones.</summary>
    public static bool IsAllowed(ClusterView view) => view.Spec is { Scheduling.Respread: true, Update.Paused: false };

    /// <summary>Returns the replica moves that would lower the placement risk, the best first.</summary>
    public static List<ReplicaMove> Find(ClusterView view)
    {
        if (!IsClusterHealthy(view))
        {
            return [];
        }

        var seen = view.Observation;
        var masters = Enumerable.Range(0, view.Spec.Shards).Select(shard => view.MasterOf(shard)!).ToList();
        var shards = masters.ConvertAll(master => new ShardLocations(
            PlaceOf(master), [.. view.ReplicasOf(master.Id).Select(PlaceOf)]));
        var placement = new PlacementRisk(shards, CountTolerableFailures(view.Spec));
        if (placement.Risk == 0)
        {
            return [];
        }

        var targets = FindTargets(view);
        return
        [
            .. from master in masters
               from replica in view.ReplicasOf(master.Id)
               from target in targets
               let after = placement.After(master.Shard, PlaceOf(replica), Place(view, NodeObservation.Of(target)))
               where after < placement.Risk
               orderby after
               select new ReplicaMove(replica, target, placement.Risk),
        ];

        PodLocation PlaceOf(Member member) =>
            Place(view, seen.FindNode(member.Pod.NodeName) ?? new(member.Pod.NodeName, null, false, null));
    }

    static PodLocation Place(ClusterView view, NodeObservation node) => new(
        view.Spec.Scheduling.Hosts == Spread.None ? null : node.Name,
        view.Spec.Scheduling.Zones == Spread.None || !view.Observation.HasZones ? null : node.Zone);

    static bool IsClusterHealthy(ClusterView view) => view is { IsFormed: true, Spec.ReplicasPerShard: > 0 }
        && Enumerable.Range(0, view.Spec.Shards).All(shard => view.MasterOf(shard) is not null)
        && view.Members.All(member => ServerHealth.IsFullyReady(view, member));

    /// <summary>
    /// Returns how many masters may fail at once. With under three shards, no placement keeps quorum.
    /// </summary>
    static int CountTolerableFailures(RedisClusterSpec spec) => spec.Shards < 3 ? spec.Shards
        : EvenSplitProof.Covers(spec, spec.Shards / 2, spec.Shards) ? spec.Shards / 2
        : (spec.Shards - 1) / 2;

    /// <summary>
    /// Returns the nodes that a replica could move to: in each zone, the two eligible ones with the fewest pods. There
    /// are two because one of them may run the replica's master.
    /// </summary>
    static List<V1Node> FindTargets(ClusterView view)
    {
        var pods = view.Observation.Pods.ToLookup(pod => pod.NodeName);
        return
        [
            .. from node in view.Observation.AllNodes.Value
               where IsEligible(view, node)
               orderby pods[node.Metadata.Name!].Count()
               group node by NodeObservation.ZoneOf(node) into zone
               from node in zone.Take(2)
               select node,
        ];
    }

    static bool IsEligible(ClusterView view, V1Node node) =>
        view.StatefulSet(0)?.Spec?.Template.Spec is { } pod && NodeFit.CanSchedule(node, pod);

    /// <summary>
    /// Returns the step that replaces a replica's pod so that it lands on another node; null if the new pod might get
    /// no node or no volume, or if the replica must stay for now.
    /// </summary>
    static ReplacePod? Replace(ClusterView view, ReplicaMove move)
    {
        var (seen, pod) = (view.Observation, move.Replica.Pod);
        if (RolloutState.Of(view).Find(pod.Shard) is not { } shard
            || !seen.AllNodes.Value.Any(node => node.Metadata.Name == pod.NodeName && IsEligible(view, node)))
        {
            return null;
        }

        var (claim, place) = (seen.ClaimOf(pod.Name), seen.VolumeAffinities.GetValueOrDefault(pod.Name));
        var keepsVolume = !view.HasVolume(pod) || (place is not null && NodeFit.Matches(move.Target, place.Required));
        var request = new ReplacementRequest(shard, pod, ReplacementClass.Optional, VolumeReplacement.MoveReason)
        {
            Volume = keepsVolume ? null : new(pod, claim, DeletionCause.Move),
        };
        return keepsVolume || (place is not null && CanBeReprovisioned(shard, claim!))
            ? ReplacementGate.Decide(view, request).Steps.OfType<ReplacePod>().FirstOrDefault()
            : null;
    }

    /// <summary>Whether a moved replica would get an equivalent new volume on whichever node it lands.</summary>
    static bool CanBeReprovisioned(ShardRollout shard, V1PersistentVolumeClaim claim) =>
        VolumeClaims.HasSelectedNode(claim) && VolumeClaims.RequestOf(claim) <= VolumeClaims.SizeOf(shard.Set);

    static ChangeStatefulSet Annotate(V1StatefulSet set, RescheduleAnnotation? annotation) =>
        new(
            ObjectReference.Of(set),
            [RescheduleAnnotation.Annotation.To(annotation)],
            "record whether a replica is to move")
        {
            IsClusterWide = true,
        };
}

/// <summary>
/// A proposed move of a replica to another Kubernetes node. <c>Risk</c> scores how vulnerable the cluster is to the
/// loss of a node or zone before the move.
/// </summary>
public sealed record ReplicaMove(Member Replica, V1Node Target, int Risk);
