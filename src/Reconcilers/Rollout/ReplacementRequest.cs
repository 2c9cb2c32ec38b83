using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Volumes;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>A rule's request to replace a pod. <see cref="ReplacementGate"/> decides whether that may happen.</summary>
/// <param name="Reason">The human-readable reason for the replacement.</param>
public sealed record ReplacementRequest(ShardRollout Shard, PodObservation Pod, ReplacementClass Class, string Reason)
{
    /// <summary>The volume that is deleted with the pod; null if the new pod reuses it.</summary>
    public VolumeReplacement? Volume { get; init; }

    /// <summary>
    /// If the pod is a master, the servers that may take over, in order of preference. The master then waits for one of
    /// them. Null allows any of its replicas, or a restart from its volume if it has none.
    /// </summary>
    public IReadOnlyList<Member>? Successors { get; init; }
}

/// <summary>How much a replacement is needed, which decides the conditions that it must meet.</summary>
public enum ReplacementClass
{
    /// <summary>
    /// The pod is already given up: its volume is lost, it is stuck terminating, it belongs to another cluster, or it
    /// is down and the user has asked for a new one.
    /// </summary>
    Lost,

    /// <summary>The pod does not work, so the cluster cannot become healthy before it is replaced.</summary>
    Broken,

    /// <summary>The pod works, but the cluster does not match its spec until it is replaced.</summary>
    Needed,

    /// <summary>The replacement is only an improvement, so its waits and refusals are not reported.</summary>
    Optional,
}
