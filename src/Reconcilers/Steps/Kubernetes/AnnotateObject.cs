using Slotwise.Reconcilers.Projection;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Sets or removes an annotation on an object.</summary>
public sealed record AnnotateObject<T>(ObjectReference Target, AnnotationChange Change, string Description)
    : IObjectStep, IQuietRepair
    where T : KubernetesObject<T>, IKubernetesObject<T>
{
    public StepLabel Label => new("annotate-object", Target.Name);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await Target.AnnotateAsync<T>(api, Change, cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Annotate<T>(Target.Name, Change);
}
