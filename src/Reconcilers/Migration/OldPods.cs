using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Migration;

/// <summary>
/// The pods of an earlier format, and what they need until they are gone. The format is part of the pod template, so
/// the ordinary rolling update replaces them once, with all of its checks. Only this folder knows how they differ.
/// </summary>
public static class OldPods
{
    public static bool IsOld(V1ObjectMeta? podOrTemplate) =>
        (PodAnnotations.Format.Read(podOrTemplate) ?? 0) < PodTemplates.Format;

    /// <summary>
    /// Whether a pod or template has the gate.sh of format 1 or 2, which finds a replica only by its hostname and its
    /// pod's address. If servers announced anything else, it would start an emptied master beside such a replica.
    /// </summary>
    public static bool NeedHostnames(ClusterView view) => view.GetOrCompute(nameof(NeedHostnames), view =>
        ScriptState.Of(view).PodsAndTemplates.Any(made => Lacks(view, made, ConfigMaps.GateScript, "node_mark")));

    /// <summary>Whether the pod has the start.sh of format 17 or earlier, which kills no fork on request.</summary>
    public static bool CannotKillForks(ClusterView view, PodObservation pod) =>
        Lacks(view, pod.Pod.Metadata, ConfigMaps.StartScript, PodScripts.KillForkMarker);

    /// <summary>Old pods record no format, so their scripts are recognized by a word that later ones have.</summary>
    static bool Lacks(ClusterView view, V1ObjectMeta? made, string script, string text) =>
        IsOld(made)
        && ScriptState.Of(view).Stored.Any(set => set.Number == PodTemplates.ScriptSetOf(made)
            && !set.Scripts.Files.GetValueOrDefault(script, "").Contains(text, StringComparison.Ordinal));
}
