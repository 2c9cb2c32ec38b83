namespace Slotwise.Reconcilers.Objects;

/// <summary>The annotations of StatefulSets whose values have no type of their own.</summary>
/// <remarks>
/// Notes of the operator stand on the StatefulSet of the shard that they are about, and not in one record of the
/// cluster. So a note and the number of pods change in one write, and steps of several shards never write to the same
/// object at once.
/// </remarks>
public static class ShardNotes
{
    /// <summary>
    /// The cluster was seen whole. A slot without an owner is lost from then on; before, it was just not assigned yet.
    /// </summary>
    public static readonly Annotation<bool> Formed =
        new("slotwise.dev/formed", Carrier.StatefulSet, Lasts.WithObject, Codecs.Mark("true"));

    /// <summary>The shard is to be removed. No slot leaves it for that before this is written.</summary>
    public static readonly Annotation<bool> Draining =
        new("slotwise.dev/draining", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.Mark("true"));

    /// <summary>Since when a shard that is to be removed has been seen empty.</summary>
    public static readonly Annotation<DateTimeOffset?> Emptied =
        new("slotwise.dev/emptied", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.Time);

    /// <summary>The nodes of an emptied shard. All others forget them before it is deleted.</summary>
    public static readonly Annotation<IReadOnlyList<NodeId>> RetiredNodes = new(
        "slotwise.dev/retired-nodes",
        Carrier.StatefulSet,
        Lasts.WhileNeeded,
        new(ParseIds, ids => string.Join(',', ids)));

    /// <summary>After scaling to fewer replicas: claims from this ordinal on are to be deleted.</summary>
    public static readonly Annotation<int?> RetiredClaims =
        new("slotwise.dev/retired-claims", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.Count);

    /// <summary>The uids of the claims that a change of <c>spec.storage</c> replaces.</summary>
    public static readonly Annotation<IReadOnlyList<string>> OutdatedClaims =
        new("slotwise.dev/outdated-claims", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.List(",", Codecs.Text));

    /// <summary>A pod was placed under a release that moves replicas. An upgrade alone moves none.</summary>
    public static readonly Annotation<bool> Placed =
        new("slotwise.dev/placed", Carrier.StatefulSet, Lasts.WithObject, Codecs.Mark("true"));

    /// <summary>Since when the API server refuses a pod that the shard lacks.</summary>
    public static readonly Annotation<DateTimeOffset?> PodRefused =
        new("slotwise.dev/pod-refused", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.Time);

    /// <summary>For people: why the pod template was last changed.</summary>
    public static readonly Annotation<string> Update =
        new("slotwise.dev/update", Carrier.StatefulSet, Lasts.WithObject, Codecs.Text);

    /// <summary>In a shard without replicas: the stamp of the pod that served when the template was changed.</summary>
    public static readonly Annotation<string> WorkingTemplate =
        new("slotwise.dev/working-template", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.Text);

    /// <summary>The stamp of the pod template, and a hash of what the API server made of that.</summary>
    public static readonly Annotation<(string Stamp, string Hash)?> SeenTemplate =
        new("slotwise.dev/seen-template", Carrier.StatefulSet, Lasts.WithObject, Codecs.TwoWords);

    /// <summary>The stamp of pods that the first release made, and the stamp of their template today.</summary>
    public static readonly Annotation<(string Former, string Today)?> FormerStamp =
        new("slotwise.dev/former-stamp", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.TwoWords);

    static IReadOnlyList<NodeId> ParseIds(string text) =>
        [.. text.Split(',').Where(id => NodeId.TryParse(id, out _)).Select(NodeId.Parse)];
}
