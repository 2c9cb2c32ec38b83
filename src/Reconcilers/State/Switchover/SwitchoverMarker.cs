namespace Slotwise.Reconcilers.State;

/// <summary>
/// An annotation that records a switchover from the cluster of this name to another cluster. It is on a ConfigMap
/// without an owner, so it outlives the RedisCluster and its volumes.
/// </summary>
/// <param name="Token">The number that identifies the switchover, which both clusters store.</param>
/// <param name="Successor">The name of the cluster that took over; null if it is outside the namespace.</param>
public sealed record SwitchoverMarker(int Token, string? Successor)
{
    public static readonly Annotation<SwitchoverMarker> Annotation =
        new("slotwise.dev/handed-over", StoredOn.ConfigMap, Lasts.WhileNeeded, Codecs.Of(Parse));

    public static V1ConfigMap? FindMap(ClusterObjects objects, NamespacedName cluster) =>
        objects.ConfigMaps.FirstOrDefault(map => map.Metadata.Name == ClusterNames.SwitchoverMap(cluster.Name));

    public override string ToString() => FormattableString.Invariant($"{Token} {Successor}").TrimEnd();

    /// <summary>Parses the annotation. Invalid text still counts as a switchover, so writes stay blocked.</summary>
    static SwitchoverMarker Parse(string text)
    {
        var words = text.Split(' ');
        return Codecs.Count.Parse(words[0]) is { } token ? new(token, words.ElementAtOrDefault(1)) : new(0, null);
    }
}
