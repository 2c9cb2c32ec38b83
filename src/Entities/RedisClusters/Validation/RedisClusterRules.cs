namespace Slotwise.Entities.Validation;

/// <summary>The cross-field rules of a RedisCluster. Limits of single fields are attributes on them.</summary>
public static partial class RedisClusterRules
{
    /// <summary>
    /// A label value has 63 characters, and must also fit a shard index, pod ordinal and revision hash.
    /// </summary>
    const int MaxNameLength = 40;

    internal const int MaxServers = 1000;

    const string ServiceName = "^[a-z]([-a-z0-9]*[a-z0-9])?$";

    /// <summary>All rules, in the order of the CRD schema.</summary>
    public static IReadOnlyList<ValidationRule> All { get; } =
    [
        .. Identity(), .. Size(), .. Storage(), .. Config(), .. Users(), .. Tls(), .. Metrics(), .. Access(),
        .. NodeLoss(),
    ];

    static IEnumerable<ValidationRule> Identity() =>
    [
        new()
        {
            Id = "name-length",
            Path = "",
            Cel = $"self.metadata.name.size() <= {MaxNameLength}",
            Message = $"metadata.name must have at most {MaxNameLength} characters, because the names and labels of pods are made from it: choose a shorter name",
            Check = cluster => When(Name(cluster).Length > MaxNameLength, "metadata.name", Name(cluster)),
        },
        new()
        {
            Id = "image",
            Path = "spec",

            // The API server does not know whether the operator's clusterDefaults has an image.
            Cel = null,
            Message = "image is required: set it to a Redis or Valkey image, such as redis:8.8",
            Check = cluster => When(cluster.Spec.Image.Length == 0, "spec.image", "absent"),
        },
        new()
        {
            Id = "name-dns",
            Path = "",
            Cel = $"self.metadata.name.matches('{ServiceName}')",
            Message = "metadata.name must begin with a letter and hold only lower-case letters, digits and inner hyphens, because Services are named by it: choose such a name",
            Check = cluster => When(!FieldRanges.Matches(Name(cluster), ServiceName), "metadata.name", Name(cluster)),
        },
    ];

    static IEnumerable<ValidationRule> Size() =>
    [
        new()
        {
            Id = "not-zero",
            Path = "spec",
            Cel = "self.shards != 0",
            Message = "shards must be 1 to 500, because no shard would be left to hold the keys: set spec.paused to true to stop all changes, or delete the RedisCluster to remove its pods",
            FieldPath = ".shards",
            Check = cluster => When(cluster.Spec.Shards == 0, "spec.shards", "0"),
        },
        new()
        {
            Id = "node-limit",
            Path = "spec",
            Cel = $"self.shards * (1 + self.replicasPerShard) <= {MaxServers}",
            Message = $"shards x (1 + replicasPerShard) must not exceed {MaxServers}, "
                + "the size up to which the gossip of Redis Cluster is sound: ask for fewer shards or replicas",
            FieldPath = ".shards",
            Check = cluster => When(
                (long)cluster.Spec.Shards * cluster.Spec.ServersPerShard > MaxServers,
                "spec.shards",
                $"{cluster.Spec.Shards}"),
        },
        new()
        {
            Id = "min-replicas",
            Path = "spec",
            Cel = "!has(self.config) || !has(self.config.min__dash__replicas__dash__to__dash__write) || string(self.config.min__dash__replicas__dash__to__dash__write) == '0' || "
                + "(string(self.config.min__dash__replicas__dash__to__dash__write).matches('^[1-5]$') && int(string(self.config.min__dash__replicas__dash__to__dash__write)) < self.replicasPerShard)",
            Message = "config.min-replicas-to-write must be 0 or less than replicasPerShard, else a shard that loses one replica refuses every write: lower it or add replicas",
            FieldPath = ".config",
            Check = cluster => Directive(cluster, "min-replicas-to-write", text =>
                text == "0" || (text is [>= '1' and <= '5'] && text[0] - '0' < cluster.Spec.ReplicasPerShard)),
        },
    ];

