using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Trials;

/// <summary>
/// Writes the trials to the ConfigMap, unless it has other trials than the plan saw: the cache may be behind, or
/// another operator at work. So no two servers try at once, and no harm is forgotten.
/// </summary>
/// <param name="Map">The ConfigMap.</param>
/// <param name="Before">The trials that the plan saw.</param>
/// <param name="After">The trials to note.</param>
/// <param name="Description">What the note says.</param>
public sealed record NoteTrials(ObjectReference Map, TrialNotes Before, TrialNotes After, string Description)
    : IObjectStep
{
    /// <summary>The RedisCluster that the plan saw. A former spec lacks the value that is being tried.</summary>
    public required V1ObjectMeta Resource { get; init; }

    bool ForgetsValue => Before.Trials.Any(trial => After.Find(trial.Field, trial.Fingerprint) is null);

    public static NoteTrials Of(ClusterView view, TrialNotes after, string description) =>
        new(ObjectReference.Of(view.ConfigMap!), TrialNotes.Of(view), after, description)
        {
            Resource = view.Observation.Cluster.Metadata,
        };

    public StepLabel Label => new("record-canaries");

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        var live = await api.GetAsync<V1ConfigMap>(Map.Namespace, Map.Name, cancellationToken);
        if (TrialNotes.Of(live).Text != Before.Text)
        {
            return StepOutcome.Skipped($"the canary tests on ConfigMap {Map} have changed meanwhile");
        }

        if (ForgetsValue
            && await LiveObjects.FindAsync<RedisCluster>(api, Resource, cancellationToken) is var cluster
            && cluster?.Metadata.Generation != Resource.Generation)
        {
            return StepOutcome.Skipped("the spec has changed meanwhile");
        }

        if (After.Text != Before.Text)
        {
            var metadata = NoteChanges.Patch([TrialNotes.Annotation.To(After)], live.Metadata.ResourceVersion);
            await Map.PatchAsync<V1ConfigMap>(api, metadata, spec: null, cancellationToken);
        }

        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Note<V1ConfigMap>(Map.Name, TrialNotes.Annotation.To(After));

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];
}
