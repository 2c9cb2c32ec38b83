using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Gives a StatefulSet another pod template. That replaces no pod: the StatefulSet waits until one is deleted.
/// </summary>
/// <param name="Desired">The StatefulSet with the template, and everything else of it that is ours as it is.</param>
/// <param name="Set">The StatefulSet; a successor of the same name is left alone.</param>
/// <param name="Observed">
/// The generations of all StatefulSets of the cluster, by uid. Which shard's turn it is follows from all of them: with
/// a stale cache the template of another shard would be changed before the pods of the last one were replaced.
/// </param>
/// <param name="Successors">
/// The pods of the template. It stays as it is if the API server would refuse them, as the StatefulSet could not bring
/// back a pod that somebody else deletes.
/// </param>
/// <param name="Reason">Why, for people.</param>
public sealed record ChangeTemplate(
    V1StatefulSet Desired,
    ObjectReference Set,
    IReadOnlyDictionary<string, long?> Observed,
    NewPods Successors,
    string Reason) : IStep
{
    /// <summary>What <c>kubectl rollout restart</c> writes on a pod template.</summary>
    const string RolloutRestart = "kubectl.kubernetes.io/restartedAt";

    /// <summary>What the pods write to their host.</summary>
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

            // With the resourceVersion the API server refuses the write if the set has changed since it was read.
            var metadata = Desired.Metadata with { Uid = Set.Uid, ResourceVersion = live.Metadata.ResourceVersion };

            // Webhooks may change the template, and pods are made from the result.
            var dryRun = new ApplyOptions { FieldManager = RedisClusterLabels.FieldManager, DryRun = true };
            var unversioned = Desired with { Metadata = metadata with { ResourceVersion = null } };
            var outlook = await context.Kubernetes.ApplyAsync(unversioned, dryRun, cancellationToken);
            if (await Successors.RefuseAsync(outlook, context, cancellationToken) is { } refusal)
            {
                return refusal;
            }

            var desired =
                Disk is null ? Desired : await Disk.AddToAsync(Desired, context.Kubernetes, cancellationToken);
            var applied = await new ObjectApplier(context.Kubernetes).ApplyIfChangedAsync(
                desired with { Metadata = metadata }, live: null, cancellationToken);
            return SeenTemplate.IsNew(applied.Object)
                ? StepOutcome.Done("TemplateChanged", $"the pod template of StatefulSet {Set} is changed: {Reason}")
                : await NoteRestoredAsync(applied.Object, context, cancellationToken);
        }
        catch (KubernetesApiException e)
        {
            var outcome = LiveObjects.Explain(e, Description);
            return outcome.Result != StepResult.Refused ? outcome : StepOutcome.Refused(
                $"{outcome.Message}; no pod is replaced: correct what the spec says of pods, such as spec.podTemplate, "
                + "or revert the change",
                "TemplateRefused");
        }
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Apply(Desired);

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.Changes<V1StatefulSet>(Set.Name, "the pod template", Reason)];

    bool IsChanged(V1StatefulSet set) => !Observed.Contains(new(set.Metadata.Uid!, set.Metadata.Generation));

    /// <summary>
    /// The template is the same as before and only undoes a change by hand. A webhook may make something else of it
    /// than the first time, so that is noted anew.
    /// </summary>
    async Task<StepOutcome> NoteRestoredAsync(
        V1StatefulSet set, StepContext context, CancellationToken cancellationToken)
    {
        var (reason, message) = set.Spec?.Template.Metadata?.Annotations?.ContainsKey(RolloutRestart) == true
            ? ("RestartNotDone", ExplainRestart())
            : ("TemplateRestored", $"the pod template of StatefulSet {Set} was changed by hand, and is restored");
        var step = new ChangeStatefulSet(Set, [SeenTemplate.NoteFor(set)], message) { Event = reason };
        return await step.ExecuteAsync(context.Kubernetes, cancellationToken);
    }

    string? Cluster => Desired.Metadata.Labels?.GetValueOrDefault(RedisClusterLabels.Cluster);

    string ExplainRestart() =>
        $"kubectl rollout restart of StatefulSet {Set} replaces no pod. "
        + "To replace all pods, each master after a handover, run "
        + $"kubectl annotate rediscluster.redis.slotwise.dev {Cluster} -n {Set.Namespace} "
        + $"--overwrite {RedisClusterAnnotations.Restart}=\"$(date)\"";
}
