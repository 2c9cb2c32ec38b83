using System.Text.Json;
using Slotwise.Kubernetes.Json;
using Slotwise.Testing;
using static Slotwise.Tools.Tests.Login.LoginCase;

namespace Slotwise.Tools.Tests.Login;

/// <summary>
/// Draws kubeconfigs in the shapes that the providers' tools write, with scripts in place of their plugins. Each case
/// merges the provider under test with another one, and varies the files, the format and the selection.
/// </summary>
[Trait("Needs", "Linux")]
public sealed class ProviderLoginTests
{
    const int DrawsPerProvider = 2;

    static readonly int FirstSeed = Sample.Seed;

    static readonly Dictionary<string, Func<LoginCase, string, Random, Entry>> Providers = new()
    {
        ["EKS"] = Eks,
        ["GKE"] = Gke,
        ["AKS"] = Aks,
        ["Rancher"] = Rancher,
        ["Teleport"] = Teleport,
        ["OpenShift"] = OpenShift,
    };

    public static MatrixTheoryData<string, int> Draws =>
        new(Providers.Keys, Enumerable.Range(FirstSeed, DrawsPerProvider));

    [Theory]
    [MemberData(nameof(Draws))]
    public async Task Both_log_in_alike(string provider, int seed)
    {
        var random = new Random((seed * Providers.Count) + Providers.Keys.ToList().IndexOf(provider));
        await using var login = await StartAsync();
        var chosen = Providers[provider](login, "east", random);
        var other = Providers[Pick(random, [.. Providers.Keys.Where(name => name != provider)])](login, "west", random);
        var ns = Pick(random, chosen.Namespace, "shop");
        Install(login, chosen with { Namespace = ns }, other, random);
        if (random.Next(4) == 0)
        {
            ns = "given";
            login.Pass("--namespace", ns);
        }

        await login.AssertSameAsync($"{chosen.Login}, in {ns ?? "default"}");
    }

    static void Install(LoginCase login, Entry chosen, Entry other, Random random)
    {
        var current = Pick(random, chosen, chosen, other);
        if (current != chosen)
        {
            login.Pass("--context", chosen.Context);
        }

        switch (random.Next(4))
        {
            case 0:
                login.Write(HomeConfig, Render(random, current, other, chosen));
                break;
            case 1:
                login.Write(HomeConfig, Render(random, other, other))
                    .Write("home/.kube/own", Render(random, current, chosen, other))
                    .Pass("--kubeconfig", "../home/.kube/own");
                break;
            default:
                var (first, second) = Pick(random, (chosen, other), (other, chosen));
                login.Write("home/.kube/a", Render(random, current, first))
                    .Write("home/.kube/b", Render(random, other, second))
                    .Set("KUBECONFIG", $"{login.PathOf("home/.kube/a")}:{Pick(random, "", ":", "x:")}../home/.kube/b");
                break;
        }
    }

    static string Render(Random random, Entry current, params Entry[] entries)
    {
        string List(Func<Entry, string> item) => string.Join(", ", entries.Select(entry => $"{{{item(entry)}}}"));
        var document = KubernetesYaml.Read($$"""
            apiVersion: v1
            kind: Config
            preferences: {}
            current-context: '{{current.Context}}'
            clusters: [{{List(e => $"name: '{e.ClusterName}', cluster: {{{e.Cluster}}}")}}]
            users: [{{List(e => $"name: '{e.UserName}', user: {{{e.User}}}")}}]
            contexts: [{{List(e => $"name: '{e.Context}', context: {{{e.ContextFields}}}")}}]
            """)!;
        return random.Next(4) switch
        {
            0 => document.ToJsonString(new JsonSerializerOptions { WriteIndented = true, IndentCharacter = '\t' }),
            1 => KubernetesYaml.Write(document).ReplaceLineEndings("\r\n"),
            _ => KubernetesYaml.Write(document),
        };
    }

    static Entry Eks(LoginCase login, string server, Random random)
    {
        const string Arn = "arn:aws:eks:eu-west-1:111122223333:cluster/shop";
        login.Plugin("bin/aws", $"{TokenStatus("k8s-aws-v1.aHR0")},{Expiry()}")
            .Set("AWS_PROFILE", "shell").Set("AWS_REGION", "us-east-1");
        var role = Pick(random, "", ", --role, 'arn:aws:iam::111122223333:role/admin'");
        var user = $"exec: {{apiVersion: {V1Beta1}, command: aws, "
            + $"args: [--region, eu-west-1, eks, get-token, --cluster-name, shop, --output, json{role}], "
            + $"env: {Pick(random, "null", "[{name: AWS_PROFILE, value: prod}]")}"
            + $"{Pick(random, "", ", interactiveMode: IfAvailable, provideClusterInfo: false")}}}";
        return new(Arn, Arn, Arn, login.Cluster(server), user, $"{server}, Bearer k8s-aws-v1.aHR0");
    }

