using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Where a node ran that does not answer, from the note about it and from what the other servers know.
/// </summary>
/// <param name="Id">The node id.</param>
/// <param name="Pod">The name of its pod.</param>
/// <param name="Addresses">The addresses at which other servers know it.</param>
public sealed record NodeTrace(NodeId Id, string Pod, IReadOnlyList<string> Addresses)
{
    /// <summary>The uid of its pod when it last answered; null where that was not noted.</summary>
    public string? PodUid { get; init; }

    /// <summary>Its host when it last answered; null where that was not noted.</summary>
    public string? Host { get; init; }

    /// <summary>How often its container had restarted when it last answered.</summary>
    public int Restarts { get; init; }

    /// <summary>
    /// Whether its process is known to have ended: that was reported before its pod went, or its successor on the same
    /// host has the lock on the volume.
    /// </summary>
    public bool HasEnded { get; init; }

    /// <summary>
    /// The uid of a later pod on the node's volume, in which the node may run. Behind a Service, other servers know of
    /// a new process only by its bus port, and not in which pod it runs.
    /// </summary>
    public string? PossiblePodUid { get; init; }

    /// <summary>The trace of a node; null if it is unknown in which pod it ran.</summary>
    public static NodeTrace? Of(ClusterView view, NodeId id)
    {
        var note = view.Notes.FirstOrDefault(note => note.Id == id);
        if ((note?.Pod ?? GoneNodes.PodOf(view, id)) is not { } pod)
        {
            return null;
        }

        var addresses = from member in view.Members
                        let address = member.Server.Nodes.Find(id)?.Ip
                        where !string.IsNullOrEmpty(address)
                        select address;
        return new NodeTrace(id, pod, [.. addresses.Distinct(StringComparer.Ordinal)])
        {
            PodUid = note?.PodUid,
            Host = note?.Host,
            Restarts = note?.Restarts ?? 0,
            HasEnded = note is not null && HasProcessEnded(view, note),
            PossiblePodUid = FindPossiblePod(view, id, pod)?.Uid,
        };
    }

    /// <summary>
    /// Whether the node ran in this very pod. That is the noted one or, as a node may have restarted on its volume in
    /// another pod before that was noted, the one at whose address other servers know it.
    /// </summary>
    public bool IsIn(PodObservation pod) =>
        pod.Uid == PodUid || (pod.Address is { Length: > 0 } address && Addresses.Contains(address) && !IsAnother(pod));

    /// <summary>Whether the kubelet reports that the process ended in the pod in which it ran.</summary>
    public bool HasEndedIn(PodObservation pod)
    {
        // The restarts that were noted are those of the noted pod.
        return pod.HasEndedSince(pod.Uid == PodUid ? Restarts : 0);
    }

    /// <summary>Whether the server of the pod answers and is another node.</summary>
    public bool IsAnother(PodObservation pod) => pod.Server is { } server && server.Id != Id;

    static PodObservation? FindPossiblePod(ClusterView view, NodeId id, string name)
    {
        var service = StartAddresses.Of(view.ConfigMap).ByPod.GetValueOrDefault(name);
        var mayHaveRestarted = view.Spec.Storage is not null && view.Members.Any(member =>
            member.Server.Nodes.Find(id) is { } line && line.Ip == service && line.BusPort == member.Server.BusPort);
        return view.Observation.Pods.FirstOrDefault(pod =>
            mayHaveRestarted && pod.Name == name && pod is { Server: null, IsAtGate: false, NeverStarted: false });
    }

    static bool HasProcessEnded(ClusterView view, MemberNote note) =>
        note.HasEnded
        || view.Observation.EndedPods.Contains(note.PodUid)
        || view.Observation.Pods.Any(pod => HasLockOf(note, pod));

    /// <summary>The lock proves nothing on another host, nor under another kernel.</summary>
    static bool HasLockOf(MemberNote note, PodObservation successor) =>
        successor.EndedPredecessor == note.PodUid
        && successor.Host == note.Host
        && successor.Pod.Spec?.RuntimeClassName is null;
}
