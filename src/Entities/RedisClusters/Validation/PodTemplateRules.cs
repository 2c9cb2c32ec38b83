using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Entities.Validation;

/// <summary>
/// Validates <c>spec.podTemplate</c>. It must not violate the restricted Pod Security Standard, or set what the
/// operator sets. These rules exist only in C#, because CEL cannot inspect the unknown fields that its schema
/// preserves.
/// </summary>
static class PodTemplateRules
{
    const string Root = "spec.podTemplate";

    const string PodPath = $"{Root}.spec";

    /// <summary>The server's container.</summary>
    const string RedisContainer = "redis";

    static readonly string[] HostFields = ["hostNetwork", "hostPID", "hostIPC"];

    static readonly string[] OwnedPodFields =
        ["restartPolicy", "nodeName", "hostname", "subdomain", "setHostnameAsFQDN", "terminationGracePeriodSeconds", "ephemeralContainers", "shareProcessNamespace", "os"];

    static readonly string[] RedisContainerFields = ["name", "env", "volumeMounts"];

    /// <summary>
    /// The volumes that the operator mounts in the Redis container, so their names are reserved. A test keeps this and
    /// the following lists in sync with the generated pod template.
    /// </summary>
    static readonly string[] OwnedVolumes = ["data", "config", "credentials", "pod", "run", "tmp", "slotwise-scripts"];

    static readonly string[] OwnedVariables = ["POD_NAME", "POD_UID", "POD_IP", "CLUSTER_UID", "STABLE_HOST", "FIXED_CONFIG", "ONLY_TLS", "SLOTWISE_MODULES"];

    static readonly string[] OwnedMountPaths = ["/data", "/etc/slotwise", "/run/slotwise", "/tmp"];

    const string OwnedAnnotations = "slotwise.dev/";

    static readonly string[] OwnedLabels =
        [RedisClusterLabels.Cluster, RedisClusterLabels.Shard, RedisClusterLabels.Name, RedisClusterLabels.Instance, RedisClusterLabels.ManagedBy];

    public static IEnumerable<FieldError> Check(JsonElement? template)
    {
        if (template is not { } root)
        {
            return [];
        }

        if (root.ValueKind != JsonValueKind.Object)
        {
            return [new FieldError(Root, root.GetRawText(), "must be an object with metadata and spec as in a pod template")];
        }

        List<FieldError> errors =
        [
            .. Properties(root).Where(field => field.Name is not ("metadata" or "spec"))
                .Select(field => new FieldError(
                    $"{Root}.{field.Name}",
                    DisplayValue(field.Value),
                    "a pod template has metadata and spec only: remove it")),
            .. Member(root, "metadata") is { } metadata ? CheckMetadata(metadata) : [],
            .. Member(root, "spec") is { } spec ? CheckPod(spec) : [],
        ];
        return errors.Count > 0 ? errors :
        [
            .. CheckTypes(root, "metadata", KubernetesJson.Default.V1ObjectMeta),
            .. CheckTypes(root, "spec", KubernetesJson.Default.V1PodSpec),
            .. FindEmptyItems(root, Root).Take(1),
        ];
    }

    /// <summary>
    /// Rejects the names and the port that the exporter uses. Without <c>spec.metrics</c> they are free, for example
    /// for the user's own exporter.
    /// </summary>
    public static IEnumerable<FieldError> CheckExporterConflicts(JsonElement? template, RedisClusterMetrics metrics)
    {
        if (template is not { } root || Member(root, "spec") is not { } spec)
        {
            return [];
        }

        var containers = Items(spec, "initContainers", PodPath).Concat(Items(spec, "containers", PodPath)).ToList();
        var ports = containers.SelectMany(container => Items(container.Value, "ports", container.Path)).ToList();
        return
        [
            .. Named(containers, RedisClusterMetrics.ContainerName, "container"),
            .. Named(Items(spec, "volumes", PodPath), RedisClusterMetrics.VolumeName, "volume"),
            .. Named(ports, RedisClusterMetrics.PortName, "port"),
            .. from port in ports
               where Member(port.Value, "containerPort")?.GetRawText() == $"{metrics.Port}" && Text(port.Value, "protocol") is null or "TCP"
               select new FieldError($"{port.Path}.containerPort", $"{metrics.Port}", "the exporter listens there: choose another port, here or in spec.metrics.port"),
        ];

        static IEnumerable<FieldError> Named(IEnumerable<(JsonElement Value, string Path)> items, string name, string kind) =>
            from item in items
            where Text(item.Value, "name") == name
            select new FieldError($"{item.Path}.name", name, $"spec.metrics adds a {kind} of this name: choose another one, or set spec.metrics.enabled to false");
    }

