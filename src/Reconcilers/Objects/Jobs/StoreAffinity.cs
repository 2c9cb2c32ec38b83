using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// Schedules pods that use a backup PVC on the archiver's node, as the archiver mounts it permanently and most PVCs
/// attach to one node at a time. A pod with affinity to its own labels can go anywhere while no pod has them.
/// </summary>
public static class StoreAffinity
{
    const string NodeTopology = "kubernetes.io/hostname";

    public static V1PodTemplateSpec ForArchiver(
        V1PodTemplateSpec pod, BackupStore store, V1PersistentVolumeClaim? claim) =>
        store.Volume is null || claim?.Spec?.AccessModes?.Contains("ReadWriteMany") == true
            ? pod
            : Require(pod, LabelOf(store.Volume));

    /// <summary>
    /// Adds the required affinity to a Job's pod. The PVC's access mode is unknown here, so the pod requires only the
    /// node of its own cluster's archiver, and Jobs of different clusters never wait for each other.
    /// </summary>
    public static V1PodTemplateSpec ForJob(V1PodTemplateSpec pod, JobTask task, RedisClusterSpec? spec)
    {
        if (spec is { IsArchived: true, Backup.Store.Volume: { } archived }
            && (archived == task.Store.Volume || archived == task.InPlace?.UndoStore?.Volume))
        {
            var own = LabelOf(archived);
            own[RedisClusterLabels.Job] = task.Cluster;
            return Require(pod, own);
        }

        return pod;
    }

    /// <summary>Returns the labels that identify the backup PVCs mounted by the archivers among these pods.</summary>
    public static IReadOnlyList<string> MountedBy(IEnumerable<V1Pod> pods) =>
    [
        .. from pod in pods
           let labels = pod.Metadata.Labels!
           where labels.ContainsKey(RedisClusterLabels.Archiver) && labels.ContainsKey(RedisClusterLabels.Store)
           select labels[RedisClusterLabels.Store],
    ];

    /// <summary>
    /// Makes a Job prefer the node of an archiver pod that mounts the same backup PVC. Call this after hashing the
    /// Job's spec, so that a change of archivers does not get the Job replaced.
    /// </summary>
    public static V1Job Prefer(V1Job job, BackupStore store, IReadOnlyList<string> mounted)
    {
        var template = job.Spec!.Template!;
        template = template with { Spec = Prefer(template.Spec!, store, mounted) };
        return job with { Spec = job.Spec with { Template = template } };
    }

    /// <summary>Adds a preferred affinity to any cluster's archiver that mounts the pod's PVC, if one does.</summary>
    public static V1PodSpec Prefer(V1PodSpec pod, BackupStore store, IReadOnlyList<string> mounted) =>
        store.Volume is { } volume && mounted.Contains(LabelOf(volume)[RedisClusterLabels.Store])
            ? With(pod, (pod.Affinity?.PodAffinity ?? new()) with
            {
                PreferredDuringSchedulingIgnoredDuringExecution =
                    [new() { Weight = 100, PodAffinityTerm = Near(LabelOf(volume)) }],
            })
            : pod;

    static V1PodTemplateSpec Require(V1PodTemplateSpec pod, SortedDictionary<string, string> wanted)
    {
        var labels = new SortedDictionary<string, string>(pod.Metadata!.Labels!.ToDictionary(), StringComparer.Ordinal)
        {
            [RedisClusterLabels.Store] = wanted[RedisClusterLabels.Store],
        };
        return pod with
        {
            Metadata = pod.Metadata with { Labels = labels },
            Spec = With(pod.Spec!, new() { RequiredDuringSchedulingIgnoredDuringExecution = [Near(wanted)] }),
        };
    }

    static V1PodSpec With(V1PodSpec pod, V1PodAffinity affinity) =>
        pod with { Affinity = (pod.Affinity ?? new()) with { PodAffinity = affinity } };

    static V1PodAffinityTerm Near(SortedDictionary<string, string> labels) =>
        new() { LabelSelector = new() { MatchLabels = labels }, TopologyKey = NodeTopology };

    /// <summary>
    /// Returns the label for a backup PVC. It is a hash, as a PVC's name may be too long for a label.
    /// </summary>
    static SortedDictionary<string, string> LabelOf(BackupVolume volume) =>
        new(StringComparer.Ordinal) { [RedisClusterLabels.Store] = ContentHash.Of(volume.ClaimName) };
}
