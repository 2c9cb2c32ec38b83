using System.Net;
using System.Text.Json;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// The ephemeral storage to request for a pod. It is added when the pod template is written, and is not part of the
/// template's hash. So it restarts no pod, and is omitted if the namespace would reject a pod because of it.
/// </summary>
/// <param name="Container">The name of the container that writes to the disk.</param>
/// <param name="Bytes">The most that the container writes.</param>
public sealed record DiskRequest(string Container, long Bytes)
{
    const string Resource = "ephemeral-storage";
    const long LogBytes = 128 << 20;

    /// <summary>
    /// The disk space that a server with AOF needs, as a multiple of its dataset: one copy from the master, three more
    /// for a rewrite.
    /// </summary>
    const int AofFactor = 4;
    /// <summary>The largest ephemeral storage request. A node may have only 20 GiB, so more might not fit.</summary>
    const long MaxRequest = 4L << 30;

    /// <summary>
    /// The ephemeral storage in which the archiver and follower pods buffer writes while their target is slow.
    /// </summary>
    public static DiskRequest Spool { get; } = new(JobObjects.Container, 1L << 30);

    /// <summary>
    /// Returns the ephemeral storage that a server needs, as a replica that has keys saves a full sync to disk before
    /// loading it. The result is null with a persistent volume, or if the size is unknown.
    /// </summary>
    public static DiskRequest? OfServer(RedisClusterSpec spec) =>
        spec.Storage is null && RedisConfig.MaxMemory(spec, RedisConfig.MemoryLimit(spec.Resources)) is { } keys
            ? new(ClusterNames.RedisContainer, keys * (RedisConfig.IsAppendOnly(spec) ? AofFactor : 1))
            : null;

    /// <summary>Whether the pod's ephemeral storage limit is too low. Only a new pod can get another one.</summary>
    public static bool IsLimitTooLow(V1Pod pod, RedisClusterSpec spec) => !SetsStorage(spec.Resources)
        && pod.Spec?.Containers.FirstOrDefault(one => one.Name == ClusterNames.RedisContainer)?.Resources?.Limits
            is { } limits
        && limits.TryGetValue(Resource, out var limit)
        && limit.Amount < OfServer(spec)?.Bytes;

    /// <summary>
    /// Returns the live template without the ephemeral storage that the operator added, to compare it with the desired
    /// one.
    /// </summary>
    public static V1PodTemplateSpec Without(V1PodTemplateSpec live, V1PodTemplateSpec wanted)
    {
        if (PodTemplates.RedisOf(live) is not { Resources: { } current } redis
            || !SetsStorage(current)
            || SetsStorage(PodTemplates.RedisOf(wanted)?.Resources))
        {
            return live;
        }

        var plain =
            current with { Limits = WithoutStorage(current.Limits), Requests = WithoutStorage(current.Requests) };
        var containers = live.Spec!.Containers.Select(one => one == redis ? one with { Resources = plain } : one);
        return live with { Spec = live.Spec with { Containers = [.. containers] }, RawJson = null };
    }

    /// <summary>
    /// Adds an ephemeral storage request to a StatefulSet or Deployment, unless the user has set one.
    /// </summary>
    public async Task<T> AddToAsync<T>(T workload, IKubernetesApi api, CancellationToken token)
        where T : class, IKubernetesObject<T>
    {
        var json = JsonSerializer.SerializeToNode(workload, T.JsonTypeInfo)!;
        var template = json["spec"]!["template"]!;
        var container = template["spec"]!["containers"]!.AsArray().First(one => (string?)one!["name"] == Container)!;
        var resources = container["resources"] ??= new JsonObject();
        if (SetsStorage(resources.Deserialize(KubernetesJson.Default.V1ResourceRequirements)))
        {
            return workload;
        }

        // An ephemeral storage limit is set only if a LimitRange would give the pod one below its request. A running
        // pod keeps its limit, so the first limit tried has headroom for an append-only file that is enabled later.
        (string, long)[] choices =
        [
            ("requests", Math.Min(Bytes + LogBytes, MaxRequest)),
            ("limits", (Bytes * AofFactor) + LogBytes),
            ("limits", Bytes + LogBytes),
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

    /// <summary>
    /// Whether a pod with an added ephemeral storage request passes a dry run, and the namespace has no quota on that
    /// resource. Such a quota may have headroom for the first pod, but for no other.
    /// </summary>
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

    static bool SetsStorage(V1ResourceRequirements? resources) =>
        resources?.Requests?.ContainsKey(Resource) == true || resources?.Limits?.ContainsKey(Resource) == true;

    static SortedDictionary<string, Quantity>? WithoutStorage(IReadOnlyDictionary<string, Quantity>? amounts) =>
        amounts?.Where(amount => amount.Key != Resource).ToList() is [_, ..] others
            ? new(others.ToDictionary(), StringComparer.Ordinal)
            : null;
}
