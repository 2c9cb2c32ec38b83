using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Kubernetes.Configuration;

static class KubeconfigUser
{
    public static ICredentialSource Read(KubeconfigSection user, KubeconfigSection cluster, ConfigurationPlaces places)
    {
        if (user.Body["as"] is not null)
        {
            throw user.Wrong("as", "(impersonation) is not supported; use a user with the RBAC permissions needed");
        }

        var certificate = ReadCertificate(user);
        if (user.FilePath("tokenFile") is { } tokenFile)
        {
            return new TokenFileCredentials(tokenFile, certificate, places.Time);
        }

        if (user.Text("token") is { } token)
        {
            return StaticCredentials.OfToken(token, certificate);
        }

        if (user.Section("exec") is { } exec)
        {
            var plugin = ReadPlugin(exec, cluster, places);
            return new LoginCredentials(() => plugin.RunAsync(places.Time), places.Time);
        }

        if (user.Section("auth-provider") is { } provider)
        {
            var login = ReadProvider(provider, certificate, places);
            return new LoginCredentials(login.RunAsync, places.Time);
        }

        return user.Text("username") is { } username
            ? StaticCredentials.OfPassword(username, user.Text("password") ?? "", certificate)
            : new StaticCredentials(new Credential(null, certificate));
    }

    static X509Certificate2? ReadCertificate(KubeconfigSection user)
    {
        var certificate = user.Pem("client-certificate-data", "client-certificate");
        var key = user.Pem("client-key-data", "client-key");
        return (certificate, key) switch
        {
            (null, null) => null,
            ({ } c, { } k) => PemCertificates.ReadClient(c.Pem, c.Origin, k.Pem, k.Origin),
            (null, _) => throw user.Wrong("client-certificate", "is not set although client-key is"),
            (_, null) => throw user.Wrong("client-key", "is not set although client-certificate is"),
        };
    }

    static OidcLogin ReadProvider(KubeconfigSection provider, X509Certificate2? certificate, ConfigurationPlaces places) => provider.Text("name") switch
    {
        "oidc" => new OidcLogin(provider.Section("config") ?? throw provider.Wrong("config", "is not set"), certificate, places),
        "gcp" => throw provider.Wrong("name", "\"gcp\" is gone from Kubernetes since 1.26; install gke-gcloud-auth-plugin and run: gcloud container clusters get-credentials CLUSTER"),
        "azure" => throw provider.Wrong("name", "\"azure\" is gone from Kubernetes since 1.26; install kubelogin and run: kubelogin convert-kubeconfig"),
        var name => throw provider.Wrong("name", $"\"{name}\" is not known, neither here nor to kubectl; \"oidc\" is, and exec takes any login plugin"),
    };

    static ExecPlugin ReadPlugin(KubeconfigSection exec, KubeconfigSection cluster, ConfigurationPlaces places)
    {
        var terminal = places.Terminal;
        var version = exec.Text("apiVersion") ?? throw exec.Wrong("apiVersion", "is not set");
        if (version is not ("client.authentication.k8s.io/v1" or "client.authentication.k8s.io/v1beta1"))
        {
            throw exec.Wrong("apiVersion", $"\"{version}\" is not supported; client.authentication.k8s.io/v1 and v1beta1 are");
        }

        var command = exec.Text("command") ?? throw exec.Wrong("command", "is not set");
        return new ExecPlugin
        {
            Field = $"kubeconfig {exec.File}: {exec.Field}",
            ApiVersion = version,
            Command = Path.GetFileName(command) == command ? command : exec.FilePath("command")!,
            OwnVariable = places.Variable,
            Arguments = [.. List(exec, "args").Select((argument, i) => argument?.ToString() ?? throw exec.Wrong($"args[{i}]", "is empty"))],
            Variables = [.. List(exec, "env").Select((variable, i) => Variable(exec, variable, i))],
            InstallHint = exec.Text("installHint"),
            Cluster = exec.Flag("provideClusterInfo") ? ClusterInfo(cluster) : null,
            Terminal = terminal,
            IsInteractive = exec.Text("interactiveMode") switch
            {
                "Never" => false,
                "IfAvailable" or null => terminal.HasInput,
                "Always" => terminal.HasInput ? true : throw exec.Wrong("interactiveMode", "is \"Always\", but standard input is no terminal; run this at a terminal, or use a user with a token"),
                var other => throw exec.Wrong("interactiveMode", $"\"{other}\" is none of Never, IfAvailable and Always"),
            },
        };
    }

    static JsonArray List(KubeconfigSection section, string name) => section.Body[name] switch
    {
        null => [],
        JsonArray list => list,
        _ => throw section.Wrong(name, "is not a list"),
    };

    static KeyValuePair<string, string> Variable(KubeconfigSection exec, JsonNode? variable, int index) =>
        variable is JsonObject body && body["name"] is { } name
            ? KeyValuePair.Create(name.ToString(), body["value"]?.ToString() ?? "")
            : throw exec.Wrong($"env[{index}].name", "is not set");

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
            info["certificate-authority-data"] = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(authority.Pem));
        }

        if (cluster.Text("proxy-url") is { } proxy)
        {
            info["proxy-url"] = proxy;
        }

        // what only this cluster needs, such as an audience
        var extension = List(cluster, "extensions").OfType<JsonObject>().FirstOrDefault(extension => extension["name"]?.ToString() == "client.authentication.k8s.io/exec");
        if (extension?["extension"] is { } config)
        {
            info["config"] = config.DeepClone();
        }

        return info;
    }
}
