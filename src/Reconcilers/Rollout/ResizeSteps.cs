using System.Text.Json;
using Slotwise.Kubernetes.Json;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Requests an in-place resize. The pod is annotated first, so that a reverted change finds it.</summary>
public sealed record ResizePod(
    ObjectReference Pod, ResizeAnnotation Annotation, V1ResourceRequirements Resources) : IStep
{
    const int MaxFailureLength = 300;

    /// <summary>
    /// A check that the ResourceQuota allows all pods to grow, so that the resize does not stop midway. Set only for
    /// the first pod that grows.
    /// </summary>
    public PodAdmissionCheck? Successors { get; init; }

    public IReadOnlyList<ServerReference> Servers => [];

    public StepLabel Label => new("resize-pod", Pod.Name);

    public string Description => $"resize pod {Pod} in place";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (Successors is not null && await Successors.FindRefusalAsync(context, cancellationToken) is { } refusal)
        {
            return refusal;
        }

        var api = context.Kubernetes;
        await Pod.AnnotateAsync<V1Pod>(api, ResizeAnnotation.Annotation.To(Annotation), cancellationToken);
        return await RequestAsync(api, Pod, Resources, cancellationToken) is { } failure
            ? await new FinishResize(Pod, Annotation with { Failure = failure }).ExecuteAsync(api, cancellationToken)
            : new(StepResult.Done, Description);
    }

    public void Project(ProjectedCluster cluster)
    {
        cluster.Change(Pod.Name, server => server.Pod = WithResources(server.Pod, Resources));
        new FinishResize(Pod, Annotation).Project(cluster);
    }

    /// <summary>Patches the pod's resize subresource. Returns the error if it is rejected, else null.</summary>
    internal static async Task<string?> RequestAsync(
        IKubernetesApi api, ObjectReference pod, V1ResourceRequirements resources, CancellationToken cancellationToken)
    {
        var container = new JsonObject
        {
            ["name"] = ClusterNames.RedisContainer,
            ["resources"] = JsonSerializer.SerializeToNode(resources, KubernetesJson.Default.V1ResourceRequirements),
        };
        var patch = new JsonObject
        {
            ["metadata"] = new JsonObject { ["uid"] = pod.Uid },
            ["spec"] = new JsonObject { ["containers"] = new JsonArray(container) },
        };
        try
        {
            await api.MergePatchAsync<V1Pod>(pod.Namespace, pod.Name, patch, V1Pod.Resize, cancellationToken);
            return null;
        }
        catch (KubernetesApiException error) when (error.IsInvalid || error.IsForbidden || error.IsNotFound)
        {
            return string.Concat(error.Message.ReplaceLineEndings(" ").Take(MaxFailureLength));
        }
    }

    internal static V1Pod WithResources(V1Pod pod, V1ResourceRequirements resources) => pod with
    {
        Spec = pod.Spec! with
        {
            Containers =
            [
                .. from one in pod.Spec.Containers
                   select one.Name == ClusterNames.RedisContainer ? one with { Resources = resources } : one,
            ],
        },
    };

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsChange<V1Pod>(Pod.Name, "the resources", "spec.resources") with { Text = Description }];
}

/// <summary>Gives a resized pod its new template stamp, or records why it could not be resized.</summary>
public sealed record FinishResize(ObjectReference Pod, ResizeAnnotation Annotation) : IObjectStep
{
    public StepLabel Label => new("finish-resize", Pod.Name);

    public string Description => $"record how the resize of {Pod} ended";

    AnnotationChange[] Changes => Annotation.Failure is null
        ? [
            ResizeAnnotation.Annotation.To(new(Annotation.BaseStamp)),
            PodAnnotations.TemplateStamp.To(Annotation.TargetStamp),
        ]
        : [ResizeAnnotation.Annotation.To(Annotation)];

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        await Pod.PatchAsync<V1Pod>(api, AnnotationChanges.Patch(Changes), spec: null, cancellationToken);
        return Annotation.Failure is null
            ? StepOutcome.Done("Resized", $"{Pod} has its new resources, without a restart")
            : StepOutcome.Done("NotResized", $"{Pod} cannot be resized in place: {Annotation.Failure}");
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(Pod.Name, server => server.Pod = server.Pod with
    {
        Metadata = server.Pod.Metadata.With(Changes),
    });

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];
}
