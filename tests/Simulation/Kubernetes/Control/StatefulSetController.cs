using System.Globalization;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes.Control;

/// <summary>Makes the pods and claims of StatefulSets, and ends pods above their number. Only sets like the operator's: all pods at once, replaced by nobody but who deletes them, their claims kept.</summary>
sealed class StatefulSetController(Store store, Caches caches)
{
    /// <summary>For what no event tells: a claim, or somebody else's pod, that has to go first.</summary>
    static readonly TimeSpan Retry = TimeSpan.FromSeconds(1);

    /// <summary>How often in a row the API server has refused what a set makes.</summary>
    readonly SortedDictionary<NamespacedName, int> _refusals = [];

    public TimeSpan? Look(NamespacedName key)
    {
        if (caches.StatefulSets.Get(key) is not { } set)
        {
            return null;
        }

        if (set.Spec is not { PodManagementPolicy: "Parallel", UpdateStrategy.Type: "OnDelete", PersistentVolumeClaimRetentionPolicy: null or { WhenDeleted: "Retain", WhenScaled: "Retain" } })
        {
            throw new NotSupportedException($"StatefulSet {key} is not like the operator's");
        }

        KeepRevision(set);
        var pods = Adopt(set);
        TimeSpan? again;
        try
        {
            again = set.Metadata.DeletionTimestamp is null && !TrySettle(set, pods) ? Retry : null;
            _refusals.Remove(key);
        }
        catch (KubernetesApiException)
        {
            // The back-off of a controller's queue: from 5 ms to 1000 s.
            _refusals[key] = _refusals.GetValueOrDefault(key) + 1;
            again = TimeSpan.FromSeconds(Math.Min(1000, 0.0025 * Math.Pow(2, _refusals[key])));
        }

        Report(set, pods);
        return again;
    }

    /// <summary>Whether a pod is the set's by its name and labels.</summary>
    public static bool Fits(V1StatefulSet set, V1Pod pod) =>
        pod.Metadata.NamespaceProperty == set.Metadata.NamespaceProperty && OrdinalOf(set, pod) is not null && Labels.Match(set.Spec!.Selector, pod.Metadata.Labels);

    static string NameOf(V1StatefulSet set, int ordinal) => string.Create(CultureInfo.InvariantCulture, $"{set.Metadata.Name}-{ordinal}");

