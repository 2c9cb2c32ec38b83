using Slotwise.Tools.Live;

namespace Slotwise.Tools.Plan;

/// <summary>Finds missing objects that a spec names. They are not refusals, as they may be applied later.</summary>
static class ReferenceCheck
{
    /// <summary>
    /// Adds to a plan's forecast the objects that the spec refers to but that do not exist, and a remark about those
    /// that could not be read.
    /// </summary>
    /// <param name="file">The file with the change, whose objects count as applied; null if there is none.</param>
    public static async Task<Forecast> AddAsync(
        Forecast forecast,
        LiveCluster live,
        IReadOnlyList<SpecReference> references,
        ResourceFile? file,
        CancellationToken token)
    {
        var missing = new List<SpecReference>();
        var unread = new List<string>();
        foreach (var same in references.GroupBy(reference => reference.Target))
        {
            var (_, kind, name, _) = same.First();
            try
            {
                var keys = file?.FindKeys(kind, new(live.Name.Namespace, name))
                    ?? KeysOf(await ReadAsync(live, kind, name, token));
                missing.AddRange(FindMissing(same, keys));
            }
            catch (KubernetesApiException error) when (error.IsForbidden)
            {
                unread.Add($"{kind} {name}");
            }
        }

        string[] remarks = unread.Count == 0
            ? []
            : [$"You may not read these objects, so it was not checked that they exist: {string.Join(", ", unread)}."];
        return forecast with { Missing = missing, Remarks = [.. forecast.Remarks, .. remarks] };
    }

    /// <summary>
    /// Returns those of the spec's references to one object that are broken. <paramref name="keys"/> are the object's
    /// data keys, or null if the object does not exist.
    /// </summary>
    static IEnumerable<SpecReference> FindMissing(IEnumerable<SpecReference> references, IEnumerable<string>? keys) =>
        keys is null
            ? references.Select(reference => reference with { Key = null }).Distinct()
            : references.Where(reference => reference.Key is { } key && !keys.Contains(key));

    static IEnumerable<string>? KeysOf(IKubernetesObject? found) =>
        found is null ? null : (found as V1Secret)?.Data?.Keys ?? [];

    static async Task<IKubernetesObject?> ReadAsync(LiveCluster live, string kind, string name, CancellationToken token)
    {
        var (inNamespace, global) = (new NamespacedName(live.Name.Namespace, name), new NamespacedName("", name));
        return kind switch
        {
            // Such a name is invalid in Kubernetes, and in a URL it would address something else: treat as missing.
            _ when name is "." or ".." || name.AsSpan().ContainsAny('/', '%') => null,
            SpecReference.Secret => await live.Api.FindAsync<V1Secret>(inNamespace, token),
            SpecReference.ConfigMap => await live.Api.FindAsync<V1ConfigMap>(inNamespace, token),
            SpecReference.Claim => await live.Api.FindAsync<V1PersistentVolumeClaim>(inNamespace, token),
            SpecReference.ServiceAccount => await live.Api.FindAsync<V1ServiceAccount>(inNamespace, token),
            SpecReference.Backup => await live.Api.FindAsync<RedisBackup>(inNamespace, token),
            SpecReference.Cluster => await live.Api.FindAsync<RedisCluster>(inNamespace, token),
            SpecReference.StorageClass => await live.Api.FindAsync<V1StorageClass>(global, token),
            SpecReference.PriorityClass => await live.Api.FindAsync<V1PriorityClass>(global, token),
            SpecReference.RuntimeClass => await live.Api.FindAsync<V1RuntimeClass>(global, token),
            _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, null),
        };
    }
}
