namespace Slotwise.Reconcilers.State;

/// <summary>
/// The annotation on a shard's StatefulSet that records its <see cref="Fence"/>: the master accepts writes only while a
/// replica acknowledges them. An operator updates it before lifting a fence, and before relying on one to promote a
/// replica. So the API server lets only one of the two happen, and an operator that is cut off from the API server can
/// do neither.
/// </summary>
/// <param name="Master">The master, or the replica that is being promoted in its place.</param>
/// <param name="Proof">
/// A hash of the fenced master's process and of all processes that can keep it accepting writes; null if no operator
/// may rely on the fence.
/// </param>
public sealed record FenceAnnotation(NodeId Master, string? Proof = null)
{
    public static readonly Annotation<FenceAnnotation> Annotation =
        new("slotwise.dev/fence", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    public static FenceAnnotation? Of(V1StatefulSet? set) => Annotation.Read(set);

    static FenceAnnotation? Parse(string text) =>
        text.Split(' ') is [var id, .. var rest] && NodeId.TryParse(id, out var master)
            ? new FenceAnnotation(master, rest.FirstOrDefault())
            : null;

    /// <summary>
    /// Whether masters are to refuse writes when cut off from their replicas (fencing), or some still have that setting
    /// although the spec no longer asks for it.
    /// </summary>
    public static bool AreInUse(ClusterView view) => view.GetOrCompute(nameof(FenceAnnotation), view =>
        view.Spec.FencesMasters
        || view.Observation.Objects.StatefulSets.Any(set => view.IsOurs(set) && Of(set) is not null));

    public override string ToString() => $"{Master} {Proof}".TrimEnd();
}
