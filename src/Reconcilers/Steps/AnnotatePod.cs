using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Sets an annotation of a pod; null removes it.</summary>
public sealed record AnnotatePod(ObjectReference Pod, string Name, string? Value, string Description, StepOutcome Done)
    : IObjectStep
{
    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await Pod.NoteAsync<V1Pod>(api, Name, Value, cancellationToken);
        return Done;
    }

    public void Project(ProjectedCluster cluster)
    {
        if (Value is null)
        {
            cluster.Change(Pod.Name, node => node.Pod = node.Pod with
            {
                Metadata = node.Pod.Metadata with
                {
                    Annotations = ProjectedObjects.With(node.Pod.Metadata.Annotations, [new(Name, null)]),
                },
            });
        }

        if (Name == ClusterMetadata.CredentialsAnnotation)
        {
            // The kubelet brings the files, and the probe reports their stamp.
            var title = $"{{title}} {{listen-addr}} {{server-mode}} files {Value?.Split(' ')[0]}";
            cluster.Change(Pod.Name, node =>
                node.Config = ProjectedObjects.With(node.Config, [new(VolumeReport.Directive, title)]));
        }
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) => Name is ClusterMetadata.FilesAnnotation
        or ClusterMetadata.FailedWithAnnotation or ClusterMetadata.CredentialsAnnotation ? [] : [this.Repairs()];
}