    static IEnumerable<ValidationRule> Tls() =>
    [
        new()
        {
            Id = "bus-protection",
            Path = "spec",
            Cel = null,
            Message = "config.cluster-bus-port-protected-mode must be no without tls, else no server starts: "
                + "remove it, or set spec.tls",
            Check = cluster => Directive(cluster, "cluster-bus-port-protected-mode", text =>
                cluster.Spec.Tls is not null || !text.Equals("yes", StringComparison.OrdinalIgnoreCase)),
        },
        new()
        {
            Id = "tls-secret",
            Path = "spec",
            Cel = "!has(self.tls) || !has(self.tls.secretName) || !has(self.tls.certManager)",
            Message = "tls can have only one source of its certificate: remove secretName or certManager, "
                + "or both for a generated certificate",
            FieldPath = ".tls",
            Check = cluster => When(
                cluster.Spec.Tls is { SecretName: not null, CertManager: not null }, "spec.tls", "set"),
        },
        new()
        {
            Id = "tls-issuer-group",
            Path = "spec",
            Cel = "!has(self.tls) || !has(self.tls.certManager) || has(self.tls.certManager.group) "
                + "|| self.tls.certManager.kind in ['Issuer', 'ClusterIssuer']",
            Message = "tls.certManager.kind must be Issuer or ClusterIssuer unless it names an external issuer: "
                + "correct the kind, or set tls.certManager.group",
            FieldPath = ".tls.certManager.kind",
            Check = cluster => When(
                cluster.Spec.Tls?.CertManager is { Group: null, Kind: not ("Issuer" or "ClusterIssuer") },
                "spec.tls.certManager.kind",
                cluster.Spec.Tls?.CertManager?.Kind ?? ""),
        },
    ];

    static IEnumerable<ValidationRule> Metrics() =>
    [
        new()
        {
            Id = "metrics-port",
            Path = "spec",
            Cel = "!has(self.metrics) || !self.metrics.enabled || self.metrics.port < 6379 || (self.metrics.port > 6381 && self.metrics.port < 20000) || self.metrics.port > 29999",
            Message = "metrics.port must not be 6379 to 6381 or 20000 to 29999, because the servers listen there: choose another port, such as 9121",
            FieldPath = ".metrics.port",
            Check = cluster => When(
                cluster.Spec.Metrics is { Enabled: true, Port: (>= 6379 and <= 6381) or (>= 20000 and <= 29999) }, "spec.metrics.port", $"{cluster.Spec.Metrics?.Port}"),
        },
    ];

    static IEnumerable<ValidationRule> Access() =>
    [
        new()
        {
            Id = "access-source-ranges",
            Path = "spec",
            Cel = "!has(self.access) || self.access.type != 'NodePort' || !has(self.access.loadBalancerSourceRanges) || self.access.loadBalancerSourceRanges.size() == 0",
            Message = "access.loadBalancerSourceRanges needs type LoadBalancer, because nothing keeps others from a node port: remove it and use a firewall, or change the type",
            FieldPath = ".access.loadBalancerSourceRanges",
            Check = cluster => When(
                cluster.Spec.Access is { Type: AccessType.NodePort, LoadBalancerSourceRanges.Count: > 0 },
                "spec.access.loadBalancerSourceRanges",
                string.Join(", ", cluster.Spec.Access?.LoadBalancerSourceRanges ?? [])),
        },
        new()
        {
            Id = "access-endpoint-type",
            Path = "spec",
            Cel = null,
            Message = "config.cluster-preferred-endpoint-type must be ip or hostname with access, because a redirection without an address names no pod: remove it",
            FieldPath = ".config",
            Check = cluster => cluster.Spec.IsExposed
                ? Directive(cluster, "cluster-preferred-endpoint-type", text => !text.Contains("unknown", StringComparison.OrdinalIgnoreCase))
                : [],
        },
    ];

    static string Name(RedisCluster cluster) => cluster.Metadata.Name ?? "";

    static Violation[] When(bool broken, string field, string value) => broken ? [new Violation(field, value)] : [];

    static Violation[] Directive(RedisCluster cluster, string name, Func<string, bool> isAllowed) =>
        cluster.Spec.Config.TryGetValue(name, out IntOrString value) && !isAllowed(value.ToString()) ? [new Violation($"spec.config.{name}", value.ToString())] : [];
}