    /// <summary>Rejects wrong types and missing required fields, which could not be merged into a pod.</summary>
    static IEnumerable<FieldError> CheckTypes<T>(JsonElement root, string part, JsonTypeInfo<T> type)
    {
        if (Member(root, part) is not { } value)
        {
            return [];
        }

        try
        {
            value.Deserialize(type);
            return [];
        }
        catch (JsonException e)
        {
            return
            [
                new FieldError(
                    $"{Root}.{part}{e.Path?.TrimStart('$')}",
                    "set",
                    $"has the wrong type, or lacks a required field: write it as kubectl explain pod.{part} says"),
            ];
        }
    }

    /// <summary>Finds null list items, which a bare dash gives in YAML. Only arguments may be empty.</summary>
    static IEnumerable<FieldError> FindEmptyItems(JsonElement value, string path) =>
        Properties(value).Where(field => field.Name is not ("args" or "command")).SelectMany(field =>
            Items(value, field.Name, path)
                .SelectMany(item => item.Value.ValueKind == JsonValueKind.Null
                    ? [new FieldError(item.Path, "null", "this entry of the list is empty: fill it in, or remove its dash")]
                    : FindEmptyItems(item.Value, item.Path))
                .Concat(FindEmptyItems(field.Value, $"{path}.{field.Name}")));

    static IEnumerable<FieldError> CheckMetadata(JsonElement metadata) =>
    [
        .. from field in Properties(metadata)
           where field.Name is not ("labels" or "annotations")
           select new FieldError(
               $"{Root}.metadata.{field.Name}",
               DisplayValue(field.Value),
               "only labels and annotations may be added: remove it"),
        .. from label in Properties(Member(metadata, "labels"))
           where OwnedLabels.Contains(label.Name)
           select new FieldError(
               $"{Root}.metadata.labels[{label.Name}]",
               DisplayValue(label.Value),
               "the operator finds its pods by this label: remove it"),
        .. from annotation in Properties(Member(metadata, "annotations"))
           where annotation.Name.StartsWith(OwnedAnnotations, StringComparison.Ordinal)
           select new FieldError(
               $"{Root}.metadata.annotations[{annotation.Name}]",
               DisplayValue(annotation.Value),
               "this prefix is reserved for the operator: remove it"),
    ];

    static IEnumerable<FieldError> CheckPod(JsonElement spec) =>
    [
        .. from field in Properties(spec)
           let remedy = HostFields.Contains(field.Name) && field.Value.ValueKind != JsonValueKind.False
               ? "a server must not share its node's namespaces: remove it"
               : OwnedPodFields.Contains(field.Name)
                   ? "is set by the operator, or through another field of spec: remove it"
               : null
           where remedy is not null
           select new FieldError($"{PodPath}.{field.Name}", DisplayValue(field.Value), remedy),
        .. CheckSecurity(spec, PodPath),
        .. Items(spec, "volumes", PodPath).SelectMany(volume => CheckVolume(volume.Value, volume.Path)),
        .. from container in Items(spec, "initContainers", PodPath)
           where Text(container.Value, "name") == RedisContainer
           select new FieldError($"{container.Path}.name", RedisContainer, "the server's container has this name: choose another one"),
        .. Items(spec, "initContainers", PodPath).Concat(Items(spec, "containers", PodPath)).SelectMany(item => CheckContainer(item.Value, item.Path)),
    ];

