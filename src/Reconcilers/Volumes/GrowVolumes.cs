using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Expands PVCs to the size in the spec, and sets whether they are deleted with the cluster. Neither disrupts a pod.
/// PVCs grow even in an unhealthy cluster, as a full volume may be the cause. Future PVCs get the new size through
/// <see cref="RecreateStatefulSets"/>, once the cluster is settled.
/// </summary>
public static class GrowVolumes
{
    /// <summary>The requeue delay in case a watch event about the progress of an expansion is lost.</summary>
    static readonly TimeSpan RequeueDelay = TimeSpan.FromSeconds(5);

    /// <summary>
    /// How long a volume must be reported as full before it grows. Servers check their volumes every 10 s, so a newer
    /// report may still refer to the previous size.
    /// </summary>
    static readonly TimeSpan FullBeforeGrowing = TimeSpan.FromSeconds(30);

    public static RuleResult Plan(ClusterView view)
    {
        if (view.Spec.Storage is not { } storage)
        {
            return RuleResult.Nothing;
        }

        var wanted = FindSize(view, storage);
        var steps = new List<IStep>();
        var waits = new List<Wait>();
        var growing = new List<V1PersistentVolumeClaim>();
        var claims = view.Observation.Objects.Claims
            .Where(claim => claim.Metadata.DeletionTimestamp is null)
            .OrderBy(claim => claim.Metadata.Name, StringComparer.Ordinal);
        var podsByClaim = FindPodsByClaim(view);
        foreach (var claim in claims)
        {
            var isUsed = podsByClaim.Contains(claim.Metadata.Name!);
            if (ChangeOwner(view, claim, isUsed) is { } change)
            {
                steps.Add(change);
            }

            if (!isUsed
                || claim.Status?.Phase != "Bound"
                || WillBeReplaced(view, podsByClaim[claim.Metadata.Name!].First()))
            {
                continue;
            }

            if (VolumeClaims.RequestOf(claim) < wanted)
            {
                growing.Add(claim);
            }
            else if (VolumeClaims.CapacityOf(claim) < wanted)
            {
                var size = $"{VolumeClaims.CapacityOf(claim)} of {wanted}";
                var why = $"PVC {claim.Metadata.Name} has {size}{Progress(claim)}";
                waits.Add(new Wait("GrowingVolumes", why, RequeueDelay) { IsLocal = true });
            }
        }

        if (growing.Count > 0)
        {
            var smaller = growing.Select(ObjectReference.Of).ToList();
            var before = VolumeClaims.RequestOf(growing[0])!.Value;
            steps.Add(new GrowClaims(smaller, wanted, before)
            {
                IsAutomatic = wanted > storage.Size,
            });
        }

        return new RuleResult(steps, waits, []);
    }

    /// <summary>
    /// Whether the pod's volume is about to be replaced, and so need not be expanded. One that is filling up is
    /// expanded anyway.
    /// </summary>
    static bool WillBeReplaced(ClusterView view, PodObservation pod) =>
        pod is { Server.Volume: VolumeLevel.Normal } or { IsTerminating: true } or { NeverStarted: true }
        && RolloutState.Of(view).Find(pod.Shard)?.VolumeReplacementOf(pod) is not null;

    /// <summary>
    /// Returns the size that all PVCs should have: <c>storage.size</c>, unless <c>maxSize</c> lets them grow. Then it
    /// is the size of the largest PVC, plus 50% once that one is full, up to <c>maxSize</c>.
    /// </summary>
    static Quantity FindSize(ClusterView view, RedisClusterStorage storage)
    {
        var (seen, size) = (view.Observation, view.LargestVolume ?? storage.Size);
        if (seen.At - seen.Usage.VolumesFullSince >= FullBeforeGrowing && VolumeReport.FindLargestFull(seen) is { } full
            && full >= size)
        {
            size = $"{Math.Ceiling(full.Amount * 1.5m / (1 << 20))}Mi";
        }

        return storage.MaxSize is not { } max || size <= storage.Size ? storage.Size : size < max ? size : max;
    }

    /// <summary>
    /// Returns the existing, desired pods by PVC name. Other PVCs are left alone: they may belong to an earlier cluster
    /// of this name, whose data must not be deleted with this one.
    /// </summary>
    static ILookup<string, PodObservation> FindPodsByClaim(ClusterView view) => view.Observation.Pods
        .Where(pod => pod.Shard < view.Spec.Shards && pod.Ordinal < view.Spec.ServersPerShard)
        .ToLookup(pod => ClusterNames.Claim(view.Observation.Key.Name, pod.Shard, pod.Ordinal));

