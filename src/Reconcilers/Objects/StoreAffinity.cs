using Slotwise.Kubernetes.Apply;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// An archiver mounts its PVC for ever, and most PVCs serve one node at a time. So other pods go to that node. The
/// scheduler lets a pod that requires its own labels go anywhere while no pod has them.
/// </summary>
static class StoreAffinity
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
            pod = Require(pod, own);
        }

        return task.Store.Volume is not { } volume ? pod : With(pod, (pod.Spec!.Affinity?.PodAffinity ?? new()) with
        {
            PreferredDuringSchedulingIgnoredDuringExecution =
                [new() { Weight = 100, PodAffinityTerm = Near(LabelOf(volume)) }],
        });
    }

    static V1PodTemplateSpec Require(V1PodTemplateSpec pod, SortedDictionary<string, string> wanted)
    {
        var labels = new SortedDictionary<string, string>(pod.Metadata!.Labels!.ToDictionary(), StringComparer.Ordinal)
        {
            [RedisClusterLabels.Store] = wanted[RedisClusterLabels.Store],
        };
        var labelled = pod with { Metadata = pod.Metadata with { Labels = labels } };
        return With(labelled, new() { RequiredDuringSchedulingIgnoredDuringExecution = [Near(wanted)] });
    }

    static V1PodTemplateSpec With(V1PodTemplateSpec pod, V1PodAffinity affinity) =>
        pod with { Spec = pod.Spec! with { Affinity = (pod.Spec.Affinity ?? new()) with { PodAffinity = affinity } } };

    static V1PodAffinityTerm Near(SortedDictionary<string, string> labels) =>
        new() { LabelSelector = new() { MatchLabels = labels }, TopologyKey = Node };

    /// <summary>A PVC's name may be too long for a label.</summary>
    static SortedDictionary<string, string> LabelOf(BackupVolume volume) =>
        new(StringComparer.Ordinal) { [RedisClusterLabels.Store] = ContentHash.Of(volume.ClaimName) };
}
