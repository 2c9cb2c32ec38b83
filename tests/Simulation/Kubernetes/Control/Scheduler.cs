using System.Globalization;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Kubernetes.Control;

/// <summary>Finds hosts for pods: those that they must not have are out; of the others the one with the fewest pods that they would rather be apart from.</summary>
sealed class Scheduler(Store store, Caches caches)
{
    /// <summary>Changes of hosts, pods and volumes wake those that wait at once; this is for what nothing tells of.</summary>
    static readonly TimeSpan Retry = TimeSpan.FromSeconds(30);

    /// <summary>Whether the pod has no host yet.</summary>
    public static bool Waits(V1Pod pod) => pod is { Metadata.DeletionTimestamp: null, Spec.NodeName: null or "" };

    public TimeSpan? Look(NamespacedName key)
    {
        if (caches.Pods.Get(key) is not { } pod || !Waits(pod))
        {
            return null;
        }

        var obstacle = FindObstacle(pod);
        if (obstacle is null && Choose(pod) is { } host)
        {
            var scheduled = Conditions.With(pod, new V1Condition { Type = "PodScheduled", Status = "True" }, store.Now);
            store.Write(scheduled with { Spec = pod.Spec! with { NodeName = host } });
            ProvideVolumes(pod, host);
            return null;
        }

        var why = string.Create(CultureInfo.InvariantCulture, $"0/{caches.Nodes.List().Count} nodes are available: {obstacle ?? FindReasons(pod)}.");
        if (pod.Status?.Conditions?.Any(condition => condition.Type == "PodScheduled" && condition.Message == why) != true)
        {
            store.Write(Conditions.With(pod, new V1Condition { Type = "PodScheduled", Status = "False", Reason = "Unschedulable", Message = why }, store.Now));
        }

        return Retry;
    }

