using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Tools.Plan;

/// <summary>
/// The single RedisCluster in a YAML or JSON file, as editors, Windows, Helm or kubectl write it, and the Secrets that
/// would be applied with it. The namespace is null if the file names none.
/// </summary>
sealed record ResourceFile(string Name, string? Namespace, JsonObject Resource, IReadOnlyList<V1Secret> Secrets)
{
    /// <summary>The size limit in characters. Rendered charts with all their CRDs have a few million.</summary>
    const int MaxLength = 32 << 20;

    static readonly KubernetesKind Wanted = KubernetesKind.Of<RedisCluster>();

    /// <summary>All objects in the user's manifest file. The namespace is null where an object names none.</summary>
    IReadOnlyList<(string? Kind, string? Name, string? Namespace)> Objects { get; init; } = [];

    /// <summary>
    /// Looks up an object in the user's manifest file. Returns a Secret's data keys, an empty list for an object of
    /// another kind, or null if the file lacks the object.
    /// </summary>
    public IEnumerable<string>? FindKeys(string kind, NamespacedName name) =>
        kind == SpecReference.Secret ? FindSecret(name)?.Data!.Keys : Has(kind, name) ? [] : null;

    public V1Secret? FindSecret(NamespacedName name) => Secrets.LastOrDefault(secret =>
        secret.Metadata.Name == name.Name && (secret.Metadata.NamespaceProperty ?? name.Namespace) == name.Namespace);

    public bool Has(string kind, NamespacedName name) =>
        Objects.Contains((kind, name.Name, null)) || Objects.Contains((kind, name.Name, name.Namespace));

    /// <summary>Reads a file, or standard input for <c>-</c>.</summary>
    /// <exception cref="UserErrorException">It cannot be read, or has not exactly one RedisCluster.</exception>
    public static async Task<ResourceFile> ReadAsync(string path, CancellationToken cancellationToken)
    {
        try
        {
            await using var stream = path == "-" ? Console.OpenStandardInput()
                : Directory.Exists(path) ? throw new IOException("it is a directory")
                : File.OpenRead(path);

            // Detect UTF-16, which PowerShell writes, by its byte order mark.
            using var reader = new StreamReader(stream, Encoding.UTF8, detectEncodingFromByteOrderMarks: true);
            var text = new StringBuilder();
            var buffer = new char[16 << 10];
            while (await reader.ReadAsync(buffer, cancellationToken).AsTask().WaitAsync(cancellationToken) is > 0 and var length)
            {
                if (text.Append(buffer, 0, length).Length > MaxLength)
                {
                    throw new IOException($"it is longer than {MaxLength >> 20} MiB");
                }
            }

            return Parse(text.ToString(), $"-f {path}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new UserErrorException($"-f {path}: cannot be read ({error.Message}): name a file with a RedisCluster, or - for standard input", error);
        }
    }

    static ResourceFile Parse(string text, string source)
    {
        List<JsonObject> objects;
        try
        {
            // Concatenated files have a byte order mark at the start of each part.
            objects = [.. KubernetesYaml.ReadAll(text.Replace("\n\uFEFF", "\n", StringComparison.Ordinal)).SelectMany(Unwrap)];
        }
        catch (Exception error) when (error is KubernetesYamlException or InvalidOperationException)
        {
            throw new UserErrorException($"{source}: is no valid YAML: {error.Message}", error);
        }

        var clusters = objects.FindAll(obj => Text(obj["kind"]) == Wanted.Kind && Text(obj["apiVersion"]) == Wanted.ApiVersion);
        if (clusters is not [var cluster])
        {
            var found = objects.Select(obj => $"{Text(obj["kind"]) ?? "an object without a kind"} ({Text(obj["apiVersion"]) ?? "no apiVersion"})").Distinct().Take(5);
            throw new UserErrorException(clusters.Count > 1
                ? $"{source}: has {clusters.Count} RedisClusters ({string.Join(", ", clusters.Take(5).Select(obj => Metadata(obj, "name")))}): a plan is for one, so give each a file of its own"
                : $"{source}: has no RedisCluster of {Wanted.ApiVersion}{(objects.Count == 0 ? "" : $", only {string.Join(", ", found)}")}: name a file that has one");
        }

        if (cluster["spec"] is not JsonObject)
        {
            throw new UserErrorException($"{source}: the RedisCluster has no spec: add one with shards and image");
        }

        var name = Metadata(cluster, "name") ?? throw new UserErrorException($"{source}: the RedisCluster has no metadata.name: add the name of the cluster that it is to change");
        var secrets = objects.Where(obj => Text(obj["kind"]) == "Secret").Select(obj => ReadSecret(obj, source));
        return new ResourceFile(name, Metadata(cluster, "namespace"), cluster, [.. secrets])
        {
            Objects =
                [.. objects.Select(obj => (Text(obj["kind"]), Metadata(obj, "name"), Metadata(obj, "namespace")))],
        };
    }

    static IEnumerable<JsonObject> Unwrap(JsonNode? node) => node switch
    {
        JsonObject list when Text(list["kind"])?.EndsWith("List", StringComparison.Ordinal) == true && list["items"] is JsonArray items => items.SelectMany(Unwrap),
        JsonObject obj => [obj],
        _ => [],
    };

    static V1Secret ReadSecret(JsonObject secret, string source)
    {
        var name = Metadata(secret, "name");
        try
        {
            var data = new Dictionary<string, byte[]>();
            foreach (var (key, value) in secret["data"] as JsonObject ?? [])
            {
                data[key] = Convert.FromBase64String(Text(value) ?? "");
            }

            foreach (var (key, value) in secret["stringData"] as JsonObject ?? [])
            {
                data[key] = Encoding.UTF8.GetBytes(Text(value) ?? "");
            }

            return new V1Secret { Metadata = new V1ObjectMeta { Name = name, NamespaceProperty = Metadata(secret, "namespace") }, Data = data };
        }
        catch (FormatException error)
        {
            throw new UserErrorException($"{source}: the data of Secret {name} is not base64: encode it, or use stringData", error);
        }
    }

    static string? Metadata(JsonObject obj, string field) => Text((obj["metadata"] as JsonObject)?[field]);

    static string? Text(JsonNode? node) => node?.GetValueKind() == JsonValueKind.String && node.GetValue<string>() is { Length: > 0 } text ? text : null;
}
