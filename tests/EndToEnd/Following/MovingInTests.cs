using System.Text.RegularExpressions;
using Slotwise.Data.Tests.Following;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Following;

/// <summary>Runs the manifests and commands of docs/moving-in.md.</summary>
public sealed class MovingInTests(KubernetesFixture kubernetes) : FollowTest(kubernetes)
{
    const string Server = "touch /tmp/conf; redis-server /tmp/conf "
        + "--requirepass secret --masterauth secret --dir /tmp --repl-diskless-sync no";

    static readonly RedisCredentials Login = new("default", "secret");

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task From_Sentinel()
    {
        var ns = await CreateNamespaceAsync("sentinel");
        var pods = await StartAsync(ns, "old-redis", 2, Server);
        await CliAsync(pods[1], "REPLICAOF", pods[0], "6379");
        await StartAsync(
            ns, "old-sentinel", 1,
            $"printf 'sentinel %s\\n' 'monitor mymaster {pods[0]} 6379 1' 'auth-pass mymaster secret' "
            + "'down-after-milliseconds mymaster 5000' > /tmp/conf; redis-server /tmp/conf --sentinel", 26379);
        await using var servers = new RedisConnectionPool();
        var master = pods[0];
        await using var writer = new CountingWriter(async command =>
        {
            // A follower that shares the processors with an unpaced writer may never catch up.
            await Task.Delay(1);
            var server = servers.Get(new(master, 6379), master, Login);
            return (await server.ExecuteAsync([command], Patience, default))[0];
        });

        await MoveInAsync(ns, "Sentinel", writer, "sentinel", async () =>
        {
            await CliAsync(pods[0], "SHUTDOWN", "NOSAVE");
            master = pods[1];
            await EventuallyAsync("Sentinel has failed over", async () =>
                await CliAsync(master, "ROLE") is ['s', ..] role ? role : null);
            await Task.Delay(3000);
        });
    }

    [Fact]
    public async Task From_a_managed_service()
    {
        var ns = await CreateNamespaceAsync("managed");
        var forbidden = string.Concat("PSYNC SYNC CONFIG".Split(' ').Select(name => $" --rename-command {name} ''"));
        var pods = await StartAsync(ns, "old-redis", 1, Server + forbidden);
        await using var server = await RedisConnection.ConnectAsync(new(pods[0], 6379), Login);
        await using var writer = new CountingWriter(command => server.ExecuteAsync(command));

        await MoveInAsync(ns, "a managed service", writer, "forbids PSYNC", async () =>
        {
            var refused = await Kubernetes.SlotwiseAsync("promote", "orders", "-n", ns.Name);
            Assert.Contains("WritersStopped", refused.Errors);
            await Orders(ns).WaitForConditionAsync("Following", "Scanning", "different moments");
            await writer.DisposeAsync();
        });
    }

    [Fact]
    public async Task From_a_shared_server()
    {
        var ns = await CreateNamespaceAsync("shared");
        var old = (await StartAsync(ns, "old-redis", 1, Server))[0];
        var cluster = Orders(ns);
        await using var server = await RedisConnection.ConnectAsync(new(old, 6379), Login);
        await using var neighbour = new CountingWriter(command => server.ExecuteAsync(command));
        await CliAsync(old, "-n", "1", "MSET", "cart:1", "full", "session:1", "mine", "other", "stays");
        var commands = await PrepareAsync(ns, "a shared server");

        Assert.Matches("(?s)2 keys move.*behind.*--writers-stopped", await RunAsync(ns, commands[0]));
        await RunAsync(ns, commands[1]);
        await cluster.WaitUntilReadyAsync();
        await cluster.WaitForConditionAsync("Promotable", "NoFindings", "stay behind");
        await CliAsync(old, "-n", "1", "SET", "cart:2", "later");
        Assert.Contains("2 keys of the source", await SlotwiseAsync(cluster, "compare", "--keys", "cart:*"));
        var empty = await Kubernetes.SlotwiseAsync("compare", "orders", "-n", ns.Name, "--database", "2");
        Assert.Contains("database: 2: the source has no key", empty.Errors);
        var refused = await Kubernetes.SlotwiseAsync("promote", "orders", "-n", ns.Name);
        Assert.Contains("--accept shared-source-", refused.Errors);

        Assert.Matches(
            "(?s)no chosen key changed.*3 keys of the source.*the same keys.*stay behind",
            await RunAsync(ns, string.Join('\n', commands[2..])));
        await using var client = await ConnectAsync(cluster);
        Assert.Equal("mine", (await client.ExecuteAsync(new RedisCommand("GET", "session:1"))).AsText());
        Assert.True((await client.ExecuteAsync(new RedisCommand("GET", "other"))).IsNull);
        await neighbour.AwaitRoundsAsync(2);
        Assert.Equal(0, neighbour.Refused);
    }

