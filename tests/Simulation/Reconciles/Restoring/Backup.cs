using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;

namespace Slotwise.Simulation.Reconciles.Restoring;

/// <summary>
/// A cluster's objects as a backup tool restores them: with new uids, and without owners and status. The claims stay
/// where they are, in place of volumes from snapshots.
/// </summary>
sealed class Backup(ClusterCase world)
{
    readonly RedisCluster _cluster = world.Cluster;
    readonly ClusterObjects _objects = world.Caches.Read(ClusterCase.Key);
    readonly IReadOnlyList<V1Pod> _pods = world.Caches.Pods.OwnedBy(ClusterCase.Key);

    /// <summary>Whether the objects claim to have been made in another namespace.</summary>
    public bool IsFromElsewhere { get; init; }

    public void DeleteCluster()
    {
        foreach (var claim in _objects.Claims)
        {
            world.Patch<V1PersistentVolumeClaim>(claim.Metadata.Name!, """{"metadata":{"ownerReferences":null}}""");
        }

        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
        world.WaitUntil(() => world.Caches.Pods.List().Count == 0, within: 300);
        world.Wait(5);
    }

    /// <summary>Restores one kind after the other, while the operator runs.</summary>
    /// <param name="order">The kinds, separated by spaces.</param>
    public void Restore(string order)
    {
        foreach (var kind in order.Split(' '))
        {
            Action restore = kind switch
            {
                "secrets" => () => Add(_objects.Secrets),
                "configmaps" => () => Add(_objects.ConfigMaps),
                "pods" => () => Add(_pods.Select(Unscheduled)),
                "policies" => AddPolicies,
                "resource" => () => Add([_cluster with { Status = null }]),
                "paused" => () => world.Create(ClusterCase.NewCluster() with { Spec = Paused }),
                "unpause" => () => world.Change(spec => spec with { Paused = false }),
                "services" => () => Add(_objects.Services),
                "statefulsets" => () => Add(_objects.StatefulSets.Select(set => set with { Status = null })),
                _ => throw new ArgumentException($"there is no kind {kind}", nameof(order)),
            };
            restore();
            world.Run(3);
        }
    }

    RedisClusterSpec Paused => _cluster.Spec with { Paused = true };

    static V1Pod Unscheduled(V1Pod pod) => pod with { Status = null, Spec = pod.Spec! with { NodeName = null } };

    void AddPolicies()
    {
        Add(_objects.NetworkPolicies);
        Add(_objects.DisruptionBudgets);
    }

    /// <summary>An object that exists already is skipped.</summary>
    void Add<T>(IEnumerable<T> objects)
        where T : class, IKubernetesObject<T>
    {
        foreach (var saved in objects)
        {
            var text = JsonSerializer.Serialize(saved, T.JsonTypeInfo);
            text = IsFromElsewhere ? text.Replace(".default.svc", ".original.svc", StringComparison.Ordinal) : text;
            var json = System.Text.Json.Nodes.JsonNode.Parse(text)!;
            foreach (var field in (string[])["uid", "resourceVersion", "creationTimestamp", "ownerReferences"])
            {
                json["metadata"]!.AsObject().Remove(field);
            }

            if (world.Kubernetes.Store.Find<T>(NamespacedName.Of(saved)) is null)
            {
                world.Kubernetes.Store.Add(json.Deserialize(T.JsonTypeInfo)!);
            }
        }
    }
}
