using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes.Control;

/// <summary>Gives every claim a disk of its own, lets it grow, and lets it go when no pod uses it any more.</summary>
sealed class ClaimBinder(Store store, Caches caches, Func<bool> growsVolumes)
{
    /// <summary>Keeps a claim while a pod uses it.</summary>
    public const string Protection = "kubernetes.io/pvc-protection";

    /// <summary>The class of claims that name none.</summary>
    public const string StandardClass = "standard";

    /// <summary>Its volumes are made for their first pod, and stay on its host.</summary>
    public const string LocalClass = "local";

    /// <summary>Its volumes are made for their first pod, and stay in its zone.</summary>
    public const string ZonalClass = "zonal";

    /// <summary>A class whose provisioner creates no volume.</summary>
    public const string BrokenClass = "nowhere";

    /// <summary>How soon a provider that could not is asked again.</summary>
    static readonly TimeSpan Retry = TimeSpan.FromSeconds(5);

    public TimeSpan? Look(NamespacedName key)
    {
        if (caches.Claims.Get(key) is not { } claim)
        {
            return null;
        }

        if (claim.Metadata.DeletionTimestamp is not null)
        {
            if (claim.Metadata.Finalizers?.Contains(Protection) == true && !IsUsed(claim))
            {
                store.Write(claim with { Metadata = claim.Metadata with { Finalizers = [.. claim.Metadata.Finalizers.Where(name => name != Protection)] } });
            }
        }
        else if (claim.Status?.Phase == "Bound" && !growsVolumes())
        {
            return Retry;
        }
        else if (claim.Status?.Phase == "Bound"
            ? SizeOf(claim.Status.Capacity) != SizeOf(claim.Spec?.Resources?.Requests)
            : !AwaitsPod(claim) && claim.Spec!.StorageClassName != BrokenClass)
        {
            Bind(store, claim, host: null);
        }

        return null;
    }

    public static bool AwaitsPod(V1PersistentVolumeClaim claim) =>
        claim is { Status.Phase: not "Bound", Spec.StorageClassName: LocalClass or ZonalClass };

    /// <summary>Gives the claim a volume of its size. A new one is made for this host, or for all hosts.</summary>
    public static void Bind(Store store, V1PersistentVolumeClaim claim, V1Node? host)
    {
        var (name, spec, metadata) = ($"pvc-{claim.Metadata.Uid}", claim.Spec!, claim.Metadata);
        V1NodeSelector? place = null;
        if (host is not null)
        {
            var key = spec.StorageClassName == LocalClass ? "kubernetes.io/hostname" : "topology.kubernetes.io/zone";
            V1NodeSelectorRequirement[] terms =
                [new() { Key = key, OperatorProperty = "In", Values = [host.Metadata.Labels![key]] }];
            place = new() { NodeSelectorTerms = [new() { MatchExpressions = terms }] };
            var notes = metadata.Annotations?.ToDictionary() ?? [];
            notes["volume.kubernetes.io/selected-node"] = host.Metadata.Name!;
            metadata = metadata with { Annotations = notes };
        }

        if (spec.VolumeName != name)
        {
            var marks = metadata.Annotations?.ToDictionary() ?? [];
            marks["pv.kubernetes.io/bound-by-controller"] = "yes";
            metadata = metadata with { Annotations = marks };
            store.Add(new V1PersistentVolume { Metadata = new() { Name = name }, Spec = new(new(place)) });
        }

        store.Write(claim with
        {
            Metadata = metadata,
            Spec = spec with { VolumeName = name },
            Status = new() { Phase = "Bound", AccessModes = spec.AccessModes, Capacity = spec.Resources?.Requests },
        });
    }

    bool IsUsed(V1PersistentVolumeClaim claim) => caches.Pods.List().Any(pod =>
        pod is { Spec.NodeName.Length: > 0, Status.Phase: not ("Succeeded" or "Failed") }
        && pod.Metadata.NamespaceProperty == claim.Metadata.NamespaceProperty
        && pod.Spec.Volumes?.Any(volume => volume.PersistentVolumeClaim?.ClaimName == claim.Metadata.Name) == true);

    static Quantity? SizeOf(IReadOnlyDictionary<string, Quantity>? amounts) => amounts is not null && amounts.TryGetValue("storage", out var size) ? size : (Quantity?)null;
}
