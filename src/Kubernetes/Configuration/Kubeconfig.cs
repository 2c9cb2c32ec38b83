using System.Net;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>Merged kubeconfig files. The first file to set a cluster, user, context or current-context wins.</summary>
sealed class Kubeconfig
{
    readonly SortedDictionary<string, KubeconfigSection> _clusters = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, KubeconfigSection> _users = new(StringComparer.Ordinal);
    readonly SortedDictionary<string, KubeconfigSection> _contexts = new(StringComparer.Ordinal);
    readonly string _files;
    readonly KubernetesConfigurationException? _noFileError;
    string? _currentContext;

    /// <param name="noFileError">The error to report if all files are missing. Without it, each must exist.</param>
    Kubeconfig(string[] files, KubernetesConfigurationException? noFileError)
    {
        _files = string.Join(Path.PathSeparator, files);
        var found = files.Where(file => noFileError is null || Path.Exists(file)).ToList();
        found.ForEach(Add);
        _noFileError = found.Count == 0 ? noFileError : null;
    }

    /// <summary>Only a file that is given by its path must exist, because a pod needs no kubeconfig.</summary>
    public static Kubeconfig Find(string? path, ConfigurationSources sources)
    {
        if (!string.IsNullOrEmpty(path))
        {
            return new Kubeconfig([path], noFileError: null);
        }

        if (sources.Variable("KUBECONFIG") is { Length: > 0 } list)
        {
            var files = list.Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries);
            return new Kubeconfig(files, new($"KUBECONFIG={list}: no such file"));
        }

        var file = Path.Combine(sources.HomeDirectory, ".kube", "config");
        var message = $"no Kubernetes cluster is configured: there is no {file}; "
            + "give --kubeconfig FILE or set KUBECONFIG";
        return new Kubeconfig([file], new(message) { IsAbsent = true });
    }

    /// <summary>Returns the named context, or else the current one, or null if there is neither.</summary>
    public KubeconfigSection? SelectContext(string? name)
    {
        name = string.IsNullOrEmpty(name) ? _currentContext : name;
        return name is null ? null : Find(_contexts, name, "contexts", "the context asked for");
    }

    /// <summary>kubectl uses a pod's account only if the context has no server, proxy or impersonation.</summary>
    public bool AllowsServiceAccount(KubeconfigSection? context)
    {
        var cluster = _clusters.GetValueOrDefault(context?.Text("cluster") ?? "");
        var user = _users.GetValueOrDefault(context?.Text("user") ?? "");
        return (cluster?.Text("server") ?? cluster?.Text("proxy-url") ?? user?.Text("as")) is null;
    }

    public KubernetesConfiguration Resolve(KubeconfigSection? context, ConfigurationSources sources)
    {
        if (context is null)
        {
            throw _noFileError
                ?? new($"kubeconfig {_files}: current-context is not set; give one of: {Names(_contexts)}");
        }

        var origin = $"kubeconfig {context.File}: {context.Field}";
        var clusterName = context.Text("cluster") ?? throw context.Invalid("cluster", "is not set");
        var cluster = Find(_clusters, clusterName, "clusters", $"{origin}.cluster");
        var server = cluster.Text("server") is { } address ? ReadServer(cluster, address) : null;

        // kubectl sends no credentials without TLS, so the user does not have to exist then.
        var isPlain = server?.Scheme == Uri.UriSchemeHttp;
        var user = context.Text("user") is not { } userName ? null
            : isPlain ? _users.GetValueOrDefault(userName)
            : Find(_users, userName, "users", $"{origin}.user");
        if (server is null)
        {
            throw cluster.Invalid("server", "is not set");
        }

        var configuration = new KubernetesConfiguration
        {
            Server = Clean(server),
            Source = $"kubeconfig {context.File}, context {context.Name}",
            Proxy = ReadProxy(cluster) ?? EnvironmentProxy.For(server, sources.Variable),
            Credentials = server.UserInfo.Length > 0 ? KubeconfigUser.ReadAddress(server.UserInfo, user)
                : user is null || isPlain ? new StaticCredentials(Credential.None)
                : KubeconfigUser.Read(user, cluster, sources),
            ImpersonationHeaders = user is null ? [] : Impersonation.ReadHeaders(user),
        };
        return isPlain ? configuration : WithTls(configuration, cluster);
    }

    static KubernetesConfiguration WithTls(KubernetesConfiguration configuration, KubeconfigSection cluster)
    {
        var authorities = cluster.Pem("certificate-authority-data", "certificate-authority");
        var skipVerify = cluster.Flag("insecure-skip-tls-verify");
        if (skipVerify && authorities is not null)
        {
            throw cluster.Invalid(
                "insecure-skip-tls-verify", "is true although a CA certificate is given; remove one of them");
        }

        return configuration with
        {
            CertificateAuthorities = authorities is { } ca ? PemCertificates.ReadAuthorities(ca.Pem, ca.Origin) : null,
            SkipTlsVerify = skipVerify,
            TlsServerName = cluster.Text("tls-server-name"),
        };
    }

    /// <summary>Like kubectl, this assumes plain HTTP for a host without a scheme.</summary>
    static Uri ReadServer(KubeconfigSection cluster, string text)
    {
        var hasScheme = text.Contains("://", StringComparison.Ordinal);
        return Uri.TryCreate(hasScheme ? text : $"http://{text}", UriKind.Absolute, out var server)
            && server.Scheme is "https" or "http"
            && (hasScheme || server.AbsolutePath == "/")
            ? server
            : throw cluster.Invalid("server", $"\"{text}\" is not an address such as https://10.0.0.1:6443");
    }

    /// <summary>Normalizes the API server's URL: drops a password, query, fragment and empty path segments.</summary>
    static Uri Clean(Uri server)
    {
        var path = string.Join('/', server.AbsolutePath.Split('/', StringSplitOptions.RemoveEmptyEntries));
        return new Uri($"{server.Scheme}://{server.Authority}/{path}");
    }

    static IWebProxy? ReadProxy(KubeconfigSection cluster) =>
        cluster.Text("proxy-url") is not { } address ? null : EnvironmentProxy.Parse(address) ?? throw cluster.Invalid(
            "proxy-url", "is not an address such as http://10.0.0.1:3128, https://... or socks5://...");

    static string Names(SortedDictionary<string, KubeconfigSection> sections) =>
        sections.Count == 0 ? "(there are none)" : string.Join(", ", sections.Keys);

    KubeconfigSection Find(SortedDictionary<string, KubeconfigSection> sections, string name, string list, string askedBy) =>
        sections.TryGetValue(name, out var section)
            ? section
            : throw _noFileError ?? new(
                $"{askedBy}, \"{name}\", is not in {list} of kubeconfig {_files}; there are: {Names(sections)}");

    void Add(string file)
    {
        JsonNode? root;
        try
        {
            // kubectl ignores all documents after the first.
            root = KubernetesYaml.ReadAll(File.ReadAllText(file)) is [var first, ..] ? first : null;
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
            target.TryAdd(name, section with { Name = name });
        }
    }
}
