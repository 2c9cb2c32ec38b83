using System.Text;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// Chooses among a user's credentials as kubectl does. A client certificate is always sent. The header comes from the
/// token file, the token, the password or the auth provider, in this order. A plugin runs only without a certificate,
/// token or password.
/// </summary>
static class KubeconfigUser
{
    public static ICredentialSource Read(
        KubeconfigSection user, KubeconfigSection cluster, ConfigurationSources sources)
    {
        var certificate = ReadCertificate(user);
        var token = user.Text("token") is { } text ? certificate with { Authorization = $"Bearer {text}" } : null;
        if (user.FilePath("tokenFile") is { } tokenFile)
        {
            var file = new TokenFileCredentials(tokenFile, certificate.Certificate, sources.Time);
            return new KubeconfigTokenFile(file, token ?? certificate);
        }

        if (token is not null)
        {
            return new StaticCredentials(token);
        }

        if (user.Text("username") is { } username)
        {
            return new StaticCredentials(certificate with { Authorization = Basic(username, user.Text("password")) });
        }

        if (certificate.Certificate is null && user.Section("exec") is { } exec)
        {
            var plugin = ReadPlugin(exec, cluster, sources);
            return new LoginCredentials(() => plugin.RunAsync(sources.Time), sources.Time);
        }

        return user.Section("auth-provider") is { } provider
            ? new LoginCredentials(ReadProvider(provider, certificate, sources).RunAsync, sources.Time)
            : new StaticCredentials(certificate);
    }

    /// <summary>
    /// Uses the <c>name:password</c> in an API server's URL for Basic authentication, instead of the user's token or
    /// password.
    /// </summary>
    public static ICredentialSource ReadAddress(string userInfo, KubeconfigSection? user)
    {
        var parts = userInfo.Split(':', 2).Select(Uri.UnescapeDataString).ToList();
        var certificate = user is null ? Credential.None : ReadCertificate(user);
        return new StaticCredentials(certificate with { Authorization = Basic(parts[0], parts.ElementAtOrDefault(1)) });
    }

    static string Basic(string username, string? password) =>
        $"Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes($"{username}:{password}"))}";

    /// <summary>Like kubectl, this ignores a key without a certificate.</summary>
    static Credential ReadCertificate(KubeconfigSection user)
    {
        if (user.Pem("client-certificate-data", "client-certificate") is not { } certificate)
        {
            return Credential.None;
        }

        var key = user.Pem("client-key-data", "client-key")
            ?? throw user.Invalid("client-key", "is not set although client-certificate is");
        return PemCertificates.ReadClient(certificate.Pem, certificate.Origin, key.Pem, key.Origin);
    }

    static OidcLogin ReadProvider(KubeconfigSection provider, Credential certificate, ConfigurationSources sources) =>
        provider.Text("name") switch
        {
            "oidc" => new OidcLogin(
                provider.Section("config") ?? throw provider.Invalid("config", "is not set"), certificate, sources),
            "gcp" => throw provider.Invalid(
                "name",
                "\"gcp\" is gone from Kubernetes since 1.26; install gke-gcloud-auth-plugin and run: "
                + "gcloud container clusters get-credentials CLUSTER"),
            "azure" => throw provider.Invalid(
                "name",
                "\"azure\" is gone from Kubernetes since 1.26; install kubelogin and run: "
                + "kubelogin convert-kubeconfig"),
            var name => throw provider.Invalid(
                "name",
                $"\"{name}\" is not known, neither here nor to kubectl; \"oidc\" is, and exec takes any login plugin"),
        };

    static ExecPlugin ReadPlugin(KubeconfigSection exec, KubeconfigSection cluster, ConfigurationSources sources)
    {
        var terminal = sources.Terminal;
        var version = exec.Text("apiVersion") ?? throw exec.Invalid("apiVersion", "is not set");
        if (version is not ("client.authentication.k8s.io/v1" or "client.authentication.k8s.io/v1beta1"))
        {
            throw exec.Invalid(
                "apiVersion", $"\"{version}\" is not supported; client.authentication.k8s.io/v1 and v1beta1 are");
        }

        var command = exec.Text("command") ?? throw exec.Invalid("command", "is not set");
        return new ExecPlugin
        {
            Field = $"kubeconfig {exec.File}: {exec.Field}",
            ApiVersion = version,
            Command = Path.GetFileName(command) == command ? command : exec.FilePath("command")!,
            OwnVariable = sources.Variable,
            Arguments = [.. exec.List("args").Select(argument => argument?.ToString() ?? "")],
            Variables = [.. exec.List("env").Select((variable, i) => Variable(exec, variable, i))],
            InstallHint = exec.Text("installHint"),
            Cluster = exec.Flag("provideClusterInfo") ? ClusterInfo(cluster) : null,
            Terminal = terminal,
            IsInteractive = exec.Text("interactiveMode") switch
            {
                "Never" => false,
                "IfAvailable" or null => terminal.HasInput,
                "Always" => terminal.HasInput
                    ? true
                    : throw exec.Invalid(
                        "interactiveMode",
                        "is \"Always\", but standard input is no terminal; run this at a terminal, "
                        + "or use a user with a token"),
                var other => throw exec.Invalid(
                    "interactiveMode", $"\"{other}\" is none of Never, IfAvailable and Always"),
            },
        };
    }

    static KeyValuePair<string, string> Variable(KubeconfigSection exec, JsonNode? variable, int index) =>
        variable is JsonObject body && body["name"] is { } name
            ? KeyValuePair.Create(name.ToString(), body["value"]?.ToString() ?? "")
            : throw exec.Invalid($"env[{index}].name", "is not set");

    static JsonObject ClusterInfo(KubeconfigSection cluster)
    {
        var info = new JsonObject { ["server"] = cluster.Text("server") };
        if (cluster.Text("tls-server-name") is { } name)
        {
            info["tls-server-name"] = name;
        }

        if (cluster.Flag("insecure-skip-tls-verify"))
        {
            info["insecure-skip-tls-verify"] = true;
        }

        if (cluster.Pem("certificate-authority-data", "certificate-authority") is { } authority)
        {
            info["certificate-authority-data"] = Convert.ToBase64String(Encoding.UTF8.GetBytes(authority.Pem));
        }

        if (cluster.Text("proxy-url") is { } proxy)
        {
            info["proxy-url"] = proxy;
        }

        if (cluster.Flag("disable-compression"))
        {
            info["disable-compression"] = true;
        }

        // This extension holds settings for the plugin that belong to the cluster, such as an audience.
        var extension = cluster.List("extensions").OfType<JsonObject>()
            .FirstOrDefault(extension => extension["name"]?.ToString() == "client.authentication.k8s.io/exec");
        info["config"] = extension?["extension"]?.DeepClone();
        return info;
    }
}
