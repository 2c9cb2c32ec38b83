using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Json;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Kubernetes.Objects;

/// <content>The subresource resize of pods.</content>
sealed partial class Store
{
    /// <summary>Whether the kubelet of a pod has room for a resize; null for a Kubernetes without resizes.</summary>
    public Func<V1Pod, bool>? CanResize { get; set; }

    /// <summary>Whether any host has room for a new pod.</summary>
    public Func<V1Pod, bool> HasRoom { get; set; } = _ => true;

    V1Pod Resize(V1Pod pod, JsonObject patch)
    {
        var asked = patch["spec"]!["containers"]![0].Deserialize(KubernetesJson.Default.V1Container)!;
        var containers = pod.Spec!.Containers
            .Select(one => one.Name == asked.Name ? one with { Resources = asked.Resources } : one);
        var resized = pod with { Spec = pod.Spec with { Containers = [.. containers] } };
        Write(PodPolicy?.Invoke(resized) is { } refusal ? throw refusal : resized);
        return resized;
    }
}
