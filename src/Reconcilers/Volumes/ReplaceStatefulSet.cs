using System.Text.Json;
using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>
/// Begins to recreate a StatefulSet: saves its successor on the ConfigMap, and deletes it with orphan propagation, so
/// its pods keep running. A later reconcile creates the successor. A StatefulSet that has changed since it was observed
/// is left alone, as the successor was built from its annotations.
/// </summary>
/// <param name="Live">The current StatefulSet, with the annotations that its successor is to have.</param>
/// <param name="ConfigMap">The ConfigMap. Its resourceVersion lets only one of several such steps succeed.</param>
/// <param name="OwnerChanges">
/// The steps that make the RedisCluster an owner of the pods. Otherwise nothing would delete them if the cluster is
/// deleted while they have no StatefulSet and no operator runs.
/// </param>
public sealed record ReplaceStatefulSet(
    V1StatefulSet Live,
    V1ObjectMeta ConfigMap,
    V1StatefulSet Successor,
    IReadOnlyList<ChangeOwners<V1Pod>> OwnerChanges,
    string Purpose) : IStep
{
    public const string Reason = "ReplacingStatefulSet";

    /// <summary>How often to recheck for a missing StorageClass, as the operator does not watch them.</summary>
    static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(10);

    /// <summary>
    /// A dry run of the first pod that the recreated StatefulSet will replace, to check that admission accepts it; null
    /// if all pods stay.
    /// </summary>
    public PodAdmissionCheck? NextPod { get; init; }

    /// <summary>A StorageClass that must exist because no volume of the cluster uses it yet; else null.</summary>
    public string? NewClass { get; init; }

    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Last;

    public StepLabel Label => new("replace-statefulset", Live.Metadata.Name);

    public string Description => $"recreate StatefulSet {Set}: {Purpose}";

    ObjectReference Set => ObjectReference.Of(Live);

    /// <summary>Plans to recreate a shard's StatefulSet with the claim template and pod template of the spec.</summary>
    public static RuleResult Plan(ClusterView view, ShardRollout shard) =>
        Plan(view, shard, view.Observation.Cluster, shard.LazyTemplate);

    /// <summary>Plans to recreate a shard's StatefulSet as if <c>spec.storage</c> were not set.</summary>
    public static RuleResult PlanWithoutVolumes(ClusterView view, ShardRollout shard)
    {
        var cluster = view.Observation.Cluster with { Spec = view.Spec with { Storage = null } };
        return InvalidSpec.Of(view).Count > 0
            ? RuleResult.Nothing
            : Plan(view, shard, cluster, new(() => RolloutState.Of(view).TemplateOf(cluster, shard.Shard)));
    }

    static RuleResult Plan(ClusterView view, ShardRollout shard, RedisCluster cluster, Lazy<V1PodTemplateSpec> template)
    {
        var built = StatefulSets.Build(cluster, shard.Shard);
        if (view.ConfigMap is not { } map || SavedStatefulSet.Annotation.IsOn(map))
        {
            return RuleResult.Of(new Wait(Reason, Describe(built), view.GossipInterval));
        }

        if (UntilFailoverForgotten(view, shard.Set) is { } remaining)
        {
            var why = $"{Describe(built)}, when the servers have forgotten its last failover";
            return RuleResult.Of(new Wait(Reason, why, remaining));
        }

        var spec = built.Spec! with { Template = template.Value, Replicas = shard.Set.Spec!.Replicas };
        var outdated = VolumeChange.FindOutdated(view, shard.Shard).Select(claim => claim.Metadata.Uid!).ToList();
        var annotated = shard.Set.Metadata.With(
            ShardAnnotations.OutdatedClaims.To(outdated is [] ? null : outdated),
            VolumeSettings.Former.To(FindFormerStorage(view, shard)),
            ShardAnnotations.UpdateReason.To(
                shard.NeedsUpdate ? shard.Reason : ShardAnnotations.UpdateReason.Read(shard.Set)));
        var step = new ReplaceStatefulSet(
            shard.Set with { Metadata = annotated },
            map.Metadata,
            built with { Spec = spec },
            [.. OwnPods(view, shard.Shard)],
            VolumeChange.Describe(shard.Set, cluster.Spec.Storage))
        {
            NextPod = shard.Outdated is [var next, ..]
                ? new(ObjectReference.Of(shard.Set), next.Name) { HasNewClaim = true }
                : null,
            NewClass = FindNewClass(view, cluster.Spec.Storage?.StorageClassName),
        };
        return RuleResult.Of([step]);
    }

    /// <summary>
    /// Returns the class and size to roll back to if the new volumes fail. If the user edits the spec again midway,
    /// they stay those from before the first edit.
    /// </summary>
    static VolumeSettings? FindFormerStorage(ClusterView view, ShardRollout shard) =>
        VolumeChange.HasBegun(view, shard.Shard) ? VolumeSettings.Former.Read(shard.Set)
        : shard.Outdated.Count > 0 ? VolumeSettings.Of(shard.Set)
        : null;

    /// <summary>
    /// Returns the class to check, or null if a bound PVC uses it: static PVs need no StorageClass object, and a revert
    /// to them must work.
    /// </summary>
    static string? FindNewClass(ClusterView view, string? name) =>
        name is null or "" || view.Observation.Objects.Claims.Any(claim =>
            claim.Status?.Phase == "Bound" && claim.Spec?.StorageClassName == name) ? null : name;

    public static string Describe(V1StatefulSet set) => $"StatefulSet {set.Metadata.Name} is recreated "
        + $"{(VolumeClaims.SizeOf(set) is { } size ? $"with volumes of {size}" : "without volumes")}, "
        + "while its pods keep running";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var api = context.Kubernetes;
        if (await RefuseSuccessorAsync(context, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        var options = new DeleteOptions
        {
            PreconditionUid = Set.Uid,
            PreconditionResourceVersion = Live.Metadata.ResourceVersion,
            PropagationPolicy = "Orphan",
        };
        try
        {
            foreach (var step in OwnerChanges)
            {
                await step.ExecuteAsync(api, cancellationToken);
            }

            var saved = AnnotationChanges.Patch(
                [SavedStatefulSet.AnnotationFor(Successor, Live)], ConfigMap.ResourceVersion);
            await ObjectReference.Of(ConfigMap).PatchAsync<V1ConfigMap>(api, saved, spec: null, cancellationToken);
            await api.DeleteAsync<V1StatefulSet>(Set.Namespace, Set.Name, options, cancellationToken);
            return StepOutcome.Done(
                "StatefulSetReplaced", $"StatefulSet {Set} is recreated while its pods keep running: {Purpose}");
        }
        catch (KubernetesApiException e) when (e.IsNotFound || e.IsConflict)
        {
            return StepOutcome.Skipped($"StatefulSet {Set}, a pod of it or the ConfigMap was changed meanwhile");
        }
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Objects.Apply(Successor);
        cluster.Objects.Annotate<V1StatefulSet>(
            Set.Name,
            ShardAnnotations.SeenTemplate.Removal,
            ShardAnnotations.OutdatedClaims.To(ShardAnnotations.OutdatedClaims.Read(Live)),
            ShardAnnotations.UpdateReason.To(ShardAnnotations.UpdateReason.Read(Live)));
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsChange<V1StatefulSet>(Set.Name, "the PVC template", Purpose)];

    /// <summary>
    /// Returns how long to delay recreating the StatefulSet after the shard's last failover; null for no delay. Its
    /// annotations record that failover and are briefly missing on the new one, but the operator must know of the
    /// failover for as long as it affects the servers' elections (law 13).
    /// </summary>
    static TimeSpan? UntilFailoverForgotten(ClusterView view, V1StatefulSet set)
    {
        var memory = HandoverLimits.CandidateCooldownFactor * RedisConfig.NodeTimeout(view.Spec);
        var remaining = FailoverHistory.Of(set).Last?.At + memory - view.Observation.At;
        return remaining > TimeSpan.Zero ? remaining : null;
    }

    static IEnumerable<ChangeOwners<V1Pod>> OwnPods(ClusterView view, int shard) =>
        from pod in view.Observation.PodsOf(shard)
        let cluster = view.Observation.Cluster
        where !pod.Pod.Metadata.IsOwnedBy(cluster.Metadata.Uid)
        select new ChangeOwners<V1Pod>(
            pod.Pod.Metadata,
            [.. pod.Pod.Metadata.OwnerReferences ?? [], ClusterMetadata.Owner(cluster)],
            $"delete {pod.Name} with the cluster, even while it has no StatefulSet");

    /// <summary>Checks by dry runs that the new StatefulSet would work. Returns a refusal if not, else null.</summary>
    public async Task<StepOutcome?> RefuseSuccessorAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (await IsClassMissingAsync(context.Kubernetes, cancellationToken))
        {
            var message = $"spec.storage.storageClassName is {NewClass}, but no StorageClass has that name. No volume "
                + "is replaced: choose a name from kubectl get storageclass, or create that class";
            return StepOutcome.Refused(message, "StorageClassMissing") with { RetryAfter = RecheckInterval };
        }

        // If admission mutated the claim template, the StatefulSet would be recreated endlessly.
        var admittedSet = await DryRunSuccessorAsync(context.Kubernetes, cancellationToken);
        var (wanted, admitted) = (VolumeClaims.TemplateOf(Successor), VolumeClaims.TemplateOf(admittedSet));
        if (wanted?.Spec?.StorageClassName != admitted?.Spec?.StorageClassName
            || (wanted is not null && !DesiredState.IsSatisfiedBy(ToJson(wanted), ToJson(admitted!))))
        {
            return StepOutcome.Refused(
                $"a webhook would change the PVC template of StatefulSet {Set} to "
                + $"{VolumeClaims.SizeOf(admittedSet)} of class {admitted?.Spec?.StorageClassName ?? "default"}: "
                + "ask for that in spec.storage, or exempt the cluster from the webhook",
                "TemplateRefused");
        }

        return NextPod is null
            ? null
            : await NextPod.FindRefusalAsync(admittedSet with { Metadata = Live.Metadata }, context, cancellationToken);

        static JsonNode? ToJson(V1PersistentVolumeClaim claim) =>
            JsonSerializer.SerializeToNode(claim, V1PersistentVolumeClaim.JsonTypeInfo);
    }

    /// <summary>
    /// Whether the StorageClass <see cref="NewClass"/> does not exist. False without RBAC to read it: the first pod
    /// that gets a new volume then reveals it.
    /// </summary>
    async Task<bool> IsClassMissingAsync(IKubernetesApi api, CancellationToken token)
    {
        try
        {
            return NewClass is not null
                && await LiveObjects.FindAsync<V1StorageClass>(api, new() { Name = NewClass }, token) is null;
        }
        catch (KubernetesApiException e) when (e.IsForbidden)
        {
            return false;
        }
    }

    /// <summary>
    /// Dry-runs the new StatefulSet, and returns it as admitted. A policy added since the old StatefulSet was created
    /// could reject it, and orphan the pods forever. The dry run has an unused name, as some policies apply only on
    /// creation.
    /// </summary>
    async Task<V1StatefulSet> DryRunSuccessorAsync(IKubernetesApi kubernetes, CancellationToken cancellationToken)
    {
        var dryRunSet = Successor with { Metadata = Successor.Metadata with { Name = $"{Set.Name}-trial" } };
        try
        {
            var options = new ApplyOptions { FieldManager = RedisClusterLabels.FieldManager, DryRun = true };
            return await kubernetes.ApplyAsync(dryRunSet, options, cancellationToken);
        }
        catch (KubernetesApiException e)
            when (e.IsForbidden && e.Message.Contains("exceeded quota", StringComparison.Ordinal))
        {
            // The dry run counts as an extra StatefulSet. Deleting the old one will free its quota first.
            return Successor;
        }
    }
}
