using System.Globalization;
using System.Text.Json;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes.Control;

/// <summary>Keeps the pods of Deployments. Those of a former template end when all new ones are ready. There are no ReplicaSets: the operator reads none.</summary>
sealed class DeploymentController(Store store, Caches caches)
{
    int _pods;

    public TimeSpan? Look(NamespacedName key)
    {
        if (caches.Deployments.Get(key) is not { Metadata.DeletionTimestamp: null, Spec: { } spec } deployment)
        {
            return null;
        }

        var prefix = $"{key.Name}-{ContentHash.Of(JsonSerializer.SerializeToNode(spec.Template, KubernetesJson.Default.V1PodTemplateSpec)!)[..5]}-";
        var pods = caches.Pods.List().Where(pod => pod is { Metadata.DeletionTimestamp: null, Status.Phase: not "Failed" } && Owners.ControllerOf(pod)?.Uid == deployment.Metadata.Uid).ToList();
        var wanted = pods.Where(pod => pod.Metadata.Name!.StartsWith(prefix, StringComparison.Ordinal)).Take(spec.Replicas ?? 1).ToList();
        if (wanted.Count < (spec.Replicas ?? 1))
        {
            var name = string.Create(CultureInfo.InvariantCulture, $"{prefix}{++_pods}");
            var metadata = spec.Template.Metadata! with { Name = name, NamespaceProperty = key.Namespace, OwnerReferences = [Owners.ReferenceTo(deployment)] };
            store.Add(new V1Pod { Metadata = metadata, Spec = spec.Template.Spec });
        }
        else if (wanted.TrueForAll(Conditions.IsReady))
        {
            foreach (var pod in pods.Where(pod => !wanted.Contains(pod)))
            {
                store.Delete(pod, new DeleteOptions());
            }
        }

        return null;
    }
}
