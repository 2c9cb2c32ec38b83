namespace Slotwise.Entities.Validation;

/// <summary>The rules of <c>spec.commonLabels</c> and <c>spec.commonAnnotations</c>.</summary>
static class CommonMetadataRules
{
    const string Labels = "spec.commonLabels";
    const string Annotations = "spec.commonAnnotations";

    /// <summary>
    /// The size limit of commonLabels, and of commonAnnotations. The operator caches a copy of them with every object
    /// that it creates.
    /// </summary>
    const int MaxCharacters = 4096;

    static readonly string[] OwnPrefixes =
        ["slotwise.dev/", "statefulset.kubernetes.io/", "apps.kubernetes.io/", "batch.kubernetes.io/"];

    public static IEnumerable<FieldError> Check(RedisClusterSpec spec) =>
    [
        .. spec.CommonLabels?.SelectMany(label => NetworkPolicyRules.CheckLabel(Labels, label.Key, [label.Value]))
            ?? [],
        .. PodSettingsRules.CheckAnnotations(Annotations, spec.CommonAnnotations),
        .. CheckMap(Labels, spec.CommonLabels),
        .. CheckMap(Annotations, spec.CommonAnnotations),
    ];

    static IEnumerable<FieldError> CheckMap(string field, IReadOnlyDictionary<string, string>? map) =>
        map?.Sum(entry => entry.Key.Length + entry.Value.Length) is > MaxCharacters and var length
            ? [new(field, $"{length} characters", $"may have {MaxCharacters}: remove or shorten entries")]
            : from key in map?.Keys ?? []
              where key is RedisClusterLabels.Name or RedisClusterLabels.Instance or RedisClusterLabels.ManagedBy
                  || OwnPrefixes.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal))
              select new FieldError(field, key, "is set by the operator or by Kubernetes: remove it");
}
