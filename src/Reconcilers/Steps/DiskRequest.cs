using System.Net;
using System.Text.Json;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// The ephemeral storage that a pod uses. It is added as the pod's template is written, and is part of no stamp: it
/// restarts no pod, and is left out where the namespace would refuse a pod for it.
/// </summary>
/// <param name="Container">The container that writes.</param>
/// <param name="Bytes">The most that it writes.</param>
public sealed record DiskRequest(string Container, long Bytes)
{
    const string Resource = "ephemeral-storage";
    const long ForLogs = 128 << 20;

    /// <summary>A copy of the master, and three times as much while the file is rewritten.</summary>
    const int WithAppendOnlyFile = 4;
    /// <summary>A host's disk may have only 20 GiB, and a larger request could keep pods from every host.</summary>
    const long LargestRequest = 4L << 30;

    /// <summary>The writes that the archiver and the follower keep while their target is slow.</summary>
    public static DiskRequest Spool { get; } = new(JobObjects.Container, 1L << 30);

    /// <summary>A replica with keys saves the next copy first. Null with a volume, or for an unknown size.</summary>
    public static DiskRequest? OfServer(RedisClusterSpec spec) =>
        spec.Storage is null && RedisConfig.MaxMemory(spec, RedisConfig.MemoryLimit(spec.Resources)) is { } keys
            ? new(ClusterNames.RedisContainer, keys * (RedisConfig.IsAppendOnly(spec) ? WithAppendOnlyFile : 1))
            : null;

    /// <summary>Whether the pod's limit is too low for the spec. Only a new pod can get another one.</summary>
    public static bool IsOutgrown(V1Pod pod, RedisClusterSpec spec) => !Names(spec.Resources)
        && pod.Spec?.Containers.FirstOrDefault(one => one.Name == ClusterNames.RedisContainer)?.Resources?.Limits
            is { } limits
        && limits.TryGetValue(Resource, out var limit)
        && limit.Amount < OfServer(spec)?.Bytes;

    /// <summary>A live template without what was added, to be compared with the wanted one.</summary>
    public static V1PodTemplateSpec Without(V1PodTemplateSpec live, V1PodTemplateSpec wanted)
    {
        if (PodTemplates.RedisOf(live) is not { Resources: { } had } redis
            || !Names(had)
            || Names(PodTemplates.RedisOf(wanted)?.Resources))
        {
            return live;
        }

        var plain = had with { Limits = Others(had.Limits), Requests = Others(had.Requests) };
        var containers = live.Spec!.Containers.Select(one => one == redis ? one with { Resources = plain } : one);
        return live with { Spec = live.Spec with { Containers = [.. containers] }, Whole = null };
    }

    /// <summary>Adds it to a StatefulSet or a Deployment, unless the user has given an amount.</summary>
    public async Task<T> AddToAsync<T>(T workload, IKubernetesApi api, CancellationToken token)
        where T : class, IKubernetesObject<T>
    {
        var json = JsonSerializer.SerializeToNode(workload, T.JsonTypeInfo)!;
        var template = json["spec"]!["template"]!;
        var container = template["spec"]!["containers"]!.AsArray().First(one => (string?)one!["name"] == Container)!;
        var resources = container["resources"] ??= new JsonObject();
        if (Names(resources.Deserialize(KubernetesJson.Default.V1ResourceRequirements)))
        {
            return workload;
        }

        // A limit is set only where a LimitRange would give the pod one below its request. A running pod keeps its
        // limit, so the first choice has room for an append-only file that is switched on later.
        (string, long)[] choices =
        [
            ("requests", Math.Min(Bytes + ForLogs, LargestRequest)),
            ("limits", (Bytes * WithAppendOnlyFile) + ForLogs),
            ("limits", Bytes + ForLogs),
        ];
        foreach (var (kind, bytes) in choices)
        {
            (resources[kind] ??= new JsonObject())[Resource] = $"{bytes >> 20}Mi";
            if (await IsAdmittedAsync(template, workload.Metadata, api, token))
            {
                return json.Deserialize(T.JsonTypeInfo)!;
            }
        }

        return workload;
    }

    /// <summary>A quota may have room for the first pod, and for no other.</summary>
    static async Task<bool> IsAdmittedAsync(
        JsonNode template, V1ObjectMeta workload, IKubernetesApi api, CancellationToken token)
    {
        var pod = template.DeepClone().AsObject();
        pod["apiVersion"] = "v1";
        pod["kind"] = KubernetesKind.Of<V1Pod>().Kind;
        pod["metadata"]!["name"] = $"{workload.Name}-trial";
        pod["metadata"]!["namespace"] = workload.NamespaceProperty;
        try
        {
            await api.DryRunCreateAsync<V1Pod>(workload.NamespaceProperty!, pod, token);
            var quotas = await api.ListAsync<V1ResourceQuota>(workload.NamespaceProperty, new(), token);
            return !quotas.Items.SelectMany(quota => quota.Status?.Hard?.Keys ?? [])
                .Any(name => name.EndsWith(Resource, StringComparison.Ordinal));
        }
        catch (KubernetesApiException error)
            when (error.Code is < HttpStatusCode.InternalServerError and not HttpStatusCode.TooManyRequests)
        {
            return false;
        }
    }

    static bool Names(V1ResourceRequirements? resources) =>
        resources?.Requests?.ContainsKey(Resource) == true || resources?.Limits?.ContainsKey(Resource) == true;

    static SortedDictionary<string, Quantity>? Others(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts?.Where(amount => amount.Key != Resource).ToList() is [_, ..] others
            ? new(others.ToDictionary(), StringComparer.Ordinal)
            : null;
}
