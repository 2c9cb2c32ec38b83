using System.Collections;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Machine;
using Slotwise.Testing;

namespace Slotwise.Tools.Tests.Login;

/// <summary>
/// The files, environment and servers that kubectl and slotwise both get. The directory has <c>home</c>, the current
/// directory <c>work</c>, <c>bin</c> in <c>PATH</c>, and the pod's service account in <c>account</c>.
/// </summary>
sealed class LoginCase : IAsyncDisposable
{
    public const string Refused = "refused";
    public const string HomeConfig = "home/.kube/config";
    public const string V1 = "client.authentication.k8s.io/v1";
    public const string V1Beta1 = "client.authentication.k8s.io/v1beta1";

    // The mounts exist only in the process's own namespace.
    const string MountAccount = """
        mount -t tmpfs tmpfs /var/run && mkdir -p /var/run/secrets/kubernetes.io &&
        cp -r "$0" /var/run/secrets/kubernetes.io/serviceaccount && exec "$@"
        """;

    readonly string _directory = Directory.CreateTempSubdirectory("slotwise-login-").FullName;
    readonly LoginServers _servers = new();
    bool _isPod;

    public static string Authority { get; } = LoginPki.Root.ExportCertificatePem();

    public static string Trust { get; } = $"certificate-authority-data: {Base64(Authority)}";

    public Dictionary<string, string> Variables { get; } = [];

    public List<string> Options { get; } = [];

    public static async Task<LoginCase> StartAsync()
    {
        var login = new LoginCase();
        await login._servers.StartAsync();
        Directory.CreateDirectory(login.PathOf("work"));
        login.Variables["HOME"] = login.PathOf("home");
        login.Variables["PATH"] = $"{login.PathOf("bin")}:/usr/bin:/bin";

        // Without any server, kubectl would try localhost:8080, which is not ours.
        login.Variables["KUBERNETES_MASTER"] = $"http://{login.Host("plain")}/fallback";
        return login;
    }

    public static string Base64(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    /// <summary>Returns the fields of a user with a client certificate.</summary>
    public static string Certificate(string name, bool isChained = false)
    {
        var (chain, key) = LoginPki.Client(name, isChained);
        return $"client-certificate-data: {Base64(chain)}, client-key-data: {Base64(key)}";
    }

    /// <summary>Returns the fields of a plugin's status with a chained client certificate.</summary>
    public static string CertificateStatus(string name)
    {
        var (chain, key) = LoginPki.Client(name, isChained: true);
        return $"\"clientCertificateData\":\"{JsonEncodedText.Encode(chain)}\","
            + $"\"clientKeyData\":\"{JsonEncodedText.Encode(key)}\"";
    }

    public static string TokenStatus(string token) => $"\"token\":\"{token}\"";

    public string PathOf(string name) => Path.Combine(_directory, name);

    public string Host(string server) => $"127.0.0.1:{_servers.PortOf(server)}";

    /// <summary>Returns the fields of a cluster.</summary>
    public string Cluster(string server = "east", string path = "") =>
        $"server: 'https://{Host(server)}{path}', {Trust}";

    /// <summary>Writes a kubeconfig with one context, from the fields of its parts.</summary>
    public LoginCase Config(
        string user = "token: t", string? cluster = null, string context = "", string file = HomeConfig) =>
        Write(file, $$"""
            current-context: c
            contexts: [{name: c, context: {cluster: c, user: u, {{context}} } }]
            clusters: [{name: c, cluster: { {{cluster ?? Cluster()}} } }]
            users: [{name: u, user: { {{user}} } }]
            """);

    public LoginCase Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
        File.WriteAllText(PathOf(file), text);
        return this;
    }

    /// <summary>Writes a credential plugin that records its input, and prints the given fields as its status.</summary>
    public LoginCase Plugin(string file, string status, string version = V1Beta1)
    {
        Write(file, $$"""
            #!/bin/sh
            printf '%s' "$KUBERNETES_EXEC_INFO" > "$RECORD.info"
            { pwd; printf '<%s>' "$@"; env | grep -E '^(AWS|AZURE|TELEPORT)_' | sort; } > "$RECORD.call"
            printf '%s' '{"kind":"ExecCredential","apiVersion":"{{version}}","spec":{},"status":{ {{status}} } }'
            """);
        if (!OperatingSystem.IsWindows())
        {
            File.SetUnixFileMode(PathOf(file), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        return this;
    }

    public LoginCase Set(string variable, string value)
    {
        Variables[variable] = value;
        return this;
    }

    public LoginCase Pass(params string[] options)
    {
        Options.AddRange(options);
        return this;
    }

    /// <summary>Runs both programs as in a pod of the cluster <c>hosting</c>. This needs root.</summary>
    public LoginCase InPod()
    {
        _isPod = true;
        return Write("account/token", "account").Write("account/ca.crt", Authority).Write("account/namespace", "pod\n")
            .Set("KUBERNETES_SERVICE_HOST", "127.0.0.1")
            .Set("KUBERNETES_SERVICE_PORT", $"{_servers.PortOf("hosting")}");
    }

    /// <summary>Asserts that both programs log in as expected, and that they call a plugin in the same way.</summary>
    public async Task AssertSameAsync(string expected)
    {
        await AssertLoginsAsync(expected, expected);
        Assert.Equal(Recorded("kubectl.call"), Recorded("slotwise.call"));
        var (theirs, ours) = (Recorded("kubectl.info") ?? "null", Recorded("slotwise.info") ?? "null");
        Assert.True(
            JsonNode.DeepEquals(JsonNode.Parse(theirs), JsonNode.Parse(ours)),
            $"KUBERNETES_EXEC_INFO differs.\nkubectl: {theirs}\nslotwise: {ours}");
    }

    public async Task AssertLoginsAsync(string ofKubectl, string ofSlotwise)
    {
        var runs = await Task.WhenAll(
            RunAsync("kubectl", Downloads.PathOf("clients", "kubectl"), "get", "pods"),
            RunAsync("slotwise", SlotwiseProcess.Program, "status"));
        Assert.True(
            runs[0].Login == ofKubectl && runs[1].Login == ofSlotwise,
            $"""
            kubectl:  expected [{ofKubectl}], got [{runs[0].Login}] {runs[0].Errors}
            slotwise: expected [{ofSlotwise}], got [{runs[1].Login}] {runs[1].Errors}
            """);
    }

    public async ValueTask DisposeAsync()
    {
        await _servers.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    string? Recorded(string file) => File.Exists(PathOf(file)) ? File.ReadAllText(PathOf(file)) : null;

    async Task<(string Login, string Errors)> RunAsync(string name, params string[] command)
    {
        var runtime =
            from DictionaryEntry variable in Environment.GetEnvironmentVariables()
            where $"{variable.Key}".StartsWith("DOTNET_ROOT", StringComparison.Ordinal)
            select $"{variable.Key}={variable.Value}";
        string[] pod = _isPod ? ["unshare", "--mount", "sh", "-c", MountAccount, PathOf("account")] : [];
        string[] line =
        [
            .. pod, "env", "-i", "-C", PathOf("work"), $"RECORD={PathOf(name)}", .. runtime,
            .. Variables.Select(variable => $"{variable.Key}={variable.Value}"), .. command, .. Options,
        ];
        var result = await Command.RunAsync(line[0], line[1..]);
        var login = _servers.LoginOf(name);
        return (login ?? (result.ExitCode == 1 ? Refused : $"exit code {result.ExitCode}"), result.Errors.Trim());
    }
}
