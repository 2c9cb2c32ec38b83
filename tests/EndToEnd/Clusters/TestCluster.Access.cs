using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Machine;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Clusters;

/// <summary>How the clients of a test get in: password, certificate, and redis-cli with both.</summary>
sealed partial record TestCluster
{
    /// <summary>The user that a secured cluster has beside <c>default</c>, with the same password.</summary>
    public const string Application = "application";

    /// <summary>A second user, which may not ask for CLUSTER SLOTS. docs/clients/stackexchange.md says why StackExchange.Redis needs that.</summary>
    public const string DotNetApplication = "dotnet";

    const string PasswordSecret = "clients";
    const string UsualPassword = "password of all tests";

    /// <summary>Whether it demands a password, TLS and a certificate of clients. <c>make suite NAME=secured</c> says so of every cluster.</summary>
    public bool IsSecured { get; init; } = Environment.GetEnvironmentVariable("SECURED") == "1";

    /// <summary>The password of its clients; null where they give none.</summary>
    public string? Password { get => field ?? (IsSecured ? UsualPassword : null); init; }

    public string UsersPassword => Password ?? UsualPassword;

    public int Port => IsSecured ? 6381 : 6379;

    /// <summary>The name of its Service.</summary>
    public string Host => $"{Name}.{Namespace}.svc";

    public string TlsSecret => $"{Name}-certificate";

    /// <summary>What a certificate has to be valid for.</summary>
    public string[] Names => [$"*.{Name}-nodes.{Namespace}.svc", Host];

    /// <summary>Has tls.crt, tls.key and ca.crt for clients.</summary>
    public string TlsFolder => Path.Combine(Kubernetes.Directory, $"{Namespace}-{Name}");

    public string[] TlsArguments => ["--tls", "--cacert", $"{TlsFolder}/ca.crt", "--cert", $"{TlsFolder}/tls.crt", "--key", $"{TlsFolder}/tls.key"];

    string[] SecuredSpec => !IsSecured ? [] :
    [
        $"auth: {{enabled: true, passwordSecret: {{name: {PasswordSecret}}}}}",
        $"tls: {{secretName: {TlsSecret}, clientCertificates: Required}}",
    ];

    string[] UsersSpec => !IsSecured ? [] :
    [
        "users:",
        $"- {{name: {Application}, passwordSecrets: [{{name: {PasswordSecret}}}], rules: \"~* &* +@all -@admin\"}}",
        $"- {{name: {DotNetApplication}, passwordSecrets: [{{name: {PasswordSecret}}}], rules: \"~* &* +@all -@admin -cluster|slots\"}}",
    ];

    /// <summary>Runs redis-cli as a client of this cluster, however it ends.</summary>
    public Task<CommandResult> CliAsync(IEnumerable<string> arguments, string input = "", int seconds = 80)
    {
        string[] login = Password is null ? [] : ["--no-auth-warning", "--user", "default", "--pass", Password];
        return Command.RunAsync("timeout", [$"{seconds}", "redis-cli", "-p", $"{Port}", .. login, .. IsSecured ? TlsArguments : [], .. arguments], input);
    }

    /// <summary>Of a secured cluster.</summary>
    public Task SetPasswordAsync(string password) => SetSecretAsync(PasswordSecret, "Opaque", new() { ["password"] = password });

    /// <summary>Puts a certificate into its Secret. Clients get the first one for their own, and trust every root from now on.</summary>
    public async Task SetCertificateAsync((string Certificate, string Key) issued, string root, string? secret = null)
    {
        if (!Directory.Exists(TlsFolder))
        {
            Directory.CreateDirectory(TlsFolder);
            await File.WriteAllTextAsync($"{TlsFolder}/tls.crt", issued.Certificate);
            await File.WriteAllTextAsync($"{TlsFolder}/tls.key", issued.Key);
        }

        await File.AppendAllTextAsync($"{TlsFolder}/ca.crt", $"{root}\n");
        await SetSecretAsync(secret ?? TlsSecret, "kubernetes.io/tls", new() { ["tls.crt"] = issued.Certificate, ["tls.key"] = issued.Key, ["ca.crt"] = root });
    }

    /// <summary>Makes the Secrets that its spec names, unless the test has.</summary>
    async Task MakeSecretsAsync()
    {
        if (IsSecured)
        {
            await SetPasswordAsync(UsersPassword);
        }

        if (IsSecured && !Directory.Exists(TlsFolder))
        {
            using var authority = new TestAuthority(DateTimeOffset.UtcNow);
            await SetCertificateAsync(authority.Issue(Names), authority.Root);
        }
    }

    Task SetSecretAsync(string name, string type, JsonObject data) => Kubernetes.ApplyAsync($$"""
        {"apiVersion": "v1", "kind": "Secret", "type": "{{type}}", "metadata": {"name": "{{name}}", "namespace": "{{Namespace}}"}, "stringData": {{data.ToJsonString()}} }
        """);
}
