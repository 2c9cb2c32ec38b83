using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Where an unresponsive server last ran, according to its member annotation and the other servers' CLUSTER NODES.
/// </summary>
/// <param name="Pod">The name of the server's pod.</param>
/// <param name="Addresses">The addresses at which other servers list the server.</param>
public sealed record ServerTrace(NodeId Id, string Pod, IReadOnlyList<string> Addresses)
{
    /// <summary>The UID of the server's pod when it last answered; null if not recorded.</summary>
    public string? PodUid { get; init; }

    /// <summary>The server's Kubernetes node when it last answered; null if not recorded.</summary>
    public string? NodeName { get; init; }

    /// <summary>The container's restart count when the server last answered.</summary>
    public int Restarts { get; init; }

    /// <summary>
    /// Whether the process is known to have exited: the exit was reported before its pod was deleted, or its successor
    /// on the same node holds the lock on the volume.
    /// </summary>
    public bool HasExited { get; init; }

    /// <summary>
    /// The UID of a replacement pod in which the unresponsive server may have restarted from its volume. Behind a
    /// Service, peers recognize a new process only by its bus port, and cannot see which pod it runs in.
    /// </summary>
    public string? PossiblePodUid { get; init; }

    /// <summary>Returns where a server last ran: its pod, node and addresses. Null if its pod is unknown.</summary>
    public static ServerTrace? Of(ClusterView view, NodeId id)
    {
        var entry = view.MemberAnnotations.FirstOrDefault(entry => entry.Id == id);
        if ((entry?.Pod ?? MissingServers.PodOf(view, id)) is not { } pod)
        {
            return null;
        }

        var addresses = from member in view.Members
                        let address = member.Server.NodeTable.Find(id)?.Ip
                        where !string.IsNullOrEmpty(address)
                        select address;
        return new ServerTrace(id, pod, [.. addresses.Distinct(StringComparer.Ordinal)])
        {
            PodUid = entry?.PodUid,
            NodeName = entry?.NodeName,
            Restarts = entry?.Restarts ?? 0,
            HasExited = entry is not null && HasProcessExited(view, entry),
            PossiblePodUid = FindPossiblePod(view, id, pod)?.Uid,
        };
    }

    /// <summary>
    /// Whether the server ran in this pod instance: the recorded pod, or the pod at whose address other servers list
    /// it. The server may have restarted from its volume in a new pod before that was recorded.
    /// </summary>
    public bool RanIn(PodObservation pod) =>
        pod.Uid == PodUid
        || (pod.Address is { Length: > 0 } address && Addresses.Contains(address) && !IsReplacedIn(pod));

    /// <summary>Whether the kubelet reports that the server's process has exited in this pod.</summary>
    public bool HasExitedIn(PodObservation pod)
    {
        // The restart count from the server's last answer applies only to the pod that it ran in then.
        return pod.HasExitedSince(pod.Uid == PodUid ? Restarts : 0);
    }

    /// <summary>
    /// Whether a server with another node ID now answers in the pod, so this one no longer runs there.
    /// </summary>
    public bool IsReplacedIn(PodObservation pod) => pod.Server is { } server && server.Id != Id;

    static PodObservation? FindPossiblePod(ClusterView view, NodeId id, string name)
    {
        var service = StartAddresses.Of(view.ConfigMap).ByPod.GetValueOrDefault(name);
        var mayHaveRestarted = view.Spec.Storage is not null && view.Members.Any(member =>
            member.Server.NodeTable.Find(id) is { } line
            && line.Ip == service
            && line.BusPort == member.Server.BusPort);
        return view.Observation.Pods.FirstOrDefault(pod =>
            mayHaveRestarted && pod.Name == name && pod is { Server: null, IsAtGate: false, NeverStarted: false });
    }

    static bool HasProcessExited(ClusterView view, MemberAnnotation entry) =>
        entry.HasExited
        || view.Observation.TerminatedPods.Contains(entry.PodUid)
        || view.Observation.Pods.Any(pod => HasLockOf(entry, pod));

    /// <summary>
    /// Whether a replacement pod holds the file lock that the recorded pod's server had on their volume, which proves
    /// that this server has exited. It does so only on the same node and kernel.
    /// </summary>
    static bool HasLockOf(MemberAnnotation entry, PodObservation successor) =>
        successor.ExitedPredecessor == entry.PodUid
        && successor.NodeName == entry.NodeName
        && successor.Pod.Spec?.RuntimeClassName is null;
}
