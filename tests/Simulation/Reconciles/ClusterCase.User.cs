using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles;

/// <summary>What a user asks for, and what else people do to objects.</summary>
sealed partial class ClusterCase
{
    public RedisCluster Cluster => Caches.Clusters.Get(Key) ?? throw new InvalidOperationException($"{Key} does not exist");

    public RedisClusterStatus Status => Cluster.Status ?? throw new InvalidOperationException("there is no status yet");

    IEnumerable<string> Conditions => Caches.Clusters.Get(Key)?.Status?.Conditions.Select(condition => $"{condition.Type} {condition.Status} {condition.Reason}: {condition.Message}") ?? [];

    public static RedisCluster NewCluster(int shards = 3, int replicas = 1, Func<RedisClusterSpec, RedisClusterSpec>? change = null)
    {
        var spec = new RedisClusterSpec
        {
            Shards = shards,
            ReplicasPerShard = replicas,
            Image = "redis:7.0",
            Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) { ["cluster-node-timeout"] = 5000 },
        };
        return new RedisCluster { Metadata = new V1ObjectMeta { Name = Key.Name, NamespaceProperty = Key.Namespace }, Spec = change?.Invoke(spec) ?? spec };
    }

    public static RedisClusterSpec WithVolumes(RedisClusterSpec spec) => spec with { Storage = new RedisClusterStorage { Size = "1Gi" } };

    public V1Condition Condition(string type) => Cluster.Status?.Conditions.SingleOrDefault(condition => condition.Type == type) ?? new V1Condition { Type = type, Status = "Unknown" };

    /// <summary>The user applies an object; what he leaves out later is taken back.</summary>
    public void Create<T>(T obj)
        where T : class, IKubernetesObject<T> => Now(Kubernetes.User.ApplyAsync(obj, new ApplyOptions { FieldManager = "user" }, CancellationToken.None));

    /// <summary>The user edits the spec.</summary>
    public void Change(Func<RedisClusterSpec, RedisClusterSpec> change) => Create(NewCluster() with { Spec = change(Cluster.Spec) });

    /// <summary>The user decides something by an annotation, or takes it back.</summary>
    public void Annotate(string name, string? value) =>
        Now(Kubernetes.User.MergePatchAsync<RedisCluster>(Key.Namespace, Key.Name, new JsonObject { ["metadata"] = new JsonObject { ["annotations"] = new JsonObject { [name] = value } } }, null, CancellationToken.None));

    /// <summary>Somebody edits an object.</summary>
    public void Patch<T>(string name, string patch)
        where T : class, IKubernetesObject<T> => Now(Kubernetes.User.MergePatchAsync<T>(Key.Namespace, name, JsonNode.Parse(patch)!.AsObject(), null, CancellationToken.None));

    /// <summary>No host takes new pods, or all do again.</summary>
    public void Cordon(bool isCordoned = true)
    {
        foreach (var host in Kubernetes.Hosts)
        {
            Patch<V1Node>(host.Name, $$$"""{"spec":{"unschedulable":{{{(isCordoned ? "true" : "false")}}}}}""");
        }
    }

    /// <summary>Has another scheduler put pods on hosts, by their names.</summary>
    public void Schedule(Func<string, string> hostOf) => Kubernetes.Caches.Pods.AddHandler((before, after) =>
    {
        if (before is null && after is not null)
        {
            Simulator.After(TimeSpan.Zero, () => Kubernetes.Store.Write(after with { Spec = after.Spec! with { NodeName = hostOf(after.Metadata.Name!) } }));
        }
    });

    /// <summary>Somebody vouches that a host is off.</summary>
    public void Vouch(Kubernetes.Hosts.Host host) =>
        Patch<V1Node>(host.Name, """{"spec":{"taints":[{"key":"node.kubernetes.io/out-of-service","value":"nodeshutdown","effect":"NoExecute"}]}}""");

    /// <summary>Somebody deletes an object; a pod has its grace, unless that is taken from it.</summary>
    public void Delete<T>(string name, string? propagation = null, int? grace = null)
        where T : class, IKubernetesObject<T> =>
        Now(Kubernetes.User.DeleteAsync<T>(Key.Namespace, name, new DeleteOptions { PropagationPolicy = propagation, GracePeriodSeconds = grace }, CancellationToken.None));

    /// <summary>Somebody makes an object.</summary>
    public void Add<T>(T obj)
        where T : class, IKubernetesObject<T> => Now(Kubernetes.User.CreateAsync(obj, CancellationToken.None));

    public V1Pod Pod(string name) => Caches.Pods.Get(new NamespacedName(Key.Namespace, name)) ?? throw new InvalidOperationException($"there is no pod {name}");

    public V1StatefulSet Set(string name) => Caches.StatefulSets.Get(new NamespacedName(Key.Namespace, name)) ?? throw new InvalidOperationException($"there is no StatefulSet {name}");

    /// <summary>What the operator noted on a StatefulSet.</summary>
    public string? Note(string set, string annotation) => Set(set).Metadata.Annotations?.GetValueOrDefault(annotation);

    /// <summary>Whoever asks the store is answered at once.</summary>
    static void Now(Task asked) => asked.GetAwaiter().GetResult();
}
