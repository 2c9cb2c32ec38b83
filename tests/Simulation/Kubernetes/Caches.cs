using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes;

/// <summary>What the control plane and the kubelets know: the newest, as whoever acts on it is late enough by himself.</summary>
sealed class Caches(Store store)
{
    public LiveCache<RedisCluster> Clusters { get; } = new(store);

    public LiveCache<V1Pod> Pods { get; } = new(store);

    public LiveCache<V1Service> Services { get; } = new(store);

    public LiveCache<V1Node> Nodes { get; } = new(store);

    public LiveCache<V1StatefulSet> StatefulSets { get; } = new(store);

    public LiveCache<V1Deployment> Deployments { get; } = new(store);

    public LiveCache<V1PersistentVolumeClaim> Claims { get; } = new(store);

    public LiveCache<V1PersistentVolume> Volumes { get; } = new(store);

    public LiveCache<V1PodDisruptionBudget> Budgets { get; } = new(store);

    public LiveCache<V1ConfigMap> ConfigMaps { get; } = new(store);

    public LiveCache<V1Secret> Secrets { get; } = new(store);
}
