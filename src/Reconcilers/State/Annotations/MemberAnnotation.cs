namespace Slotwise.Reconcilers.State;

/// <summary>
/// Records where a server ran when it last answered, in an annotation on its shard's StatefulSet. Once the pod is gone,
/// this is the only record of its Kubernetes node. If no kubelet reported that the process exited, the only proof of
/// that is that this node has stopped.
/// </summary>
/// <remarks>
/// The format is <c>POD POD-UID NODE-NAME NODE-ID [master] [in-sync] [older] [ended] [restarts=N]
/// [stood=VOTE-REQUESTS@TIME]</c>.
/// </remarks>
/// <param name="NodeName">The name of the pod's Kubernetes node.</param>
public sealed record MemberAnnotation(string Pod, string PodUid, string NodeName, NodeId Id)
{
    public static readonly Annotation<IReadOnlyList<MemberAnnotation>> Annotation =
        new("slotwise.dev/members", StoredOn.StatefulSet, Lasts.WithObject, Codecs.List(", ", Codecs.Of(Parse)));

    const string Master = "master";
    const string InSync = "in-sync";
    const string Older = "older";
    const string Ended = "ended";
    const string RestartsPrefix = "restarts=";
    const string ElectionPrefix = "stood=";

    /// <summary>Whether the server was the master of its shard.</summary>
    public bool IsMaster { get; init; }

    /// <summary>
    /// Whether the server was an in-sync replica when its master last answered. However long ago that was, the replica
    /// has all the data that the master had then.
    /// </summary>
    public bool IsInSync { get; init; }

    /// <summary>Whether the server ran an older version than its master when that master last answered.</summary>
    public bool IsOlder { get; init; }

    /// <summary>
    /// Whether the kubelet reported that the process exited while the pod was being deleted, so that no other process
    /// can have started in that pod.
    /// </summary>
    public bool HasExited { get; init; }

    /// <summary>The restart count of the server's container in this pod.</summary>
    public int Restarts { get; init; }

    /// <summary>
    /// How many failover vote requests the process had sent, and when that count was first seen: the process has
    /// started no election since. Null if it never started one.
    /// </summary>
    public (long VoteRequests, DateTimeOffset At)? LastElection { get; init; }

    /// <summary>Reads where each server of a shard last ran from its StatefulSet, skipping invalid entries.</summary>
    public static IReadOnlyList<MemberAnnotation> ReadAll(V1StatefulSet? set) => Annotation.Read(set) ?? [];

    public override string ToString()
    {
        string?[] fields =
        [
            Pod, PodUid, NodeName, Id.ToString(),
            IsMaster ? Master : null,
            IsInSync ? InSync : null,
            IsOlder ? Older : null,
            HasExited ? Ended : null,
            Restarts > 0 ? $"{RestartsPrefix}{Restarts}" : null,
            LastElection is var (requests, at)
                ? $"{ElectionPrefix}{requests}@{at.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss.fff'Z'}"
                : null,
        ];
        return string.Join(' ', fields.OfType<string>());
    }

    static MemberAnnotation? Parse(string text) =>
        text.Split(' ') is [var pod, var uid, var nodeName, var id, .. var flags] && NodeId.TryParse(id, out var nodeId)
            ? new MemberAnnotation(pod, uid, nodeName, nodeId)
            {
                IsMaster = flags.Contains(Master),
                IsInSync = flags.Contains(InSync),
                IsOlder = flags.Contains(Older),
                HasExited = flags.Contains(Ended),
                Restarts = ParseRestarts(Find(flags, RestartsPrefix)),
                LastElection = ParseElection(Find(flags, ElectionPrefix)),
            }
            : null;

    static string? Find(string[] flags, string prefix) =>
        Array.Find(flags, flag => flag.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..];

    static int ParseRestarts(string? text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var restarts) ? restarts : 0;

    static (long VoteRequests, DateTimeOffset At)? ParseElection(string? text) =>
        text?.Split('@') is [var requests, var at]
        && long.TryParse(requests, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && DateTimeOffset.TryParse(at, CultureInfo.InvariantCulture, out var time)
            ? (count, time)
            : null;
}
