using System.Text.Json;
using Slotwise.Kubernetes.Apply;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Reconcilers.Objects;

/// <summary>
/// The pod template of a shard: the operator's own with the user's merged into it, and a stamp of both.
/// </summary>
public static class PodTemplates
{
    /// <summary>Directives that servers read only when they start; start.sh adds them to the configuration.</summary>
    public const string FixedConfigVariable = "FIXED_CONFIG";

    /// <summary>Set where the server opens no port in the clear; start.sh looks at it.</summary>
    public const string OnlyTlsVariable = "ONLY_TLS";

    /// <summary>Names directories for the cluster autoscaler that do not keep a pod on its host.</summary>
    public const string EvictableVolumes = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes";

    /// <summary>
    /// The template of a shard. Every pod inherits its stamp, so the pod alone shows what it was made for, whatever
    /// changed since. For the same spec the stamp is the same in all shards, and in all releases by
    /// <see cref="TemplateVersions"/>.
    /// </summary>
    public static V1PodTemplateSpec Build(RedisCluster cluster, int shard, TemplateExtras? extras = null)
    {
        extras ??= TemplateExtras.None;
        var own = RedisPod.Build(cluster, shard, extras);
        var hash = ContentHash.Of(CanonicalTemplate.Of(FirstVersion(cluster, extras)));
        var stamped = own.Metadata!.With(
            PodNotes.Template.To(WithScriptSet(hash, extras.ScriptSet)),
            PodNotes.Image.To(ModuleLines.Of(own.Spec).Length > 0 ? cluster.Spec.Image : null));
        return Merge(cluster, own with { Metadata = stamped });
    }

    /// <summary>The stamp that the first release gave this template: a hash of its text, not of its meaning.</summary>
    public static string FirstReleaseStampFor(RedisCluster cluster, TemplateExtras extras) =>
        ContentHash.Of(FirstVersion(cluster, extras));

    static JsonNode FirstVersion(RedisCluster cluster, TemplateExtras extras)
    {
        var first = TemplateVersions.ToFirstVersion(RedisPod.Build(cluster, 0, extras with { ScriptSet = 0 }));

        // Only the spec tells an empty list from none, and the user's terms from ours that look the same.
        var pod = first.Spec! with
        {
            TopologySpreadConstraints = cluster.Spec.Scheduling.TopologySpreadConstraints,
            Affinity = Placement.BuildAffinity(cluster, 0),
        };
        return ToJson(Merge(cluster, first with { Spec = pod }));
    }

    /// <summary>The stamp of the same template with another set of scripts: <c>HASH-NUMBER</c>.</summary>
    /// <param name="stamp">The stamp of the template with set 0, which has no number.</param>
    /// <param name="number">The number of the set.</param>
    public static string WithScriptSet(string stamp, int number) =>
        number == 0 ? stamp : string.Create(CultureInfo.InvariantCulture, $"{stamp}-{number}");

    /// <summary>The number of the set of scripts that a pod or a template mounts.</summary>
    public static int ScriptSetOf(V1ObjectMeta? metadata) =>
        StampOf(metadata)?.Split('-') is [_, var digits]
        && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;

    /// <summary>Whether <c>spec.podTemplate</c> chooses the user of the pods.</summary>
    public static bool NamesUser(RedisClusterSpec spec) =>
        spec.PodTemplate is { ValueKind: JsonValueKind.Object } given
        && JsonObject.Create(given)!["spec"] is JsonObject pod
        && pod["securityContext"] is JsonObject context
        && context["runAsUser"] is not null;

    static V1PodTemplateSpec Merge(RedisCluster cluster, V1PodTemplateSpec own) =>
        cluster.Spec.PodTemplate is { ValueKind: JsonValueKind.Object } given
            ? FromJson(PodTemplateMerge.Merge(ToJson(own).AsObject(), JsonObject.Create(given)!))
            : own;

    /// <summary>The stamp of a pod or a template; null where there is none.</summary>
    public static string? StampOf(V1ObjectMeta? metadata) => PodNotes.Template.Read(metadata);

    public static string? WantedImageOf(V1PodTemplateSpec template) =>
        PodNotes.Image.Read(template.Metadata) ?? RedisOf(template)?.Image;

    /// <summary>The container of the server; null in a template that has none.</summary>
    public static V1Container? RedisOf(V1PodTemplateSpec template) =>
        template.Spec?.Containers.FirstOrDefault(container => container.Name == ClusterNames.RedisContainer);

    /// <summary>The same template for another shard. Only the shard's label differs, wherever it occurs.</summary>
    public static V1PodTemplateSpec ForShard(V1PodTemplateSpec template, int shard)
    {
        var json = ToJson(template);
        Relabel(json, shard);
        return FromJson(json);
    }

    static void Relabel(JsonNode node, int shard)
    {
        if (node is JsonObject fields && fields.ContainsKey(RedisClusterLabels.Shard))
        {
            fields[RedisClusterLabels.Shard] = shard.ToString(CultureInfo.InvariantCulture);
        }

        IEnumerable<JsonNode?> children = node switch
        {
            JsonObject map => map.Select(field => field.Value),
            JsonArray elements => elements,
            _ => [],
        };
        foreach (var child in children.OfType<JsonNode>().ToList())
        {
            Relabel(child, shard);
        }
    }

    static JsonNode ToJson(V1PodTemplateSpec template) =>
        JsonSerializer.SerializeToNode(template, KubernetesJson.Default.V1PodTemplateSpec)!;

    static V1PodTemplateSpec FromJson(JsonNode json) =>
        json.Deserialize(KubernetesJson.Default.V1PodTemplateSpec)!;
}

/// <summary>What a pod template says besides what follows from the spec.</summary>
/// <param name="Restart">The value of the last request to restart; null where there was none.</param>
/// <param name="FixedConfig">Lines of redis.conf that servers read only when they start; empty for none.</param>
public sealed record TemplateExtras(string? Restart, string FixedConfig)
{
    /// <summary>Whether the server opens no port in the clear.</summary>
    public bool IsOnlyTls { get; init; }

    /// <summary>The <see cref="ModuleLines"/>; null for those of the spec.</summary>
    public string? Modules { get; init; }

    /// <summary>Whether the pod names no user, as OpenShift gives it one.</summary>
    public bool LeavesUserOpen { get; init; }

    /// <summary>How often the password of the exporters was replaced.</summary>
    public int ExporterReplacements { get; init; }

    /// <summary>The uid under which the servers run; null for that of the cluster.</summary>
    public string? ServersUid { get; init; }

    /// <summary>The number of the <see cref="Objects.ScriptSet"/> that the pods run.</summary>
    public int ScriptSet { get; init; }

    public static readonly TemplateExtras None = new(null, "");
}
