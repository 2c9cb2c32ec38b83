using System.Text.Json.Serialization.Metadata;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Stored;

namespace Slotwise.Entities.Crd;

/// <summary>A custom resource kind. The CRDs, RBAC roles and reference docs follow <see cref="All"/>.</summary>
public sealed record ResourceKind(KubernetesKind Kind, JsonTypeInfo Json, string ShortName)
{
    /// <summary>The Slotwise release that generated a CRD.</summary>
    public static readonly Annotation<Version> Release = new(
        "slotwise.dev/version",
        StoredOn.Crd,
        Lasts.WithObject,
        Codecs.Of(text => System.Version.TryParse(text, out var version) ? version : null));

    public static readonly ResourceKind Clusters = new(
        KubernetesKind.Of<RedisCluster>(), RedisCluster.JsonTypeInfo, "rdc")
    {
        Rules = RedisClusterRules.All,
        Scale = (".spec.shards", ".status.shardCount", ".status.selector"),
        Columns =
        [
            ("Status", "string", ".status.conditions[?(@.type==\"Ready\")].reason"),
            ("Stalled", "string", ".status.conditions[?(@.type==\"Stalled\")].status"),
            ("Shards", "integer", ".spec.shards"),
            ("Replicas", "integer", ".spec.replicasPerShard"),
            ("Ready", "string", ".status.ready"),
            ("Slots", "string", ".status.slots"),
            ("Image", "string", ".spec.image"),
        ],
    };

    public static readonly ResourceKind Backups = new(KubernetesKind.Of<RedisBackup>(), RedisBackup.JsonTypeInfo, "rdb")
    {
        Columns =
        [
            ("Cluster", "string", ".spec.cluster"),
            ("State", "string", ".status.state"),
            ("Consistent", "boolean", ".status.consistent"),
            ("Keys", "integer", ".status.keys"),
            ("Size", "string", ".status.size"),
            ("Duration", "string", ".status.duration"),
        ],
    };

    public static readonly ResourceKind Restores = new(
        KubernetesKind.Of<RedisRestore>(), RedisRestore.JsonTypeInfo, "rdr")
    {
        Columns =
        [
            ("Cluster", "string", ".spec.cluster"),
            ("Mode", "string", ".spec.mode"),
            ("State", "string", ".status.state"),
            ("Added", "integer", ".status.added"),
            ("Changed", "integer", ".status.changed"),
            ("Deleted", "integer", ".status.deleted"),
        ],
    };

    public static readonly IReadOnlyList<ResourceKind> All = [Clusters, Backups, Restores];

    public IReadOnlyList<ValidationRule> Rules { get; init; } = [];

    public (string SpecPath, string StatusPath, string Selector)? Scale { get; init; }

    public IReadOnlyList<(string Name, string Type, string Path)> Columns { get; init; } = [];

    public string Name => $"{Kind.Plural}.{Kind.Group}";

    /// <summary>Reads the kind's CRD from <c>config/crd</c>, which is embedded at build time.</summary>
    public string ReadDefinition()
    {
        using var reader = new StreamReader(typeof(ResourceKind).Assembly.GetManifestResourceStream(Name)!);
        return reader.ReadToEnd();
    }
}
