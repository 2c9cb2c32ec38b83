namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Compares pod templates by their stamps (hashes), including those of release 1. That release hashed the spec's text,
/// so <c>cpu: 1000m</c> and <c>cpu: 1</c> differed. An old stamp can be mapped to the current one only while the spec
/// still has that text, so the mapping is stored on the StatefulSets whose pods have the old stamp.
/// </summary>
public sealed class TemplateStamps
{
    readonly SortedDictionary<string, string> _currentByFormer = new(StringComparer.Ordinal);

    public TemplateStamps(IEnumerable<V1StatefulSet> sets)
    {
        foreach (var set in sets)
        {
            if (ShardAnnotations.FormerStamp.Read(set) is var (former, stamp))
            {
                _currentByFormer[former] = stamp;
            }
        }
    }

    /// <summary>
    /// Returns the template hash of a pod or template; null if it has none. A hash in the form of the operator's first
    /// release is translated to the current form.
    /// </summary>
    public string? Of(V1ObjectMeta? metadata) =>
        PodTemplates.StampOf(metadata) is { } stamp ? _currentByFormer.GetValueOrDefault(stamp, stamp) : null;

    /// <summary>
    /// Records that <paramref name="former"/>, a template hash from the operator's first release, identifies the same
    /// template as the current hash.
    /// </summary>
    public void Register(string former, string stamp)
    {
        if (former != stamp)
        {
            _currentByFormer[former] = stamp;
        }
    }

    /// <summary>
    /// Returns the change to a StatefulSet's <c>former-stamp</c> annotation, which maps the hash that release 1 gave a
    /// pod template to today's. The annotation is removed once neither the template nor a pod has the old hash.
    /// </summary>
    public AnnotationChange AnnotationFor(V1StatefulSet set, IEnumerable<V1Pod> pods)
    {
        var former = _currentByFormer.Count == 0 ? null : pods
            .Select(pod => pod.Metadata)
            .Append(set.Spec?.Template.Metadata)
            .Select(PodTemplates.StampOf)
            .LastOrDefault(stamp => stamp is not null && _currentByFormer.ContainsKey(stamp));
        return ShardAnnotations.FormerStamp.To(former is null ? null : (former, _currentByFormer[former]));
    }
}
