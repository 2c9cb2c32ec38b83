using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Raises a master's memory to that of the new template in place, so that it can fork for the full syncs of replaced
/// replicas. The pod keeps its old template stamp, so the rolling update still replaces it later.
/// </summary>
public sealed record RaiseMasterMemory(ObjectReference Pod, V1ResourceRequirements Resources) : IObjectStep
{
    const string Memory = "memory";

    public StepLabel Label => new("grow-master", Pod.Name);

    public string Description => $"raise the memory limit of {Pod} in place";

    /// <summary>
    /// Returns the step that raises a master's memory limit in place; null if the template's limit is no higher or is
    /// still too low for a fork, or if the pod cannot be resized without a restart.
    /// </summary>
    public static RaiseMasterMemory? Find(Member master, V1PodTemplateSpec template)
    {
        var present = PodResize.ContainerOf(master.Pod)?.Resources;
        var wanted = PodTemplates.RedisOf(template)?.Resources;
        var limit = RedisConfig.MemoryLimit(wanted);
        if (master.Pod.Container?.Resources is null
            || PodResize.WouldRestart(master.Pod)
            || !(limit > RedisConfig.MemoryLimit(present))
            || (ForkHeadroom.Of(master)!.Value with { Limit = (long)limit.Value }) is { CanFork: false })
        {
            return null;
        }

        // In a pod, the request defaults to the limit.
        var request = wanted!.Requests?.ContainsKey(Memory) == true ? wanted.Requests : wanted.Limits!;
        return new(ObjectReference.Of(master.Pod.Pod), new()
        {
            Limits = WithMemory(present!.Limits, wanted.Limits!),
            Requests = WithMemory(present.Requests, request),
        });
    }

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken) =>
        await ResizePod.RequestAsync(api, Pod, Resources, cancellationToken) is { } failure
            ? StepOutcome.Refused(
                $"{Pod} lacks the memory to fork, and cannot be resized in place: {failure}. Add shards, or lower "
                    + "spec.maxMemoryPercent",
                "NoMemoryForFork")
            : StepOutcome.Done("Resized", $"{Pod} gets its higher memory limit first, so that it can fork");

    public void Project(ProjectedCluster cluster) => cluster.Change(Pod.Name, server =>
        server.Pod = ResizePod.WithResources(server.Pod, Resources) with
        {
            Status = server.Pod.Status! with
            {
                ContainerStatuses =
                [
                    .. from one in server.Pod.Status.ContainerStatuses ?? []
                       select one.Name == ClusterNames.RedisContainer ? one with { Resources = Resources } : one,
                ],
            },
        });

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsChange<V1Pod>(Pod.Name, "the resources", "spec.resources") with { Text = Description }];

    static SortedDictionary<string, Quantity> WithMemory(
        IReadOnlyDictionary<string, Quantity>? present, IReadOnlyDictionary<string, Quantity> wanted) =>
        new(present?.ToDictionary() ?? [], StringComparer.Ordinal) { [Memory] = wanted[Memory] };
}