    [Fact]
    public async Task Plan_promote_and_Git_share_one_preflight()
    {
        var ns = await CreateNamespaceAsync("preflight");
        const string Cache = "--maxmemory 64mb --maxmemory-policy allkeys-lru --notify-keyspace-events Ex";
        const string Follow = "address: old, passwordSecret: {name: old}";
        var (old, cluster) = ((await StartAsync(ns, "old", 1, $"{Server} {Cache}"))[0], ns.Cluster("orders"));
        await CliAsync(old, "ACL", "SETUSER", "billing");
        await CliAsync(old, "SET", "", "a key with an empty name");
        AssertRemarks(await PlanAsync(Follow));
        await cluster.ApplyAsync(1, 0, $"follow: {{{Follow}}}");
        await cluster.WaitForConditionAsync("Promotable", "NoFindings");

        await CliAsync(old, "EVAL", "redis.call('incr', 'stock') redis.call('rpush', 'orders', 1)", "0");
        await cluster.WaitForConditionAsync("Promotable", "FindingsOpen");
        var refused = await Kubernetes.SlotwiseAsync("promote", "orders", "-n", ns.Name);
        var id = Regex.Match(refused.Errors, @"--accept (\S+)").Groups[1].Value;
        Assert.Equal(1, refused.ExitCode);
        AssertRemarks(refused.Errors);
        Assert.Matches($"FindingsOpen: .*{id}", await PlanAsync($"{Follow}, promote: CloseSource"));
        await cluster.ApplyAsync(1, 0, $"follow: {{{Follow}, promote: CloseSource}}");
        await cluster.WaitForConditionAsync("Stalled", "FindingsOpen", id);
        Assert.StartsWith("OK", await CliAsync(old, "SET", "still", "open"));

        Assert.Contains("every write has arrived", await SlotwiseAsync(cluster, "promote", "--accept", id));
        Assert.Contains("4 keys of the source were compared", await SlotwiseAsync(cluster, "compare"));

        static void AssertRemarks(string said) => Assert.All(
            ["maxmemory-policy: \"allkeys-lru\"", "notify-keyspace-events: \"xE\"", "billing"],
            line => Assert.Contains(line, said));

        async Task<string> PlanAsync(string follow)
        {
            var file = Path.Combine(Kubernetes.Directory, $"{ns.Name}.yaml");
            await File.WriteAllTextAsync(file, cluster.Manifest(1, 0, $"follow: {{{follow}}}"));
            return $"{await Kubernetes.SlotwiseAsync("plan", "-n", ns.Name, "-f", file)}";
        }
    }

    /// <summary>The cluster of the page's manifest, which has the source's password.</summary>
    static TestCluster Orders(TestNamespace ns) => ns.Cluster("orders") with { Password = Login.Password };

    static Task<string> CliAsync(string address, params string[] arguments) =>
        TestCluster.RedisCliAsync(address, ["-a", Login.Password, .. arguments]);

    static string Block(string text, string language) =>
        Regex.Match(text, $"```{language}\n(.*?)```", RegexOptions.Singleline).Groups[1].Value;