    static int? OrdinalOf(V1StatefulSet set, V1Pod pod) =>
        int.TryParse(pod.Metadata.Name!.AsSpan(pod.Metadata.Name!.LastIndexOf('-') + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var ordinal) && NameOf(set, ordinal) == pod.Metadata.Name ? ordinal : null;

    /// <summary>Keeps one revision for each stamp, and deletes none.</summary>
    void KeepRevision(V1StatefulSet set)
    {
        var template = set.Spec!.Template;
        var name = $"{set.Metadata.Name}-{PodTemplates.StampOf(template.Metadata)}";
        var metadata = new V1ObjectMeta
        {
            Name = name,
            NamespaceProperty = set.Metadata.NamespaceProperty,
            Uid = set.Metadata.Uid + name,
            Labels = template.Metadata?.Labels,
        };
        if (store.Find<V1ControllerRevision>(new(metadata.NamespaceProperty!, name))?.Metadata.Uid != metadata.Uid)
        {
            var revision = new V1ControllerRevision { Metadata = metadata, Data = new(new(template)) };
            store.Restore(revision, FieldOwners.None);
        }
    }

    /// <summary>The pods that the set controls; with those that fit and that nobody controls.</summary>
    List<V1Pod> Adopt(V1StatefulSet set)
    {
        var pods = new List<V1Pod>();
        foreach (var pod in caches.Pods.List().Where(pod => Fits(set, pod)))
        {
            var controller = Owners.ControllerOf(pod);
            if (controller?.Uid == set.Metadata.Uid)
            {
                pods.Add(pod);
            }
            else if (controller is null && set.Metadata.DeletionTimestamp is null && pod.Metadata.DeletionTimestamp is null)
            {
                pods.Add((V1Pod)store.Write(pod with { Metadata = pod.Metadata with { OwnerReferences = [.. pod.Metadata.OwnerReferences ?? [], Owners.ReferenceTo(set)] } }));
            }
        }

        return pods;
    }

    /// <returns>False when something has to go first. What stops one pod would stop the others: they are not tried either.</returns>
    bool TrySettle(V1StatefulSet set, List<V1Pod> pods)
    {
        var wanted = set.Spec!.Replicas ?? 1;
        for (var ordinal = 0; ordinal < wanted; ordinal++)
        {
            var pod = pods.Find(pod => pod.Metadata.Name == NameOf(set, ordinal));
            if (pod is { Status.Phase: "Succeeded" or "Failed", Metadata.DeletionTimestamp: null })
            {
                store.Delete(pod, new DeleteOptions());
                pods.Remove(pod);
            }

            if (pod is null or { Status.Phase: "Pending" } && !TryMakeClaims(set, ordinal))
            {
                return false;
            }

            if (pod is null && !TryMakePod(set, ordinal))
            {
                return false;
            }

            // The real controller makes the claim, and then fails to add it to the pod.
            if (set.Spec.VolumeClaimTemplates is [var claim]
                && pod is { Status.Phase: not ("Succeeded" or "Failed") }
                && pod.Spec!.Volumes!.Any(volume => volume.Name == claim.Metadata.Name && volume.EmptyDir is not null))
            {
                TryMakeClaims(set, ordinal);
                return false;
            }
        }

        foreach (var pod in pods.Where(pod => pod.Metadata.DeletionTimestamp is null && OrdinalOf(set, pod) >= wanted))
        {
            store.Delete(pod, new DeleteOptions());
        }

        return true;
    }

    bool TryMakePod(V1StatefulSet set, int ordinal)
    {
        var name = NameOf(set, ordinal);
        var ns = set.Metadata.NamespaceProperty!;
        if (caches.Pods.Get(new NamespacedName(ns, name)) is not null || store.DeletedNamespaces.Contains(ns))
        {
            return false;
        }

        var template = set.Spec!.Template;
        var claims = (set.Spec.VolumeClaimTemplates ?? []).Select(claim => new V1Volume
        {
            Name = claim.Metadata.Name!,
            PersistentVolumeClaim = new V1PersistentVolumeClaimVolumeSource { ClaimName = $"{claim.Metadata.Name}-{name}" },
        });
        store.Add(new V1Pod
        {
            Metadata = new V1ObjectMeta
            {
                Name = name,
                NamespaceProperty = set.Metadata.NamespaceProperty,
                Labels = new SortedDictionary<string, string>((template.Metadata?.Labels ?? new Dictionary<string, string>()).ToDictionary(), StringComparer.Ordinal) { ["statefulset.kubernetes.io/pod-name"] = name },
                Annotations = template.Metadata?.Annotations,
                OwnerReferences = [Owners.ReferenceTo(set)],
            },
            Spec = template.Spec! with { Hostname = name, Subdomain = set.Spec.ServiceName, Volumes = [.. claims, .. template.Spec.Volumes ?? []] },
        });
        return true;
    }

    /// <returns>False while a claim of that name is on its way out.</returns>
    bool TryMakeClaims(V1StatefulSet set, int ordinal)
    {
        foreach (var template in set.Spec!.VolumeClaimTemplates ?? [])
        {
            var key = new NamespacedName(set.Metadata.NamespaceProperty!, $"{template.Metadata.Name}-{NameOf(set, ordinal)}");
            if (caches.Claims.Get(key) is { } there)
            {
                if (there.Metadata.DeletionTimestamp is not null)
                {
                    return false;
                }

                continue;
            }

            store.Add(new V1PersistentVolumeClaim
            {
                Metadata = new V1ObjectMeta
                {
                    Name = key.Name,
                    NamespaceProperty = key.Namespace,
                    Labels = new SortedDictionary<string, string>((template.Metadata.Labels ?? new Dictionary<string, string>()).Concat(set.Spec.Selector.MatchLabels!).DistinctBy(label => label.Key).ToDictionary(), StringComparer.Ordinal),
                    Annotations = template.Metadata.Annotations,
                    Finalizers = [ClaimBinder.Protection],
                },
                Spec = template.Spec! with { StorageClassName = template.Spec.StorageClassName ?? ClaimBinder.StandardClass },
            });
        }

        return true;
    }

    void Report(V1StatefulSet set, List<V1Pod> pods)
    {
        var ready = pods.Count(pod => Conditions.IsReady(pod));
        var status = new V1StatefulSetStatus { ObservedGeneration = set.Metadata.Generation, Replicas = pods.Count, ReadyReplicas = ready };
        if (status != set.Status && caches.StatefulSets.Get(NamespacedName.Of(set)) is { } present)
        {
            store.Write(present with { Status = status });
        }
    }
}
