using System.Text;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Testing;
using Slotwise.Tools.Status;

namespace Slotwise.EndToEnd.Access;

/// <summary>A cluster with a password, a user, TLS and client certificates, in a namespace that enforces the restricted Pod Security Standard.</summary>
[Trait("Suite", "Cluster")]
public sealed class SecuredClusterTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 300;

    [Fact]
    public async Task It_grows_hands_over_and_fails_over_and_no_password_shows()
    {
        var ns = await CreateNamespaceAsync("secured", hasOperator: false);
        await Kubernetes.KubectlAsync("label", "namespace", ns.Name, "pod-security.kubernetes.io/enforce=restricted");
        await ns.KubectlAsync("scale", "deployment/slotwise", "--replicas=1");
        var cluster = ns.Cluster("vault") with { IsSecured = true };
        var living = LiveAsync(ns, cluster);
        var told = await ReadProcessesAsync(ns, living);
        told += await living;

        told += await ns.KubectlAsync("get", "events,configmaps,rdc,statefulsets,pods,services", "-o", "json");
        told += await ns.KubectlAsync("logs", "-l", "app.kubernetes.io/name", "--tail=-1");
        Assert.All(["redis-cli", "probe.sh", " manages ", "Ready to accept connections"], word => Assert.Contains(word, told, StringComparison.Ordinal));
        var own = (await Kubernetes.ReadAsync($"/api/v1/namespaces/{ns.Name}/secrets/vault-credentials"))["data"]!;
        string[] secrets = [cluster.Password!, Decode(own["operator-password"]), Decode(own["replication-password"]), (await File.ReadAllLinesAsync($"{cluster.TlsFolder}/tls.key"))[2]];
        Assert.All(secrets, secret => Assert.DoesNotContain(secret, told, StringComparison.Ordinal));

        // A label selects the operator's own Secrets.
        var searches = await AuditLog.SearchesForSecretsByAsync(ns.OperatorUser);
        Assert.Contains(searches, search => search.Contains("fieldSelector=metadata.name=clients", StringComparison.Ordinal));
        Assert.All(searches, search => Assert.Matches($"fieldSelector=metadata.name=|labelSelector=[^&]*{RedisClusterLabels.Cluster}", search));

        static string Decode(JsonNode? value) => Encoding.UTF8.GetString(Convert.FromBase64String(value!.GetValue<string>()));
    }

    [Fact]
    public async Task Only_those_with_password_and_certificate_get_in()
    {
        var ns = await CreateNamespaceAsync("closed");
        var cluster = ns.Cluster("vault") with { IsSecured = true };
        await Kubernetes.ApplyAsync(cluster.Manifest(2, 0));
        await cluster.WaitForConditionAsync("Stalled", "BadCertificate", cluster.TlsSecret);
        Assert.Empty(await cluster.HostsAsync());
        await cluster.ApplyAsync(2, 0);
        await cluster.WaitUntilReadyAsync();
        var address = (await cluster.AddressesAsync())[0];

        Assert.Contains("refused", await PingAsync(), StringComparison.Ordinal);
        Assert.DoesNotContain("PONG", await PingAsync("-p", "6381", "--tls", "--insecure", "--pass", cluster.Password!), StringComparison.Ordinal);
        Assert.Contains("NOAUTH", await PingAsync(["-p", "6381", .. cluster.TlsArguments]), StringComparison.Ordinal);
        Assert.Contains("WRONGPASS", await PingAsync(["-p", "6381", .. cluster.TlsArguments, "--user", "nobody", "--pass", cluster.Password!]), StringComparison.Ordinal);

        // The key a is in the upper half of the slots.
        var other = (await cluster.HostsAsync())[1];
        Assert.Contains($" {other}:6381", (await cluster.CliAsync(["-h", address, "GET", "a"])).Output, StringComparison.Ordinal);
        Assert.Contains($"16383\n{other}\n6381\n", await cluster.AskAsync(address, "CLUSTER", "SLOTS"), StringComparison.Ordinal);
        Assert.Contains($"endpoint\n{other}\n", await cluster.AskAsync(address, "CLUSTER", "SHARDS"), StringComparison.Ordinal);

        await CheckWithoutSecretsAsync(ns, cluster);
        await GreetAsStrangerAsync(ns, cluster, address);
        await AssertCertificatesBecomeOptionalAsync(cluster, address);

        async Task<string> PingAsync(params string[] how) => await Command.RunAsync("redis-cli", ["-h", address, .. how, "PING"]) is var result ? result.Errors + result.Output : "";
    }

    /// <summary>Keys move by MIGRATE, the hook hands over, and the gate holds back a server that lost its memory.</summary>
    /// <returns>The log of the pod that is deleted.</returns>
    async Task<string> LiveAsync(TestNamespace ns, TestCluster cluster)
    {
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        await cluster.ChangeAsync("\"shards\": 2");
        await cluster.WaitUntilShapedAsync(2, 1, Patience);
        await cluster.AssertWholeAsync(2, 1);

        // Without the operator only the scripts in the pods keep the keys.
        var masters = (await cluster.GetAsync())["status"]!["shards"]!.AsArray().Select(shard => shard!["master"]!.GetValue<string>()).ToList();
        await cluster.ChangeAsync("\"paused\": true");
        await cluster.WaitForConditionAsync("Reconciling", "Paused");
        var lastWords = Kubernetes.TryKubectlAsync("", "logs", "--follow", masters[0], "-n", ns.Name);
        await ns.KubectlAsync("delete", "pod", masters[0]);
        Assert.StartsWith("master", await cluster.AskAsync((await cluster.HostsAsync()).First(host => !host.StartsWith(masters[0], StringComparison.Ordinal)), "ROLE"), StringComparison.Ordinal);
        await Kubernetes.LocalkubeAsync("kill", masters[1], "-n", ns.Name);
        await EventuallyAsync("the gate has asked the replica", async () =>
            await Kubernetes.TryKubectlAsync("", "logs", masters[1], "-n", ns.Name) is var log && log.Output.Contains("still has them", StringComparison.Ordinal) ? null : log.ToString());

        await cluster.ChangeAsync("\"paused\": false");
        await cluster.WaitUntilShapedAsync(2, 1, Patience);
        Assert.Equal(Keys, await cluster.CountKeysAsync());
        return (await lastWords).Output;
    }

    /// <summary>Arguments and environments of all processes in the namespace's containers, as their hosts see them, until something is over.</summary>
    static async Task<string> ReadProcessesAsync(TestNamespace ns, Task until)
    {
        var seen = new HashSet<string>(StringComparer.Ordinal);
        while (await Task.WhenAny(until, Task.Delay(500)) != until)
        {
            foreach (var process in Directory.EnumerateDirectories("/proc").Where(path => char.IsAsciiDigit(path[^1])))
            {
                try
                {
                    // The name servers of a pod search its namespace first.
                    if (File.ReadAllText($"{process}/root/etc/resolv.conf").Contains(ns.Name, StringComparison.Ordinal))
                    {
                        seen.Add(File.ReadAllText($"{process}/cmdline") + File.ReadAllText($"{process}/environ"));
                    }
                }
                catch (Exception error) when (error is IOException or UnauthorizedAccessException)
                {
                    // It has ended, or is none of a pod.
                }
            }
        }

        return string.Join('\n', seen);
    }

    /// <summary>A developer is told which files to name, or may read just the two Secrets of applications.</summary>
    async Task CheckWithoutSecretsAsync(TestNamespace ns, TestCluster cluster)
    {
        await ns.KubectlAsync(
            "create", "role", "look", "--verb=get,list", "--resource=pods,redisclusters.redis.slotwise.dev");
        await ns.KubectlAsync("create", "rolebinding", "look", "--role=look", $"--serviceaccount={ns.Name}:default");
        string[] which = [cluster.Name, "-n", ns.Name, "--kubeconfig", await ns.LogInAsync("default")];
        string[] tls = ["--ca-file", $"{cluster.TlsFolder}/ca.crt", "--cert-file", $"{cluster.TlsFolder}/tls.crt", "--key-file", $"{cluster.TlsFolder}/tls.key"];
        string[] login = ["--user", TestCluster.Application, "--password-file", $"{cluster.TlsFolder}/password"];
        await File.WriteAllTextAsync(login[^1], $"{cluster.Password}\n");

        await ExpectAsync(1, "--ca-file FILE", ["check", .. which, .. login]);
        await ExpectAsync(1, "--password-file FILE", ["check", .. which, .. tls]);
        await ExpectAsync(0, "1,000 of 1,000 keys", ["check", .. which, .. tls, .. login]);
        await ExpectAsync(0, ClusterText.NotReachable, ["status", .. which]);
        var status = await Kubernetes.SlotwiseAsync(["status", .. which, .. tls, .. login]);
        Assert.True(status.ExitCode == 0 && !status.Output.Contains(ClusterText.NotReachable, StringComparison.Ordinal), status.ToString());

        await ns.KubectlAsync("create", "role", "read", "--verb=get", "--resource=secrets", "--resource-name=clients", $"--resource-name={cluster.TlsSecret}");
        await ns.KubectlAsync("create", "rolebinding", "read", "--role=read", $"--serviceaccount={ns.Name}:default");
        await ExpectAsync(0, "1,000 of 1,000 keys", ["check", .. which]);

        async Task ExpectAsync(int code, string text, string[] arguments)
        {
            var result = await Kubernetes.SlotwiseAsync(arguments);
            Assert.True(result.ExitCode == code && (result.Output + result.Errors).Contains(text, StringComparison.Ordinal), result.ToString());
        }
    }

    /// <summary>Then a client may show none, but not one of another root.</summary>
    static async Task AssertCertificatesBecomeOptionalAsync(TestCluster cluster, string address)
    {
        using var other = new TestAuthority(DateTimeOffset.UtcNow);
        var (certificate, key) = other.Issue(cluster.Names);
        var foreign = $"{cluster.TlsFolder}/foreign.pem";
        await File.WriteAllTextAsync(foreign, $"{certificate}\n{key}\n");
        string[] login = ["-h", address, "-p", "6381", "--tls", "--cacert", $"{cluster.TlsFolder}/ca.crt", "--pass", cluster.Password!];

        await cluster.ChangeAsync("\"tls\": {\"clientCertificates\": \"Optional\"}");

        await EventuallyAsync("a client without a certificate gets in", async () =>
            await Command.RunAsync("redis-cli", [.. login, "PING"]) is var result && result.Output == "PONG\n" ? null : result.ToString());
        Assert.DoesNotContain("PONG", (await Command.RunAsync("redis-cli", [.. login, "--cert", foreign, "--key", foreign, "PING"])).Output, StringComparison.Ordinal);
    }

    /// <summary>A pod without a certificate asks to join. Nobody takes it in, so nobody has to forget it.</summary>
    static async Task GreetAsStrangerAsync(TestNamespace ns, TestCluster cluster, string address)
    {
        await ns.KubectlAsync("run", "stranger", "--image=redis:7.0", "--", "redis-server", "--cluster-enabled", "yes", "--cluster-node-timeout", "2000", "--protected-mode", "no");
        await ns.KubectlAsync("wait", "pod/stranger", "--for=condition=Ready", "--timeout=80s");
        var stranger = await ns.KubectlAsync("get", "pod/stranger", "-o", "jsonpath={.status.podIP}");
        await TestCluster.RedisCliAsync(stranger, "CLUSTER", "MEET", address, "6381", $"{ClusterPorts.Bus(new NamespacedName(ns.Name, cluster.Name))}");

        await EventuallyAsync("the stranger gives up", async () =>
            await TestCluster.RedisCliAsync(stranger, "CLUSTER", "INFO") is var info && info.Contains("cluster_known_nodes:1\r", StringComparison.Ordinal) ? null : info);
        await cluster.AssertWholeAsync(2, 0);
    }
}
