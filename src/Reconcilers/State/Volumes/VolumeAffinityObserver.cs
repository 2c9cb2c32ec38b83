namespace Slotwise.Reconcilers.State;

/// <summary>The node affinity of a pod's PersistentVolume.</summary>
/// <param name="Required">Selects the nodes that can mount the volume; null for all nodes.</param>
/// <param name="HasNoNodeSince">Since when this operator has seen no matching node; null while one exists.</param>
public sealed record VolumeAffinity(V1NodeSelector? Required, DateTimeOffset? HasNoNodeSince);

/// <summary>Reads which nodes can mount the volumes of pods that are unschedulable or may be moved.</summary>
public static class VolumeAffinityObserver
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMinutes(1);
    static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(1);

    public static async Task<ClusterObservation> AddToAsync(
        ClusterObservation seen, ResultCache cache, IKubernetesApi api, TimeProvider time)
    {
        var mayMove =
            seen.Objects.StatefulSets.Any(set => RescheduleAnnotation.Annotation.Read(set)?.IsDue(seen.At) == true);
        var readings = (
            from pod in seen.Pods
            where pod.StartProblem is { Reason: "Unschedulable" } || (mayMove && pod.Server is { IsMaster: false })
            let volume = seen.ClaimOf(pod.Name)?.Spec?.VolumeName
            where !string.IsNullOrEmpty(volume)
            let source = (volume, seen.At.Ticks / PollInterval.Ticks)
            let key = $"{nameof(VolumeAffinityObserver)} {pod.Name}"
            select (pod, cache.GetOrCompute(key, source, () => ReadAsync(volume, api, time)))).ToList();

        var affinities = new SortedDictionary<string, VolumeAffinity>(StringComparer.Ordinal);
        foreach (var (pod, reading) in readings)
        {
            if (await reading is { } affinity)
            {
                var hasNode = seen.AllNodes.Value.Any(node => NodeFit.Matches(node, affinity.Required));
                var since =
                    cache.GetOrCompute($"{nameof(VolumeAffinity)} {pod.Name}", (pod.Uid, hasNode), () => seen.At);
                affinities[pod.Name] = new(affinity.Required, hasNode ? null : since);
            }
        }

        return affinities.Count == 0 ? seen : seen with { VolumeAffinities = affinities };
    }

    /// <summary>Reads a PersistentVolume's node affinity; null on errors, as under older RBAC roles.</summary>
    static async Task<V1VolumeNodeAffinity?> ReadAsync(string name, IKubernetesApi api, TimeProvider time)
    {
        try
        {
            using var timeout = new CancellationTokenSource(ReadTimeout, time);
            return (await api.GetAsync<V1PersistentVolume>(null, name, timeout.Token)).Spec?.NodeAffinity ?? new();
        }
        catch (Exception error)
            when (error is KubernetesApiException or KubernetesUnreachableException or OperationCanceledException)
        {
            return null;
        }
    }
}
