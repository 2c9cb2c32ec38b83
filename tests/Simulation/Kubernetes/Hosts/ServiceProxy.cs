using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Kubernetes.Hosts;

/// <summary>kube-proxy for the Services of single pods. All hosts learn of a change together, a moment late.</summary>
public sealed class ServiceProxy
{
    readonly SimulatedKubernetes _kubernetes;

    internal ServiceProxy(SimulatedKubernetes kubernetes)
    {
        _kubernetes = kubernetes;
        kubernetes.Caches.Services.AddHandler((before, after) => Tell((after ?? before)!));
        kubernetes.Caches.Pods.AddHandler((before, after) =>
        {
            if (before?.Status?.PodIP != after?.Status?.PodIP)
            {
                var name = (after ?? before)!.Metadata.Name;
                kubernetes.Caches.Services.List().Where(service => PodOf(service) == name).ToList().ForEach(Tell);
            }
        });
    }

    /// <summary>The ports of Services that lead nowhere, from their next change on.</summary>
    public Func<int, bool> IsClosed { get; set; } = _ => false;

    static string? PodOf(V1Service? service) =>
        service?.Spec?.Selector?.GetValueOrDefault(PodServices.PodNameLabel);

    void Tell(V1Service service)
    {
        if (PodOf(service) is not null)
        {
            var delay = _kubernetes.Draw(_kubernetes.Delays.Names);
            _kubernetes.Simulator.After(delay, () => Route(service.Spec!.ClusterIP!));
        }
    }

    void Route(string address)
    {
        var (caches, routes) = (_kubernetes.Caches, _kubernetes.Network.Services);
        if (caches.Services.List().FirstOrDefault(service => service.Spec?.ClusterIP == address) is not { } service)
        {
            routes.Remove(address);
            return;
        }

        var pod = caches.Pods.Get(NamespacedName.Of(service) with { Name = PodOf(service)! });
        var ports = service.Spec!.Ports!.Where(port => !IsClosed(port.Port));
        routes[address] = new ServiceRoute(
            pod?.Status?.PodIP, ports.ToDictionary(port => port.Port, port => (int)port.TargetPort!.Value.Number!));
    }
}