    static Entry Gke(LoginCase login, string server, Random random)
    {
        const string Name = "gke_project_europe-west1-b_shop";
        const string Plugin = "bin/gke-gcloud-auth-plugin";
        login.Plugin(Plugin, $"{Expiry()},{TokenStatus("ya29.a0")}");
        var user = $"exec: {{apiVersion: {V1Beta1}, "
            + $"command: '{Pick(random, Path.GetFileName(Plugin), login.PathOf(Plugin))}', "
            + $"args: {Pick(random, "null", "[--use_application_default_credentials]")}, "
            + "installHint: Install gke-gcloud-auth-plugin, provideClusterInfo: true}";
        var path = Pick(random, "", "/v1/projects/1/locations/global/gkeMemberships/shop");
        return new(Name, Name, Name, login.Cluster(server, path), user, $"{server}{path}, Bearer ya29.a0");
    }

    static Entry Aks(LoginCase login, string server, Random random)
    {
        login.Plugin("bin/kubelogin", $"{Expiry()},{TokenStatus("eyJ0.entra")}");
        var entra = $"exec: {{apiVersion: {V1Beta1}, command: kubelogin, env: null, provideClusterInfo: false, "
            + $"args: [get-token, --login, {Pick(random, "azurecli", "devicecode")}, --server-id, 6dae42f8-4368], "
            + "installHint: \"\\nkubelogin is not installed.\\n\"}";
        var local = $"{Certificate("masterclient")}, token: 0f3a9c";
        var (user, identity) = Pick(random, (entra, "Bearer eyJ0.entra"), (local, "CN=masterclient, Bearer 0f3a9c"));
        return new("aks", "aks", "clusterUser_group_aks", login.Cluster(server), user, $"{server}, {identity}");
    }

    static Entry Rancher(LoginCase login, string server, Random random)
    {
        const string Token = "kubeconfig-u-b4qkhsnliz:x7f2";
        login.Plugin("bin/rancher", TokenStatus(Token));
        var plugin = $"exec: {{apiVersion: {V1Beta1}, command: rancher, args: [token, --server=rancher, --user=u-b4]}}";

        // Rancher wraps the CA certificate's base64 in a quoted string.
        var wrapped = string.Join("\\\n      ", Base64(Authority).Chunk(76).Select(line => new string(line)));
        var path = Pick(random, "/k8s/clusters/local", "/k8s/clusters/c-m-4x7k2");
        var cluster = $"server: 'https://{login.Host(server)}{path}', certificate-authority-data: \"{wrapped}\"";
        var user = Pick(random, $"token: '{Token}'", plugin);
        return new("rancher", "rancher", "rancher", cluster, user, $"{server}{path}, Bearer {Token}");
    }

    static Entry Teleport(LoginCase login, string server, Random random)
    {
        var (chain, key) = LoginPki.Client("alice", isChained: random.Next(2) == 0);
        login.Plugin("opt/tsh", $"{Expiry()},{CertificateStatus("alice")}")
            .Write("home/.tsh/alice.crt", chain).Write("home/.tsh/alice.key", key);
        var plugin = $"exec: {{apiVersion: {V1Beta1}, command: '{login.PathOf("opt/tsh")}', "
            + "args: [kube, credentials, --kube-cluster=shop, --teleport-cluster=teleport], "
            + $"env: {Pick(random, "null", "[{name: TELEPORT_HOME, value: /tsh}]")}, provideClusterInfo: false}}";
        var user = Pick(random, plugin, plugin, "client-certificate: ../.tsh/alice.crt, client-key: ../.tsh/alice.key");
        var (fields, headers) = Pick(random, ("", ""), (", as: bob, as-groups: [dev]", ", group=dev, user=bob"));
        var cluster = $"{login.Cluster(server)}, tls-server-name: {LoginPki.TeleportName}, "
            + "extensions: [{name: teleport.kube.name, extension: shop}]";
        var identity = $"{server}, SNI={LoginPki.TeleportName}, CN=alice{headers}";
        return new("teleport-shop", "teleport", "teleport-shop", cluster, user + fields, identity);
    }

    static Entry OpenShift(LoginCase login, string server, Random random)
    {
        const string Name = "api-crc-testing:6443";
        login.Write("home/.kube/ca.crt", Authority);
        var trust = Pick(random, Trust, "certificate-authority: ca.crt", "insecure-skip-tls-verify: true");
        var cluster = $"server: 'https://{login.Host(server)}', {trust}";
        var (user, identity) = Pick(
            random, ("token: sha256~Zx-9_q", "Bearer sha256~Zx-9_q"), (Certificate("system:admin"), "CN=system:admin"));
        return new($"web/{Name}/kube:admin", Name, $"kube:admin/{Name}", cluster, user, $"{server}, {identity}", "web");
    }

    static string Expiry() => $"\"expirationTimestamp\":\"{DateTime.UtcNow.AddMinutes(15):s}Z\"";

    static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];

    /// <summary>A context with the fields of its cluster and user, and the login that a server sees from it.</summary>
    sealed record Entry(
        string Context, string ClusterName, string UserName, string Cluster, string User, string Login,
        string? Namespace = null)
    {
        public string ContextFields =>
            $"cluster: '{ClusterName}', user: '{UserName}'{(Namespace is null ? "" : $", namespace: {Namespace}")}";
    }
}
