using System.Text.Json.Nodes;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.Smoke;

/// <summary>The cluster under test, as somebody with kubectl sees it: one replica for each master, keys in memory or on volumes of the default StorageClass.</summary>
public sealed class RedisCluster(IKubernetes kubernetes, string namespaceName)
{
    public const string Name = "smoke";

    const string Group = "redis.slotwise.dev";
    const string Version = "v1beta1";
    const string Plural = "redisclusters";

    /// <summary>No step takes a minute on two processors; on a busy machine everything takes three times as long.</summary>
    static readonly TimeSpan ReadyWithin = TimeSpan.FromSeconds(360);

    static readonly TimeSpan GoneWithin = TimeSpan.FromSeconds(60);

    public string Namespace => namespaceName;

    public Task CreateAsync(int shards, bool hasVolumes = true) => kubernetes.CustomObjects.CreateNamespacedCustomObjectAsync<JsonObject>(
        new JsonObject
        {
            ["apiVersion"] = $"{Group}/{Version}",
            ["kind"] = "RedisCluster",
            ["metadata"] = new JsonObject { ["name"] = Name },
            ["spec"] = new JsonObject
            {
                ["shards"] = shards,
                ["replicasPerShard"] = 1,
                ["image"] = Environment.GetEnvironmentVariable("SERVER") ?? "redis:7.0",
                ["announce"] = Environment.GetEnvironmentVariable("ANNOUNCE"),
                ["podTemplate"] = Environment.GetEnvironmentVariable("NDOTS") is { } dots
                    ? JsonNode.Parse($$"""
                        {"spec": {"dnsConfig": {"options": [{"name": "ndots", "value": "{{dots}}"}]} } }
                        """)
                    : null,
                ["resources"] = JsonNode.Parse("""{"requests": {"cpu": "20m", "memory": "64Mi"}}"""),
                ["storage"] = JsonNode.Parse(
                    hasVolumes ? """{"whenDeleted": "Delete", "whenScaled": "Delete"}""" : """{"enabled": false}"""),
            },
        },
        Group,
        Version,
        Namespace,
        Plural);

    /// <param name="patch">What is different from now on, as JSON.</param>
    public Task ChangeAsync(string patch) =>
        kubernetes.CustomObjects.PatchNamespacedCustomObjectAsync<JsonObject>(new V1Patch(patch, V1Patch.PatchType.MergePatch), Group, Version, Namespace, Plural, Name);

    public Task DeleteAsync() => kubernetes.CustomObjects.DeleteNamespacedCustomObjectAsync<JsonObject>(Group, Version, Namespace, Plural, Name);

    public async Task<bool> ExistsAsync()
    {
        try
        {
            await ReadAsync();
            return true;
        }
        catch (HttpOperationException error) when (error.Response.StatusCode == System.Net.HttpStatusCode.NotFound)
        {
            return false;
        }
    }

    /// <summary>The generated password, from the binding Secret.</summary>
    public async Task<string> PasswordAsync() => System.Text.Encoding.UTF8.GetString(
        (await kubernetes.CoreV1.ReadNamespacedSecretAsync($"{Name}-binding", Namespace)).Data["password"]);

    /// <summary>Its pods, by name.</summary>
    public async Task<IReadOnlyList<Server>> ServersAsync() => [.. (await PodsAsync()).Select(Server.Of)];

    /// <summary>The pod of the first shard's master.</summary>
    public async Task<Server> MasterAsync()
    {
        var master = (string?)(await ReadAsync())["status"]?["shards"]?[0]?["master"];
        return Assert.Single(await ServersAsync(), server => server.Pod == master);
    }

    public Task DeletePodsAsync(IEnumerable<Server> servers) =>
        Task.WhenAll(servers.Select(server => kubernetes.CoreV1.DeleteNamespacedPodAsync(server.Pod, Namespace)));

    /// <param name="shards">How many shards it has then.</param>
    /// <param name="without">Servers whose place others have taken then.</param>
    public Task WaitUntilReadyAsync(int shards, IReadOnlyList<Server>? without = null) => Eventually.SeenAsync($"{Name} is Ready with {shards} shards", ReadyWithin, async () =>
    {
        TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
        var cluster = await ReadAsync();
        var pods = await PodsAsync();
        if (pods.Select(Server.Of).Intersect(without ?? []).FirstOrDefault() is { } old)
        {
            return $"{old.Pod} is still the old one";
        }

        if (pods.Count != shards * 2 || !pods.All(IsReady))
        {
            return $"{pods.Count} pods, of which {pods.Count(IsReady)} are ready";
        }

        var status = cluster["status"];
        var isCurrent = (long?)status?["observedGeneration"] == (long?)cluster["metadata"]!["generation"];
        return isCurrent && Condition(cluster, "Ready") == "True" && (string?)status?["ready"] == $"{shards * 2}/{shards * 2}" ? null : DescribeConditions(cluster);
    });

