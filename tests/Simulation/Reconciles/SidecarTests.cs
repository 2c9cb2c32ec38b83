using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Reconciles.Rolling;
using PodConditions = Slotwise.Simulation.Kubernetes.Control.Conditions;

namespace Slotwise.Simulation.Reconciles;

/// <summary>Healthy servers stay in the Service while sidecars keep their pods unready, and no others do.</summary>
public sealed class SidecarTests
{
    static readonly string[] Pods = ["orders-0-0", "orders-0-1", "orders-0-2"];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void The_Service_follows_the_servers_until_the_sidecars_are_well(int unready)
    {
        var world = new Roll(1, 2, change: spec => spec with { PodTemplate = Roll.Sidecar }).World;

        world.Containers.Unready.UnionWith(Pods.Take(unready));
        world.Run(45);

        Assert.Equal(Pods, Endpoints(world));
        Assert.Contains("orders-0-0 is not ready: container exporter does not pass", world.Condition("Ready").Message, StringComparison.Ordinal);

        var replica = world.Servers.Last(server => !server.View.IsMaster).Name;
        world.Cordon();
        world.Delete<V1Pod>(replica);
        world.Run(10);
        Assert.Equal(Pods.Except([replica]), Endpoints(world));

        world.Cordon(isCordoned: false);
        world.Containers.Unready.Clear();
        world.Settle();
        Assert.Equal(Pods, Endpoints(world));
        Assert.Null(ServiceOf(world).PublishNotReadyAddresses);
        Assert.DoesNotContain(world.Caches.Pods.List(), pod => pod.Metadata.Labels!.ContainsKey(ClusterMetadata.ServingLabel));
    }

    [Fact]
    public void The_Service_is_not_empty_where_pods_cannot_be_labelled()
    {
        var world = new Roll(1, 2, change: spec => spec with { PodTemplate = Roll.Sidecar }).World;
        world.Refuse = write => write.Kind == "Pod" ? Refusal.Forbidden("pods stay as they are") : null;

        world.Containers.Unready.UnionWith(Pods);
        world.Run(10);

        Assert.Equal(Pods, Endpoints(world));
    }

    static V1ServiceSpec ServiceOf(ClusterCase world) => world.Caches.Services.Get(ClusterCase.Key)!.Spec!;

    static IEnumerable<string> Endpoints(ClusterCase world) =>
        from pod in world.Caches.Pods.List()
        let service = ServiceOf(world)
        where service.Selector!.All(label => pod.Metadata.Labels!.Contains(label))
        where service.PublishNotReadyAddresses == true || PodConditions.IsReady(pod)
        select pod.Metadata.Name!;
}
