using System.Text.Json;
using System.Text.Json.Nodes;
using k8s;
using k8s.Autorest;
using k8s.Models;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities.Crd;
using Json = Slotwise.Kubernetes.Json;

namespace Slotwise.EndToEnd.Schema;

/// <summary>Our CustomResourceDefinition under a group that no operator manages, for what the API server itself says of resources.</summary>
public sealed class OwnDefinition : IAsyncLifetime
{
    const string Namespace = "default";
    const string Version = "v1beta1";
    const string Plural = "redisclusters";

    static readonly TimeSpan ServedWithin = TimeSpan.FromSeconds(30);

    readonly string _group = $"schema-{Guid.NewGuid():N}.slotwise.dev";
    readonly k8s.Kubernetes _kubernetes = new(KubernetesClientConfiguration.BuildDefaultConfig());

    public async ValueTask InitializeAsync()
    {
        var definition = Json.KubernetesYaml.Read(ResourceKind.Clusters.ReadDefinition())!.AsObject();
        definition["metadata"]!["name"] = $"{Plural}.{_group}";
        definition["spec"]!["group"] = _group;
        await _kubernetes.ApiextensionsV1.CreateCustomResourceDefinitionAsync(definition.Deserialize<V1CustomResourceDefinition>(), fieldValidation: "Strict");
        await Eventually.SeenAsync("the definition is served", ServedWithin, async () => await TryCreateAsync("first", "{}", isDryRun: true) is { } refusal ? refusal : null);
    }

    public async ValueTask DisposeAsync()
    {
        await _kubernetes.ApiextensionsV1.DeleteCustomResourceDefinitionAsync($"{Plural}.{_group}");
        _kubernetes.Dispose();
    }

    /// <summary>Creates a resource with three shards and an image, unless the spec says otherwise.</summary>
    /// <returns>Why the API server refused it; null if it took it.</returns>
    public Task<string?> TryCreateAsync(string name, string spec, bool isDryRun)
    {
        var fields = JsonNode.Parse(spec)!.AsObject();
        fields.TryAdd("shards", 3);
        fields.TryAdd("image", "redis:7.0");
        var resource = new JsonObject
        {
            ["apiVersion"] = $"{_group}/{Version}",
            ["kind"] = "RedisCluster",
            ["metadata"] = new JsonObject { ["name"] = name },
            ["spec"] = fields,
        };
        return TryAsync(() => _kubernetes.CustomObjects.CreateNamespacedCustomObjectAsync<JsonObject>(resource, _group, Version, Namespace, Plural, dryRun: isDryRun ? "All" : null));
    }

    /// <param name="name">The resource.</param>
    /// <param name="patch">A merge patch.</param>
    /// <returns>Why the API server refused it; null if it took it.</returns>
    public Task<string?> TryPatchAsync(string name, string patch) =>
        TryAsync(() => _kubernetes.CustomObjects.PatchNamespacedCustomObjectAsync<JsonObject>(Merge(patch), _group, Version, Namespace, Plural, name));

    public Task<string?> TryPatchStatusAsync(string name, string patch) =>
        TryAsync(() => _kubernetes.CustomObjects.PatchNamespacedCustomObjectStatusAsync<JsonObject>(Merge(patch), _group, Version, Namespace, Plural, name));

    public Task<string?> TryScaleAsync(string name, int shards) =>
        TryAsync(() => _kubernetes.CustomObjects.PatchNamespacedCustomObjectScaleAsync<JsonObject>(Merge($$"""{"spec":{"replicas":{{shards}} } }"""), _group, Version, Namespace, Plural, name));

    static V1Patch Merge(string patch) => new(patch, V1Patch.PatchType.MergePatch);

    static async Task<string?> TryAsync(Func<Task> callAsync)
    {
        try
        {
            await callAsync();
            return null;
        }
        catch (HttpOperationException refusal)
        {
            var answer = refusal.Response.Content;
            return answer.StartsWith('{') ? (string?)JsonNode.Parse(answer)!["message"] : answer;
        }
    }
}
