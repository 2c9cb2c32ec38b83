using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Updates the pod template of a StatefulSet. No pod is replaced until it is deleted (OnDelete).</summary>
/// <param name="Desired">The StatefulSet with the new template. The operator's other fields are unchanged.</param>
/// <param name="Set">The StatefulSet to update. A recreated one of the same name is left alone.</param>
/// <param name="ObservedGenerations">
/// The generations of all the cluster's StatefulSets, by UID. The step is skipped if any has changed: with a stale
/// cache, it could update a second shard before the pods of the previous one were replaced.
/// </param>
/// <param name="Successors">
/// The pods to dry-run. If the API server would reject them, the template is not changed, as the StatefulSet could not
/// recreate a pod that someone else deletes.
/// </param>
/// <param name="Reason">The human-readable reason for the change.</param>
public sealed record ChangeTemplate(
    V1StatefulSet Desired,
    ObjectReference Set,
    IReadOnlyDictionary<string, long?> ObservedGenerations,
    PodAdmissionCheck Successors,
    string Reason) : IStep
{
    /// <summary>The annotation that <c>kubectl rollout restart</c> sets on a pod template.</summary>
    const string RolloutRestart = "kubectl.kubernetes.io/restartedAt";

    /// <summary>The ephemeral storage that server pods request for what they write to the node's disk.</summary>
    public DiskRequest? Disk { get; init; }

    public IReadOnlyList<ServerReference> Servers => [];

    public StepLabel Label => new("change-template", Set.Name);

    public string Description => $"change the pod template of StatefulSet {Set}: {Reason}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            var options = new ListOptions { LabelSelector = $"{RedisClusterLabels.Cluster}={Cluster}", Limit = null };
            var sets = await context.Kubernetes.ListAsync<V1StatefulSet>(Set.Namespace, options, cancellationToken);
            if (sets.Items.FirstOrDefault(IsChanged) is { } changed)
            {
                return StepOutcome.Skipped($"StatefulSet {changed.Metadata.Name} was changed meanwhile");
            }

            if (sets.Items.FirstOrDefault(set => set.Metadata.Uid == Set.Uid) is not { } live)
            {
                return StepOutcome.Skipped($"StatefulSet {Set} is gone");
            }

            // The resourceVersion makes the API server reject the write if the StatefulSet has changed since the read.
            var metadata = Desired.Metadata with { Uid = Set.Uid, ResourceVersion = live.Metadata.ResourceVersion };

            // Dry-run first: webhooks may mutate the template, and pods are created from the result.
            var dryRun = new ApplyOptions { FieldManager = RedisClusterLabels.FieldManager, DryRun = true };
            var unversioned = Desired with { Metadata = metadata with { ResourceVersion = null } };
            var admitted = await context.Kubernetes.ApplyAsync(unversioned, dryRun, cancellationToken);
            if (await Successors.FindRefusalAsync(admitted, context, cancellationToken) is { } refusal)
            {
                return refusal;
            }

            var desired =
                Disk is null ? Desired : await Disk.AddToAsync(Desired, context.Kubernetes, cancellationToken);
            var applied = await new ObjectApplier(context.Kubernetes).ApplyIfChangedAsync(
                desired with { Metadata = metadata }, live: null, cancellationToken);
            return TemplateDrift.IsUnrecorded(applied.Object)
                ? StepOutcome.Done("TemplateChanged", $"the pod template of StatefulSet {Set} is changed: {Reason}")
                : await RecordRestoredAsync(applied.Object, context, cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            var outcome = LiveObjects.ToOutcome(e, Description);
            return outcome.Result != StepResult.Refused ? outcome : StepOutcome.Refused(
                $"{outcome.Message}; no pod is replaced: correct what the spec says of pods, such as spec.podTemplate, "
                + "or revert the change",
                "TemplateRefused");
        }
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Apply(Desired);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsChange<V1StatefulSet>(Set.Name, "the pod template", Reason)];

    bool IsChanged(V1StatefulSet set) => !ObservedGenerations.Contains(new(set.Metadata.Uid!, set.Metadata.Generation));

    /// <summary>
    /// Reports that a manual edit of the template was reverted, and records the template's hash again, because a
    /// webhook may have mutated it differently than the first time.
    /// </summary>
    async Task<StepOutcome> RecordRestoredAsync(
        V1StatefulSet set, StepContext context, CancellationToken cancellationToken)
    {
        var (reason, message) = set.Spec?.Template.Metadata?.Annotations?.ContainsKey(RolloutRestart) == true
            ? ("RestartNotDone", ExplainRestart())
            : ("TemplateRestored", $"the pod template of StatefulSet {Set} was changed by hand, and is restored");
        var step = new ChangeStatefulSet(Set, [TemplateDrift.AnnotationFor(set)], message) { Event = reason };
        return await step.ExecuteAsync(context.Kubernetes, cancellationToken);
    }

    string? Cluster => Desired.Metadata.Labels?.GetValueOrDefault(RedisClusterLabels.Cluster);

    string ExplainRestart() =>
        $"kubectl rollout restart of StatefulSet {Set} replaces no pod. "
        + "To replace all pods, each master after a handover, run "
        + $"kubectl annotate rediscluster.redis.slotwise.dev {Cluster} -n {Set.Namespace} "
        + $"--overwrite {RedisClusterAnnotations.Restart}=\"$(date)\"";
}
