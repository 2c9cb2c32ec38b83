using Slotwise.Reconcilers.Projection;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Sets a note on an object; null removes the note.</summary>
public sealed record WriteNote<T>(ObjectReference Target, string Name, string? Value, string Description)
    : IObjectStep, IQuietRepair
    where T : KubernetesObject<T>, IKubernetesObject<T>
{
    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await Target.NoteAsync<T>(api, Name, Value, cancellationToken);
        return new StepOutcome(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster) => cluster.Objects.Note<T>(Target.Name, [new(Name, Value)]);
}
