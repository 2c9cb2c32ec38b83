using System.Text;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Simulation.Kubernetes;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Kubernetes.Pods;

namespace Slotwise.Simulation.Containers;

/// <summary>Where an address outside leads: through its Service to a gateway, which has the settings that its kubelet gave it last. No client uses them.</summary>
sealed class Gateways(SimulatedKubernetes kubernetes)
{
    /// <summary>Resolves to a host that is on.</summary>
    public const string NameOfHosts = "nodes.example.com";

    /// <summary>The pods that run and that Kubernetes calls ready.</summary>
    public IEnumerable<PodRun> Serving =>
        kubernetes.Hosts.SelectMany(host => host.Pods.Values).Where(pod => !pod.IsEnding && Conditions.IsReady(pod.Pod) && FileOf(pod) is not null);

    public static GatewaySettings SettingsOf(PodRun gateway) => GatewaySettings.Parse(FileOf(gateway))!;

    /// <summary>The route that a connection takes; null where nobody accepts it.</summary>
    public (PodRun Gateway, GatewayRoute Route)? Follow(RedisEndpoint address)
    {
        var service = kubernetes.Caches.Services.List().FirstOrDefault(service => Takes(service, address));
        var gateway = Serving.FirstOrDefault(pod => service is null ? pod.Address == address.Host : Labels.Match(service.Spec!.Selector, pod.Pod.Metadata.Labels));
        var port = service?.Spec!.Ports![0].TargetPort?.Number ?? address.Port;
        return gateway is not null && SettingsOf(gateway).Routes.FirstOrDefault(route => route.ListenPort == port) is { } found ? (gateway, found) : null;
    }

    /// <summary>What the address says to <see cref="GatewaySettings.ProbeRequest"/>; null for nothing.</summary>
    public string? Ask(RedisEndpoint address) => Follow(address) is var (gateway, route)
        ? SettingsOf(gateway).ProbeReplyOf(route, GatewaySettings.StampOf(FileOf(gateway))).TrimEnd()
        : null;

    static byte[]? FileOf(PodRun pod) => pod.Files.Read("settings", GatewaySettings.Key) is { } text ? Encoding.UTF8.GetBytes(text) : null;

    bool Takes(V1Service service, RedisEndpoint address) => service.Spec?.Ports is [var port]
        && (port.NodePort == address.Port
            ? kubernetes.Hosts.Any(host => host.IsOn && (host.Address == address.Host || address.Host == NameOfHosts))
            : port.Port == address.Port && service.Status?.LoadBalancer?.Ingress?[0].Ip == address.Host);
}
