using Slotwise.Reconcilers.Projection;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Sets or removes an annotation on an object.</summary>
public sealed record WriteNote<T>(ObjectReference Target, NoteChange Note, string Description)
    : IObjectStep, IQuietRepair
    where T : KubernetesObject<T>, IKubernetesObject<T>
{
    public StepLabel Label => new("annotate-object", Target.Name);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await Target.NoteAsync<T>(api, Note, cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Note<T>(Target.Name, Note);
}