    /// <summary>What keeps a pod off every host.</summary>
    string? FindObstacle(V1Pod pod)
    {
        foreach (var name in (pod.Spec!.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>())
        {
            switch (caches.Claims.Get(new NamespacedName(pod.Metadata.NamespaceProperty!, name)))
            {
                case null:
                    return $"persistentvolumeclaim \"{name}\" not found";
                case { Metadata.DeletionTimestamp: not null }:
                    return $"persistentvolumeclaim \"{name}\" is being deleted";
                case { Status.Phase: not "Bound" } claim when !ClaimBinder.AwaitsPod(claim):
                    return "pod has unbound immediate PersistentVolumeClaims";
            }
        }

        return store.HasRoom(pod) ? null : "Insufficient memory";
    }

    /// <summary>What keeps the pod off each host, in Kubernetes' words.</summary>
    string FindReasons(V1Pod pod) => string.Join(", ", caches.Nodes.List()
        .Select(host => FindReason(host, pod))
        .GroupBy(reason => reason, StringComparer.Ordinal)
        .OrderBy(group => group.Key, StringComparer.Ordinal)
        .Select(group => string.Create(CultureInfo.InvariantCulture, $"{group.Count()} node(s) {group.Key}")));

    string? FindReason(V1Node host, V1Pod pod) =>
        host.Spec?.Unschedulable == true ? "were unschedulable"
        : !TakesPods(host) ? "had untolerated taint(s)"
        : !Labels.Match(pod.Spec!.NodeSelector, host.Metadata.Labels) ? "didn't match Pod's node affinity/selector"
        : ClaimsOf(pod).Any(claim => !CanMount(host, claim)) ? "had volume node affinity conflict"
        : !IsWithItsCompany(host, pod) ? "didn't match pod affinity rules"
        : Apart(pod).Any(term => CountNear(host, pod, term) > 0) ? "didn't match pod anti-affinity rules"
        : IsKeptOff(host, pod) ? "didn't satisfy existing pods anti-affinity rules"
        : null;

    /// <summary>The first of the pods that require each other may go anywhere.</summary>
    bool IsWithItsCompany(V1Node host, V1Pod pod) =>
        (pod.Spec!.Affinity?.PodAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? []).All(term =>
            CountNear(host, pod, term) > 0
            || (Labels.Match(term.LabelSelector, pod.Metadata.Labels)
                && caches.Nodes.List().All(other => CountNear(other, pod, term) == 0)));

    /// <summary>Whether a pod that runs wants none like this one near it.</summary>
    bool IsKeptOff(V1Node host, V1Pod pod) => caches.Pods.List().Any(other =>
        other is { Spec.NodeName.Length: > 0, Status.Phase: not ("Succeeded" or "Failed") }
        && other.Metadata.NamespaceProperty == pod.Metadata.NamespaceProperty
        && Apart(other).Any(term => Labels.Match(term.LabelSelector, pod.Metadata.Labels) && AreNear(host, caches.Nodes.Get(new NamespacedName("", other.Spec!.NodeName!)), term)));

    int CountNear(V1Node host, V1Pod pod, V1PodAffinityTerm term) => caches.Pods.List().Count(neighbour =>
        neighbour is { Spec.NodeName.Length: > 0, Status.Phase: not ("Succeeded" or "Failed") }
        && neighbour.Metadata.NamespaceProperty == pod.Metadata.NamespaceProperty
        && Labels.Match(term.LabelSelector, neighbour.Metadata.Labels)
        && AreNear(host, caches.Nodes.Get(new NamespacedName("", neighbour.Spec!.NodeName!)), term));

    static bool AreNear(V1Node host, V1Node? other, V1PodAffinityTerm term) =>
        other is not null && other.Metadata.Labels?.GetValueOrDefault(term.TopologyKey) == host.Metadata.Labels?.GetValueOrDefault(term.TopologyKey);

    static IEnumerable<V1PodAffinityTerm> Apart(V1Pod pod) => pod.Spec!.Affinity?.PodAntiAffinity?.RequiredDuringSchedulingIgnoredDuringExecution ?? [];

    IEnumerable<V1PersistentVolumeClaim> ClaimsOf(V1Pod pod) =>
        (pod.Spec!.Volumes ?? []).Select(volume => volume.PersistentVolumeClaim?.ClaimName).OfType<string>().Select(name => caches.Claims.Get(new NamespacedName(pod.Metadata.NamespaceProperty!, name))).OfType<V1PersistentVolumeClaim>();

    bool CanMount(V1Node host, V1PersistentVolumeClaim claim) =>
        caches.Volumes.Get(new("", claim.Spec!.VolumeName ?? ""))?.Spec!.NodeAffinity!.Required
            is not { NodeSelectorTerms: [{ MatchExpressions: [{ Key: var label, Values: [var place] }] }] }
        || host.Metadata.Labels![label] == place;

    void ProvideVolumes(V1Pod pod, string host)
    {
        foreach (var claim in ClaimsOf(pod).Where(ClaimBinder.AwaitsPod))
        {
            ClaimBinder.Bind(store, claim, caches.Nodes.Get(new("", host)));
        }
    }

    string? Choose(V1Pod pod)
    {
        var pods = caches.Pods.List().Where(other => other is { Spec.NodeName.Length: > 0, Status.Phase: not ("Succeeded" or "Failed") }).ToLookup(other => other.Spec!.NodeName!);
        var preferences = pod.Spec!.Affinity?.PodAntiAffinity?.PreferredDuringSchedulingIgnoredDuringExecution ?? [];
        var spreads = (pod.Spec.TopologySpreadConstraints ?? []).Select(spread =>
            new V1PodAffinityTerm { LabelSelector = spread.LabelSelector, TopologyKey = spread.TopologyKey });
        return caches.Nodes.List()
            .Where(host => FindReason(host, pod) is null)
            .OrderBy(host => spreads.Sum(spread => CountNear(host, pod, spread)))
            .ThenBy(host => preferences.Sum(one => one.Weight * CountNear(host, pod, one.PodAffinityTerm)))
            .ThenBy(host => pods[host.Metadata.Name!].Count())
            .FirstOrDefault()?.Metadata.Name;
    }

    /// <summary>No pod of the operator tolerates a taint.</summary>
    static bool TakesPods(V1Node host) => Conditions.IsReady(host) && host.Spec is null or { Unschedulable: not true, Taints: null or { Count: 0 } };
}