    static IEnumerable<FieldError> CheckVolume(JsonElement volume, string path)
    {
        if (Text(volume, "name") is { } owned && OwnedVolumes.Contains(owned))
        {
            yield return new FieldError($"{path}.name", owned, "the server's own volume has this name: choose another one");
        }

        if (Member(volume, "hostPath") is { } hostPath)
        {
            yield return new FieldError(
                $"{path}.hostPath",
                DisplayValue(hostPath),
                "a server must not mount its node's files: use another kind of volume");
        }
    }

    static IEnumerable<FieldError> CheckContainer(JsonElement container, string path) => Text(container, "name") switch
    {
        null => [new FieldError($"{path}.name", "absent", "containers are merged by name: give it one")],
        RedisContainer => CheckServer(container, path),
        _ =>
        [
            .. from port in Items(container, "ports", path)
               let hostPort = Member(port.Value, "hostPort")
               where hostPort is not null
               select new FieldError(
                   $"{port.Path}.hostPort",
                   DisplayValue(hostPort.Value),
                   "a pod must not take a port of its node: remove it"),
            .. CheckSecurity(container, path),
        ],
    };

    /// <summary>The server's container may only add variables and mounts that the operator does not set.</summary>
    static IEnumerable<FieldError> CheckServer(JsonElement container, string path) =>
    [
        .. from field in Properties(container)
           where !RedisContainerFields.Contains(field.Name)
           select new FieldError(
               $"{path}.{field.Name}",
               DisplayValue(field.Value),
               "the container redis may add env and volumeMounts only: remove it"),
        .. from variable in Items(container, "env", path)
           let name = Text(variable.Value, "name")
           where OwnedVariables.Contains(name)
           select new FieldError($"{variable.Path}.name", name, "the server is started with this variable already: choose another one"),
        .. from mount in Items(container, "volumeMounts", path)
           let mountPath = Text(mount.Value, "mountPath")
           where mountPath is not null
               && OwnedMountPaths.Any(owned =>
                   mountPath == owned || mountPath.StartsWith(owned + "/", StringComparison.Ordinal))
           select new FieldError(
               $"{mount.Path}.mountPath", mountPath, "the server's own files are there: mount it elsewhere"),
    ];

    static IEnumerable<FieldError> CheckSecurity(JsonElement owner, string path) =>
        from field in Properties(Member(owner, "securityContext"))
        let isRefused = field.Name switch
        {
            "privileged" or "allowPrivilegeEscalation" => field.Value.ValueKind != JsonValueKind.False,
            "capabilities" => Member(field.Value, "add") is { ValueKind: JsonValueKind.Array } added && added.GetArrayLength() > 0,
            "procMount" => true,
            "runAsNonRoot" => field.Value.ValueKind != JsonValueKind.True,
            "runAsUser" => field.Value.ValueKind != JsonValueKind.Number || field.Value.GetRawText() == "0",
            "seccompProfile" => Text(field.Value, "type") == "Unconfined",
            _ => false,
        }
        where isRefused
        select new FieldError(
            $"{path}.securityContext.{field.Name}",
            DisplayValue(field.Value),
            "the pod must stay within the restricted Pod Security Standard: remove it");

    static JsonProperty[] Properties(JsonElement? value) =>
        value is { ValueKind: JsonValueKind.Object } element ? [.. element.EnumerateObject()] : [];

    static JsonElement? Member(JsonElement value, string name) =>
        value.ValueKind == JsonValueKind.Object && value.TryGetProperty(name, out var member) && member.ValueKind != JsonValueKind.Null ? member : null;

    static string? Text(JsonElement value, string name) => Member(value, name) is { ValueKind: JsonValueKind.String } text ? text.GetString() : null;

    static IEnumerable<(JsonElement Value, string Path)> Items(JsonElement value, string name, string path) =>
        Member(value, name) is { ValueKind: JsonValueKind.Array } array
            ? array.EnumerateArray().Select((item, index) => (item, $"{path}.{name}[{index}]"))
            : [];

    // A sidecar's settings may be secrets, so errors show only booleans and numbers.
    static string DisplayValue(JsonElement value) =>
        value.ValueKind is JsonValueKind.True or JsonValueKind.False or JsonValueKind.Number ? value.GetRawText() : "set";
}