    /// <summary>Saves the manifest of a section, and returns its commands.</summary>
    async Task<string[]> PrepareAsync(TestNamespace ns, string heading)
    {
        var page = await File.ReadAllTextAsync(Path.Combine(Repository.Root, "docs/moving-in.md"));
        var (section, folder) = (page.Split($"## From {heading}")[1], Path.Combine(Kubernetes.Directory, ns.Name));
        var follow = Block(section, "yaml").Replace("cache.example.com", "old-redis").Replace("tls: {}", "");
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync($"{folder}/example-move.yaml", Block(page, "yaml") + follow);
        return Block(section, "sh").Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    async Task MoveInAsync(
        TestNamespace ns, string heading, CountingWriter writer, string planned, Func<Task> meanwhile)
    {
        var commands = await PrepareAsync(ns, heading);

        Assert.Contains(planned, await RunAsync(ns, commands[0]));
        await RunAsync(ns, commands[1]);
        await Orders(ns).WaitUntilReadyAsync();
        await meanwhile();
        foreach (var line in commands[2..])
        {
            await (line.Contains("promote")
                ? SwitchOverAsync(Orders(ns), writer, () => RunAsync(ns, line))
                : RunAsync(ns, line));
        }

        Assert.Contains("the same keys", await SlotwiseAsync(Orders(ns), "compare"));
    }

    async Task<string> RunAsync(TestNamespace ns, string line)
    {
        var result = await Command.RunAsync("bash", ["-c", $$"""
            cd {{Path.Combine(Kubernetes.Directory, ns.Name)}}
            kubectl() { command kubectl -n {{ns.Name}} "$@"; }
            slotwise() { {{KubernetesFixture.Program}} "$@" -n {{ns.Name}}; }
            {{line}}
            """]);
        TestContext.Current.TestOutputHelper!.WriteLine($"$ {line}\n{result.Errors}{result.Output}");
        Assert.Equal(0, result.ExitCode);
        return result.Output;
    }

    /// <summary>One StatefulSet with two Services and a Secret.</summary>
    async Task<string[]> StartAsync(TestNamespace ns, string name, int count, string command, int port = 6379)
    {
        await Kubernetes.ApplyAsync($$"""
            apiVersion: v1
            kind: List
            items:
            - apiVersion: v1
              kind: Secret
              metadata: {name: {{name}}, namespace: {{ns.Name}} }
              stringData: {password: "secret\n"}
            - apiVersion: v1
              kind: Service
              metadata: {name: {{name}}, namespace: {{ns.Name}} }
              spec: {selector: {app: {{name}} }, ports: [{port: {{port}} }]}
            - apiVersion: v1
              kind: Service
              metadata: {name: {{name}}-headless, namespace: {{ns.Name}} }
              spec: {selector: {app: {{name}} }, clusterIP: None}
            - apiVersion: apps/v1
              kind: StatefulSet
              metadata: {name: {{name}}, namespace: {{ns.Name}} }
              spec:
                replicas: {{count}}
                serviceName: {{name}}-headless
                podManagementPolicy: Parallel
                selector: {matchLabels: {app: {{name}} } }
                template:
                  metadata: {labels: {app: {{name}} } }
                  spec:
                    securityContext: {runAsUser: 1001}
                    containers:
                    - name: redis
                      image: redis:7.0
                      command: [sh, -c, "{{command}}; sleep 3600"]
                      readinessProbe: {tcpSocket: {port: {{port}} }, periodSeconds: 1}
            """);
        await ns.KubectlAsync("rollout", "status", $"statefulset/{name}");
        await AwaitRoutesAsync(ns, name, port);
        var addresses =
            await ns.KubectlAsync("get", "pods", "-l", $"app={name}", "-o=jsonpath={.items[*].status.podIP}");
        return addresses.Split(' ');
    }

    /// <summary>Waits until every node reaches a Service. On a busy machine, kube-proxy lags by seconds.</summary>
    async Task AwaitRoutesAsync(TestNamespace ns, string service, int port)
    {
        var name = $"reach-{service}";
        await Kubernetes.ApplyAsync($$"""
            apiVersion: apps/v1
            kind: DaemonSet
            metadata: {name: {{name}}, namespace: {{ns.Name}} }
            spec:
              selector: {matchLabels: {app: {{name}} } }
              template:
                metadata: {labels: {app: {{name}} } }
                spec:
                  securityContext: {runAsUser: 1001}
                  terminationGracePeriodSeconds: 0
                  containers:
                  - name: client
                    image: redis:7.0
                    command: [sleep, "3600"]
                    readinessProbe:
                      exec: {command: [redis-cli, -h, {{service}}, -p, "{{port}}", PING]}
                      periodSeconds: 1
                      timeoutSeconds: 5
            """);
        await ns.KubectlAsync("rollout", "status", $"daemonset/{name}");
        await ns.KubectlAsync("delete", "daemonset", name, "--wait=false");
    }
}
