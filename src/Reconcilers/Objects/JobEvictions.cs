namespace Slotwise.Reconcilers.Objects;

/// <summary>Keeps drains and node autoscalers from failing a backup or a restore.</summary>
static class JobEvictions
{
    /// <summary>
    /// An evicted or preempted pod uses up no retry. With any such policy, Kubernetes replaces a pod only when its host
    /// has reported its end. So the operator makes the Job anew where the host is lost.
    /// </summary>
    public static V1PodFailurePolicy AreNoFailures { get; } =
        new([new("Ignore", [new V1Condition { Type = "DisruptionTarget", Status = "True" }])]);

    /// <summary>Adds the annotations by which autoscalers wait for a pod. The given ones win.</summary>
    public static SortedDictionary<string, string> Discourage(IReadOnlyDictionary<string, string>? given)
    {
        var annotations = new SortedDictionary<string, string>(given?.ToDictionary() ?? [], StringComparer.Ordinal);
        annotations.TryAdd("karpenter.sh/do-not-disrupt", "true");
        annotations.TryAdd("cluster-autoscaler.kubernetes.io/safe-to-evict", "false");
        return annotations;
    }
}
