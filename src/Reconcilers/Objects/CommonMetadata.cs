namespace Slotwise.Reconcilers.Objects;

/// <summary>Applies <c>spec.commonLabels</c> and <c>spec.commonAnnotations</c>. An object's own entries win.</summary>
public static class CommonMetadata
{
    /// <summary>
    /// The keys of spec.commonLabels and spec.commonAnnotations that a PVC was given. PVCs are patched, not applied, so
    /// the operator needs this to remove the keys that leave the spec.
    /// </summary>
    public static readonly Annotation<(string Labels, string Annotations)?> AppliedKeys =
        new("slotwise.dev/common", StoredOn.Claim, Lasts.WhileNeeded, Codecs.TwoWords);

    /// <summary>Adds <c>spec.commonLabels</c> and <c>spec.commonAnnotations</c> to an object's metadata.</summary>
    /// <param name="spec">Null if the cluster has been deleted.</param>
    public static V1ObjectMeta WithCommon(this V1ObjectMeta metadata, RedisClusterSpec? spec) => metadata with
    {
        Labels = Merge(metadata.Labels, spec?.CommonLabels),
        Annotations = Merge(metadata.Annotations, spec?.CommonAnnotations),
    };

    /// <summary>Adds the spec's common labels and annotations to a PVC template, and records their keys.</summary>
    public static V1ObjectMeta ForClaim(V1ObjectMeta metadata, RedisClusterSpec spec) =>
        metadata.WithCommon(spec).With(AnnotationFor(spec));

    /// <summary>Returns the patch that syncs a PVC's common labels and annotations; null if they match.</summary>
    public static JsonObject? PatchFor(V1PersistentVolumeClaim claim, RedisClusterSpec spec)
    {
        var (present, given) = (claim.Metadata, AppliedKeys.Read(claim));
        if (given is null && spec is { CommonLabels: null, CommonAnnotations: null })
        {
            return null;
        }

        var labels = FindChanges(present.Labels, given?.Labels, spec.CommonLabels);
        var annotations = FindChanges(present.Annotations, given?.Annotations, spec.CommonAnnotations);
        if (AnnotationFor(spec) is var annotation && annotation.Changes(claim))
        {
            annotations[annotation.Name] = annotation.Text;
        }

        return labels.Count + annotations.Count == 0
            ? null
            : new JsonObject { ["labels"] = labels, ["annotations"] = annotations };
    }

    static AnnotationChange AnnotationFor(RedisClusterSpec spec) =>
        spec.CommonLabels?.Count > 0 || spec.CommonAnnotations?.Count > 0
            ? AppliedKeys.To((NamesOf(spec.CommonLabels), NamesOf(spec.CommonAnnotations)))
            : AppliedKeys.Removal;

    static string NamesOf(IReadOnlyDictionary<string, string>? entries) =>
        string.Join(',', (entries?.Keys ?? []).Order(StringComparer.Ordinal));

    static JsonObject FindChanges(
        IReadOnlyDictionary<string, string>? present, string? former, IReadOnlyDictionary<string, string>? wanted) =>
        new(from key in (wanted?.Keys ?? []).Union(former?.Split(',') ?? [])
            let value = wanted?.GetValueOrDefault(key)
            where present?.GetValueOrDefault(key) != value
            select KeyValuePair.Create(key, (JsonNode?)value));

    static IReadOnlyDictionary<string, string>? Merge(
        IReadOnlyDictionary<string, string>? own, IReadOnlyDictionary<string, string>? common) =>
        common is null or { Count: 0 } ? own : new SortedDictionary<string, string>(
            (own?.AsEnumerable() ?? []).UnionBy(common, entry => entry.Key).ToDictionary(), StringComparer.Ordinal);
}