    /// <summary>
    /// Adds or removes the cluster as an owner of the PVC, according to <c>storage.whenDeleted</c>. This is done in
    /// advance, so deleting the cluster needs no operator. PVCs of removed pods keep their owner, as with a
    /// StatefulSet.
    /// </summary>
    static ChangeOwners<V1PersistentVolumeClaim>? ChangeOwner(
        ClusterView view, V1PersistentVolumeClaim claim, bool isUsed)
    {
        var cluster = view.Observation.Cluster;
        var isOwned = claim.Metadata.IsOwnedBy(cluster.Metadata.Uid);
        var shouldBeOwned =
            ClaimDeletion.Decide(view, claim, pod: null, DeletionCause.ClusterDeletion) == DeletionVerdict.Allowed;
        if (isOwned == shouldBeOwned || (shouldBeOwned && (!isUsed || VolumeClaims.WillBeDeleted(claim, cluster))))
        {
            return null;
        }

        var others = (claim.Metadata.OwnerReferences ?? []).Where(owner => owner.Uid != cluster.Metadata.Uid);
        var name = claim.Metadata.Name;
        return shouldBeOwned
            ? new(claim.Metadata, [.. others, ClusterMetadata.Owner(cluster)], $"delete PVC {name} with the cluster")
            : new(claim.Metadata, [.. others], $"keep PVC {name} when the cluster is deleted");
    }

    /// <summary>Formats the PVC's true conditions, such as a file system resize that awaits a pod restart.</summary>
    static string Progress(V1PersistentVolumeClaim claim) => string.Concat(
        from condition in claim.Status?.Conditions ?? []
        where condition.Status == "True"
        let message = string.IsNullOrEmpty(condition.Message) ? "" : $": {condition.Message}"
        select $"; {condition.Type}{message}");
}

/// <summary>
/// Requests the expansion of PVCs, one after the other. It stops at the first rejection, as the others would be
/// rejected too, so a StorageClass that does not allow expansion leaves the cluster unchanged.
/// </summary>
/// <param name="Before">The current request of the first PVC.</param>
public sealed record GrowClaims(IReadOnlyList<ObjectReference> Claims, Quantity Size, Quantity Before) : IObjectStep
{
    public bool IsAutomatic { get; init; }

    public StepLabel Label => new("grow-pvcs", Claims.Select(claim => claim.Name));

    public string Description => Claims.Count == 1
        ? $"grow PVC {Claims[0]} to {Size}"
        : $"grow {Claims.Count} PVCs to {Size}";

    string Field => IsAutomatic ? "spec.storage.maxSize" : "spec.storage.size";

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        foreach (var claim in Claims)
        {
            var resources = new JsonObject { ["requests"] = new JsonObject { ["storage"] = Size.ToString() } };
            try
            {
                var spec = new JsonObject { ["resources"] = resources };
                await claim.PatchAsync<V1PersistentVolumeClaim>(api, [], spec, cancellationToken);
            }
            catch (KubernetesApiException e) when ((e.IsForbidden && !e.IsNamespaceTerminating) || e.IsInvalid)
            {
                return StepOutcome.Refused(Explain(claim, e.Message), "VolumesNotGrown");
            }
        }

        var claims = string.Join(", ", Claims);
        return StepOutcome.Done("VolumesGrown", $"asked for volumes of {Size} instead of {Before}: {claims}");
    }

    public void Project(ProjectedCluster cluster)
    {
        var size = VolumeClaims.StorageRequest(Size);
        foreach (var grown in Claims)
        {
            cluster.Objects.Change<V1PersistentVolumeClaim>(grown.Name, claim => claim with
            {
                Spec = claim.Spec! with { Resources = new V1ResourceRequirements { Requests = size } },
                Status = claim.Status! with { Capacity = size },
            });
        }

        cluster.Servers.ToList().ForEach(server => server.Volume = default(VolumeLevel));
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) => Claims.Select(claim =>
        this.AsChange<V1PersistentVolumeClaim>(claim.Name, "the size", IsAutomatic ? Field : $"{Field} is {Size}"));

    string Explain(ObjectReference claim, string refusal)
    {
        var alternative = IsAutomatic
            ? ", or remove that field"
            : $", or set spec.storage.size back to {Before}, or give each pod a new volume with slotwise replace";
        return $"{Field} {(IsAutomatic ? "allows " : "")}{Size}: "
            + $"PVC {claim} stays at {Before}: {refusal}. The cluster keeps running. "
            + "Allow it in the StorageClass (allowVolumeExpansion: true) and in the namespace (ResourceQuota)"
            + alternative;
    }
}
