namespace Slotwise.Reconcilers.Objects;

/// <summary>Keeps drains and node autoscalers from failing a backup or a restore.</summary>
static class JobEvictions
{
    /// <summary>
    /// A pod failure policy under which an evicted or preempted pod uses up no retry. With any such policy, Kubernetes
    /// replaces a pod only after its node reports it terminated, so the operator recreates the Job if the node is lost.
    /// </summary>
    public static V1PodFailurePolicy IgnoreDisruptions { get; } =
        new([new("Ignore", [new V1Condition { Type = "DisruptionTarget", Status = "True" }])]);

    /// <summary>Adds the annotations that keep node autoscalers from evicting a pod. Existing values win.</summary>
    public static SortedDictionary<string, string> WithDoNotEvict(IReadOnlyDictionary<string, string>? given)
    {
        var annotations = new SortedDictionary<string, string>(given?.ToDictionary() ?? [], StringComparer.Ordinal);
        annotations.TryAdd("karpenter.sh/do-not-disrupt", "true");
        annotations.TryAdd("cluster-autoscaler.kubernetes.io/safe-to-evict", "false");
        return annotations;
    }
}
