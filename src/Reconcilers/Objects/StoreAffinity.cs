using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// An archiver mounts its PVC for ever, and most PVCs serve one node at a time. So other pods go to that node. The
/// scheduler lets a pod that requires its own labels go anywhere while no pod has them.
/// </summary>
public static class StoreAffinity
{
    const string Node = "kubernetes.io/hostname";

    public static V1PodTemplateSpec ForArchiver(
        V1PodTemplateSpec pod, BackupStore store, V1PersistentVolumeClaim? claim) =>
        store.Volume is null || claim?.Spec?.AccessModes?.Contains("ReadWriteMany") == true
            ? pod
            : Require(pod, LabelOf(store.Volume));

    /// <summary>
    /// A Job does not know the PVC's access mode. So it requires only the node of its own cluster's archiver, and
    /// Jobs of other clusters never wait for each other.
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

    /// <summary>The values of <see cref="RedisClusterLabels.Store"/> on the archivers among these pods.</summary>
    public static IReadOnlyList<string> HeldBy(IEnumerable<V1Pod> pods) =>
    [
        .. from pod in pods
           let labels = pod.Metadata.Labels!
           where labels.ContainsKey(RedisClusterLabels.Archiver) && labels.ContainsKey(RedisClusterLabels.Store)
           select labels[RedisClusterLabels.Store],
    ];

    /// <summary>Comes after a Job's hash, so that no Job is replaced because an archiver comes or goes.</summary>
    public static V1Job Prefer(V1Job job, BackupStore store, IReadOnlyList<string> held)
    {
        var template = job.Spec!.Template!;
        template = template with { Spec = Prefer(template.Spec!, store, held) };
        return job with { Spec = job.Spec with { Template = template } };
    }

    /// <summary>Draws a pod to any cluster's archiver that holds its PVC. Without one, nothing changes.</summary>
    public static V1PodSpec Prefer(V1PodSpec pod, BackupStore store, IReadOnlyList<string> held) =>
        store.Volume is { } volume && held.Contains(LabelOf(volume)[RedisClusterLabels.Store])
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
        new() { LabelSelector = new() { MatchLabels = labels }, TopologyKey = Node };

    /// <summary>A PVC's name may be too long for a label.</summary>
    static SortedDictionary<string, string> LabelOf(BackupVolume volume) =>
        new(StringComparer.Ordinal) { [RedisClusterLabels.Store] = ContentHash.Of(volume.ClaimName) };
}
