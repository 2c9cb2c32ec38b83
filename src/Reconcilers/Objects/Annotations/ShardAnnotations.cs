namespace Slotwise.Reconcilers.Objects;

/// <summary>The annotations of StatefulSets whose values have no type of their own.</summary>
/// <remarks>
/// Each annotation is on the StatefulSet of the shard that it concerns, not in one cluster-wide record. So an
/// annotation and the replica count change in one write, and steps for different shards never write to the same object
/// at once.
/// </remarks>
public static class ShardAnnotations
{
    /// <summary>
    /// Marks that the cluster was once complete. From then on, a slot without an owner is lost, not merely unassigned.
    /// </summary>
    public static readonly Annotation<bool> Formed =
        new("slotwise.dev/formed", StoredOn.StatefulSet, Lasts.WithObject, Codecs.Flag("true"));

    /// <summary>Marks a shard that is being removed. It is written before any slot is moved off the shard.</summary>
    public static readonly Annotation<bool> Draining =
        new("slotwise.dev/draining", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Flag("true"));

    /// <summary>Since when a shard that is to be removed has been seen empty.</summary>
    public static readonly Annotation<DateTimeOffset?> EmptySince =
        new("slotwise.dev/emptied", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Time);

    /// <summary>The node IDs of an emptied shard. All other servers forget them before it is deleted.</summary>
    public static readonly Annotation<IReadOnlyList<NodeId>> RetiredNodeIds = new(
        "slotwise.dev/retired-nodes",
        StoredOn.StatefulSet,
        Lasts.WhileNeeded,
        new(ParseIds, ids => string.Join(',', ids)));

    /// <summary>After scaling to fewer replicas: claims from this ordinal on are to be deleted.</summary>
    public static readonly Annotation<int?> RetiredClaims =
        new("slotwise.dev/retired-claims", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Count);

    /// <summary>The UIDs of the shard's PVCs that must be replaced because <c>spec.storage</c> has changed.</summary>
    public static readonly Annotation<IReadOnlyList<string>> OutdatedClaims =
        new("slotwise.dev/outdated-claims", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.List(",", Codecs.Text));

    /// <summary>Since when the API server has been rejecting the creation of a missing pod of the shard.</summary>
    public static readonly Annotation<DateTimeOffset?> PodRefusedSince =
        new("slotwise.dev/pod-refused", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Time);

    /// <summary>A human-readable reason for the last change of the pod template.</summary>
    public static readonly Annotation<string> UpdateReason =
        new("slotwise.dev/update", StoredOn.StatefulSet, Lasts.WithObject, Codecs.Text);

    /// <summary>
    /// The hash of the last working template, where no pod may be left to identify it: in a shard without replicas, and
    /// after pods were resized in place.
    /// </summary>
    public static readonly Annotation<string> WorkingTemplate =
        new("slotwise.dev/working-template", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Text);

    /// <summary>
    /// The memory limit of the <see cref="WorkingTemplate"/> in MiB, after pods were resized in place. It keeps
    /// <c>maxmemory</c> from rising, so that the keys still fit into a pod that is rolled back.
    /// </summary>
    public static readonly Annotation<int?> WorkingMemory =
        new("slotwise.dev/working-memory", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Count);

    /// <summary>
    /// The operator's hash of the desired pod template, and a hash of the template as the API server stored it, to
    /// detect manual edits.
    /// </summary>
    public static readonly Annotation<(string Stamp, string Hash)?> SeenTemplate =
        new("slotwise.dev/seen-template", StoredOn.StatefulSet, Lasts.WithObject, Codecs.TwoWords);

    static IReadOnlyList<NodeId> ParseIds(string text) =>
        [.. text.Split(',').Where(id => NodeId.TryParse(id, out _)).Select(NodeId.Parse)];
}