    /// <summary>Nothing else is in its namespace, so whatever is there belongs to it.</summary>
    public Task WaitUntilGoneAsync() => Eventually.SeenAsync($"nothing of {Name} is left", GoneWithin, async () =>
    {
        var core = kubernetes.CoreV1;
        List<string> left =
        [
            .. Names("pod", (await core.ListNamespacedPodAsync(Namespace)).Items),
            .. Names("statefulset", (await kubernetes.AppsV1.ListNamespacedStatefulSetAsync(Namespace)).Items),
            .. Names("service", (await core.ListNamespacedServiceAsync(Namespace)).Items),
            .. Names("secret", (await core.ListNamespacedSecretAsync(Namespace)).Items),
            .. Names("configmap", (await core.ListNamespacedConfigMapAsync(Namespace)).Items.Where(map => map.Name() != "kube-root-ca.crt")),
            .. Names("persistentvolumeclaim", (await core.ListNamespacedPersistentVolumeClaimAsync(Namespace)).Items),
            .. Names("poddisruptionbudget", (await kubernetes.PolicyV1.ListNamespacedPodDisruptionBudgetAsync(Namespace)).Items),
            .. Names("networkpolicy", (await kubernetes.NetworkingV1.ListNamespacedNetworkPolicyAsync(Namespace)).Items),
        ];
        return left.Count == 0 && !await ExistsAsync() ? null : string.Join(", ", left);
    });

    /// <summary>What it says of itself, and what happened in its namespace last.</summary>
    public async Task<string> DescribeAsync()
    {
        var events = (await kubernetes.CoreV1.ListNamespacedEventAsync(Namespace)).Items;
        var last = events.OrderBy(one => one.LastTimestamp ?? one.EventTime ?? one.CreationTimestamp()).TakeLast(25);
        return $"""
            --- {Name}
            {(await ExistsAsync() ? DescribeConditions(await ReadAsync()) : "does not exist")}
            --- events
            {string.Join('\n', last.Select(one => $"{one.LastTimestamp ?? one.EventTime ?? one.CreationTimestamp():T} {one.InvolvedObject.Kind} {one.InvolvedObject.Name}: {one.Reason}: {one.Message}"))}
            """;
    }

    Task<JsonObject> ReadAsync() => kubernetes.CustomObjects.GetNamespacedCustomObjectAsync<JsonObject>(Group, Version, Namespace, Plural, Name);

    async Task<List<V1Pod>> PodsAsync() =>
        [.. (await kubernetes.CoreV1.ListNamespacedPodAsync(Namespace, labelSelector: $"slotwise.dev/cluster={Name}")).Items.OrderBy(pod => pod.Name(), StringComparer.Ordinal)];

    static bool IsReady(V1Pod pod) => pod.DeletionTimestamp() is null && pod.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true;

    static string? Condition(JsonObject cluster, string type) => (string?)Conditions(cluster).FirstOrDefault(condition => (string?)condition["type"] == type)?["status"];

    static IEnumerable<JsonNode> Conditions(JsonObject cluster) => (cluster["status"]?["conditions"] as JsonArray ?? []).OfType<JsonNode>();

    static string DescribeConditions(JsonObject cluster) =>
        string.Join('\n', Conditions(cluster).Select(condition => $"{condition["type"]}={condition["status"]} {condition["reason"]}: {condition["message"]}"));

    static IEnumerable<string> Names<T>(string kind, IEnumerable<T> items)
        where T : IMetadata<V1ObjectMeta> => items.Select(item => $"{kind}/{item.Name()}");
}

/// <summary>A server of the cluster. Another one has taken its place when the pod is another one, or its container was started again.</summary>
public sealed record Server(string Pod, string Uid, int Restarts, string? Address)
{
    public static Server Of(V1Pod pod) => new(pod.Name(), pod.Uid(), pod.Status.ContainerStatuses?.Sum(container => container.RestartCount) ?? 0, pod.Status.PodIP);
}
