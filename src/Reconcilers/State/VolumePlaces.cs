namespace Slotwise.Reconcilers.State;

/// <summary>The node affinity of a pod's PersistentVolume.</summary>
/// <param name="Required">Selects the nodes that can mount the volume; null for all nodes.</param>
/// <param name="HasNoNodeSince">Since when this operator has seen no matching node; null while one exists.</param>
public sealed record VolumePlace(V1NodeSelector? Required, DateTimeOffset? HasNoNodeSince);

/// <summary>Reads which nodes can mount the volumes of pods that are unschedulable or may be moved.</summary>
public static class VolumePlaces
{
    static readonly TimeSpan LooksEvery = TimeSpan.FromMinutes(1);
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(1);

    public static async Task<ClusterObservation> AddToAsync(
        ClusterObservation seen, LastingResults lasting, IKubernetesApi api, TimeProvider time)
    {
        var mayMove = seen.Objects.StatefulSets.Any(set => RescheduleAnnotation.Annotation.Read(set)?.IsDue(seen.At) == true);
        var readings = (
            from pod in seen.Pods
            where pod.StartProblem is { Reason: "Unschedulable" } || (mayMove && pod.Server is { IsMaster: false })
            let volume = seen.ClaimOf(pod.Name)?.Spec?.VolumeName
            where !string.IsNullOrEmpty(volume)
            let source = (volume, seen.At.Ticks / LooksEvery.Ticks)
            let key = $"{nameof(VolumePlaces)} {pod.Name}"
            select (pod, lasting.GetOrDerive(key, source, () => ReadAsync(volume, api, time)))).ToList();

        var places = new SortedDictionary<string, VolumePlace>(StringComparer.Ordinal);
        foreach (var (pod, reading) in readings)
        {
            if (await reading is { } place)
            {
                var hasNode = seen.AllNodes.Value.Any(node => NodeFit.Matches(node, place.Required));
                var since = lasting.GetOrDerive($"{nameof(VolumePlace)} {pod.Name}", (pod.Uid, hasNode), () => seen.At);
                places[pod.Name] = new(place.Required, hasNode ? null : since);
            }
        }

        return places.Count == 0 ? seen : seen with { VolumePlaces = places };
    }

    /// <summary>Reads a PersistentVolume's node affinity; null on errors, as under older RBAC roles.</summary>
    static async Task<V1VolumeNodeAffinity?> ReadAsync(string name, IKubernetesApi api, TimeProvider time)
    {
        try
        {
            using var bound = new CancellationTokenSource(AnswerWithin, time);
            return (await api.GetAsync<V1PersistentVolume>(null, name, bound.Token)).Spec?.NodeAffinity ?? new();
        }
        catch (Exception error)
            when (error is KubernetesApiException or KubernetesUnreachableException or OperationCanceledException)
        {
            return null;
        }
    }
}
