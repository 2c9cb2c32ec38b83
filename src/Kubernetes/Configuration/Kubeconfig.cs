namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// The files of kubectl, merged. The first that names a cluster, a user, a context or the current context decides it.
/// </summary>
sealed class Kubeconfig
{
    readonly SortedDictionary<string, KubeconfigSection> _clusters = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, KubeconfigSection> _users = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, KubeconfigSection> _contexts = new(StringComparer.Ordinal);
    readonly string _files;
    string? _currentContext;

    Kubeconfig(string files) => _files = files;

    /// <summary>Of the files in <c>KUBECONFIG</c> one is enough; any other file must exist.</summary>
    public static Kubeconfig Read(IReadOnlyList<string> files, bool mustExist)
    {
        var merged = new Kubeconfig(string.Join(Path.PathSeparator, files));
        var found = files.Where(file => mustExist || File.Exists(file)).ToList();
        found.ForEach(merged.Add);
        return found.Count > 0
            ? merged
            : throw new KubernetesConfigurationException($"KUBECONFIG={merged._files}: no such file");
    }

    public KubernetesConfiguration Resolve(string? contextName, ConfigurationPlaces places)
    {
        contextName ??= _currentContext
            ?? throw new KubernetesConfigurationException($"kubeconfig {_files}: current-context is not set; give one of: {Names(_contexts)}");
        var context = Find(_contexts, contextName, "contexts", "the context asked for");
        var origin = $"kubeconfig {context.File}: {context.Field}";
        var clusterName = context.Text("cluster") ?? throw context.Wrong("cluster", "is not set");
        var cluster = Find(_clusters, clusterName, "clusters", $"{origin}.cluster");
        var user = context.Text("user") is { } userName ? Find(_users, userName, "users", $"{origin}.user") : null;

        var authorities = cluster.Pem("certificate-authority-data", "certificate-authority");
        var skipVerify = cluster.Flag("insecure-skip-tls-verify");
        if (skipVerify && authorities is not null)
        {
            throw cluster.Wrong(
                "insecure-skip-tls-verify", "is true although a CA certificate is given; remove one of them");
        }

        var server = Server(cluster);
        return new KubernetesConfiguration
        {
            Server = server,
            Namespace = context.Text("namespace") ?? "default",
            Source = $"kubeconfig {context.File}, context {contextName}",
            CertificateAuthorities = authorities is { } pem ? PemCertificates.ReadAuthorities(pem.Pem, pem.Origin) : null,
            SkipTlsVerify = skipVerify,
            TlsServerName = cluster.Text("tls-server-name"),
            Proxy = cluster.Text("proxy-url") is not { } proxy ? EnvironmentProxy.For(server, places.Variable)
                : EnvironmentProxy.Parse(proxy) ?? throw cluster.Wrong("proxy-url", "is not an address such as http://10.0.0.1:3128, https://... or socks5://..."),
            Credentials = user is null ? new StaticCredentials(Credential.None) : KubeconfigUser.Read(user, cluster, places),
        };
    }

    static Uri Server(KubeconfigSection cluster)
    {
        var text = cluster.Text("server") ?? throw cluster.Wrong("server", "is not set");
        return Uri.TryCreate(text, UriKind.Absolute, out var server) && server.Scheme is "https" or "http"
            ? server
            : throw cluster.Wrong("server", $"\"{text}\" is not an address such as https://10.0.0.1:6443");
    }

    static string Names(SortedDictionary<string, KubeconfigSection> sections) =>
        sections.Count == 0 ? "(there are none)" : string.Join(", ", sections.Keys);

    KubeconfigSection Find(SortedDictionary<string, KubeconfigSection> sections, string name, string list, string askedBy) =>
        sections.TryGetValue(name, out var section)
            ? section
            : throw new KubernetesConfigurationException($"{askedBy}, \"{name}\", is not in {list} of kubeconfig {_files}; there are: {Names(sections)}");

    void Add(string file)
    {
        JsonNode? root;
        try
        {
            root = KubernetesYaml.Read(File.ReadAllText(file));
        }
        catch (KubernetesYamlException exception)
        {
            throw new KubernetesConfigurationException($"kubeconfig {file} is not YAML: {exception.Message}", exception);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new KubernetesConfigurationException($"kubeconfig {file} cannot be read: {exception.Message}", exception);
        }

        if (root is null)
        {
            return; // an empty file
        }

        if (root is not JsonObject body)
        {
            throw new KubernetesConfigurationException($"kubeconfig {file} is not a mapping with clusters, users and contexts");
        }

        if (body["current-context"] is JsonValue context && context.TryGetValue(out string? name) && name.Length > 0)
        {
            _currentContext ??= name;
        }

        AddList(_clusters, body, file, "clusters", "cluster");
        AddList(_users, body, file, "users", "user");
        AddList(_contexts, body, file, "contexts", "context");
    }

    static void AddList(SortedDictionary<string, KubeconfigSection> target, JsonObject root, string file, string list, string field)
    {
        var entries = root[list] switch
        {
            null => [],
            JsonArray array => array,
            _ => throw new KubernetesConfigurationException($"kubeconfig {file}: {list} is not a list"),
        };

        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i] is not JsonObject entry || entry["name"]?.GetValueKind() != JsonValueKind.String)
            {
                throw new KubernetesConfigurationException($"kubeconfig {file}: {list}[{i}].name is not set");
            }

            var name = entry["name"]!.GetValue<string>();
            var section = new KubeconfigSection(entry[field] as JsonObject ?? [], file, $"{list}[{name}].{field}");
            target.TryAdd(name, section);
        }
    }
}
