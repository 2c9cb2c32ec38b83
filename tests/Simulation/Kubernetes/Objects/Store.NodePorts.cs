using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <content>The API server hands out node ports while it writes a Service.</content>
sealed partial class Store
{
    const int FirstNodePort = 30000;
    const int NodePortCount = 2768;

    /// <summary>A Service keeps its port unless it asks for another.</summary>
    IKubernetesObject WithNodePort(IKubernetesObject? before, IKubernetesObject after)
    {
        if (after is not V1Service { Spec: { Type: "NodePort" or "LoadBalancer", Ports: [var port] } spec } service)
        {
            return after;
        }

        var taken = List<V1Service>().Where(other => NamespacedName.Of(other) != NamespacedName.Of(service)).Select(other => other.Spec?.Ports?[0].NodePort).ToList();
        var number = port.NodePort ?? (before as V1Service)?.Spec?.Ports?[0].NodePort
            ?? Enumerable.InfiniteSequence(0, 1).Select(_ => FirstNodePort + random.Next(NodePortCount)).First(free => !taken.Contains(free));
        return taken.Contains(number)
            ? throw Refusal.Invalid(ObjectKind.Of(service), service.Metadata.Name, "spec.ports[0].nodePort", "provided port is already allocated")
            : service with { Spec = spec with { Ports = [port with { NodePort = number }] } };
    }
}
