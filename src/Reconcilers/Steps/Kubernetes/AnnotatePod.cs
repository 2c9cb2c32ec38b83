using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Sets or removes an annotation of a pod.</summary>
public sealed record AnnotatePod(ObjectReference Pod, AnnotationChange Change, string Description, StepOutcome Done)
    : IObjectStep
{
    /// <summary>The annotations whose changes are too routine for <c>slotwise plan</c> to list.</summary>
    static readonly StoredValue[] Routine =
        [FileSyncRequest.Files, FileSyncRequest.Credentials, FailedStart.Annotation, PodAnnotations.UnreadySince];

    public StepLabel Label => new("annotate-pod", Pod.Name);

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await Pod.AnnotateAsync<V1Pod>(api, Change, cancellationToken);
        return Done;
    }

    public void Project(ProjectedCluster cluster)
    {
        if (Change.Text is null)
        {
            cluster.Change(Pod.Name, server =>
                server.Pod = server.Pod with { Metadata = server.Pod.Metadata.With(Change) });
        }

        if (Change.Name == FileSyncRequest.Credentials.Name)
        {
            // Simulate that the kubelet updates the mounted Secret, and that the probe reports its new version.
            var stamp = FileSyncRequest.Credentials.Codec.Read(Change.Text)?.Stamp;
            var title = $"{{title}} {{listen-addr}} {{server-mode}} files {stamp}";
            cluster.Change(Pod.Name, server =>
                server.Config = ProjectedObjects.With(server.Config, [new(VolumeReport.Directive, title)]));
        }
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        Array.Exists(Routine, routine => routine.Name == Change.Name) ? [] : [this.AsRepair()];
}
