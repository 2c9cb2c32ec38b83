using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Tests.Plan;

[Trait("Needs", "Linux")]
public sealed class PlanCommandTests
{
    const string ClusterPath = "/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters/orders";
    const string Cluster = """{"metadata":{"name":"orders","namespace":"default","uid":"1","generation":2},"spec":{"shards":1,"image":"redis:7.0"SPEC},"status":{"observedGeneration":SEEN}}""";

    [Theory]
    [InlineData("", "plan needs a cluster")]
    [InlineData("orders -f new.yaml", "-f says all about the change")]
    [InlineData("orders --set maxmemory", "--set maxmemory: must be SETTING=VALUE")]
    [InlineData("-f /nonexistent/new.yaml", "-f /nonexistent/new.yaml: cannot be read")]
    [InlineData("other", "there is no RedisCluster other in namespace default")]
    public async Task What_is_asked_wrongly_takes_one_line(string arguments, string words)
    {
        await using var api = await StartAsync();

        AssertOneLine(await PlanAsync(api, arguments), words);
    }

    [Theory]
    [InlineData("RedisCluster", "RedisCluster")]
    [InlineData("ConfigMap", "Secret")]
    public async Task A_file_without_exactly_one_cluster_takes_one_line(string first, string second)
    {
        await using var api = await StartAsync();
        var file = Path.Combine(Path.GetDirectoryName(api.Kubeconfig)!, "new.yaml");
        await File.WriteAllTextAsync(file, string.Join("---\n", ((string[])[first, second]).Select((kind, index) => $"apiVersion: redis.slotwise.dev/v1beta1\nkind: {kind}\nmetadata: {{name: c{index}}}\n")));

        AssertOneLine(await PlanAsync(api, $"-f {file}"), file);
    }

    [Theory]
    [InlineData("", 2, "would be created in namespace default, with 3 shards and 6 servers")]
    [InlineData("replicas: 2", 1, "spec.replicas: there is no such field")]
    [InlineData("follow: {address: 'rediss://default:hunter2@old'}", 1, "passwordSecret")]
    public async Task The_manifest_of_a_new_cluster_is_checked(string field, int exitCode, string words)
    {
        await using var api = await StartAsync();
        api.Creations[ClusterPath[..ClusterPath.LastIndexOf('/')]] = sent =>
        {
            sent["metadata"]!["namespace"] = "default";
            return sent.ToJsonString();
        };
        var file = Path.Combine(Path.GetDirectoryName(api.Kubeconfig)!, "new.yaml");
        await File.WriteAllTextAsync(file, $"""
            apiVersion: redis.slotwise.dev/v1beta1
            kind: RedisCluster
            metadata:
              name: ledger
            spec:
              shards: 3
              image: redis:7.0
              {field}
            """);

        var result = await PlanAsync(api, $"-f {file}");

        Assert.Equal((exitCode, ""), (result.ExitCode, result.Errors));
        Assert.Contains(words, result.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", result.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_count_that_is_no_number_is_named_with_its_remedy()
    {
        var result = await SlotwiseProcess.RunAsync("plan", "orders", "--shards", "six");

        Assert.Equal(1, result.ExitCode);
        Assert.Equal("slotwise: --shards six: must be a whole number. See slotwise plan --help\n", result.Errors);
    }

    [Fact]
    public async Task The_right_to_read_pods_is_named()
    {
        await using var api = await StartAsync();
        api.Refuse = path => path == ClusterPath ? null : (403, "Forbidden", "forbidden");

        AssertOneLine(await PlanAsync(api, "orders"), "you may not list pods in namespace default");
    }

    [Fact]
    public async Task An_operator_that_does_not_run_is_named()
    {
        await using var api = await StartAsync(seen: 1);

        AssertOneLine(await PlanAsync(api, "orders"), "no operator manages orders: its status says nothing of generation 2");
    }

    [Fact]
    public async Task An_api_server_that_hangs_is_not_waited_for()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        await using var api = await StartAsync();
        await File.WriteAllTextAsync(api.Kubeconfig, ApiServer.KubeconfigFor($"http://{listener.LocalEndpoint}"));
        var planning = PlanAsync(api, "orders");
        using var connection = await listener.AcceptSocketAsync();
        var watch = Stopwatch.StartNew();

        AssertOneLine(await planning, "does not answer");
        Assert.True(watch.Elapsed < Kubernetes.Client.KubernetesApi.RequestTimeout, $"{watch.Elapsed}");
    }

    [Theory]
    [InlineData(""","paused":true""", 0, "nothing")]
    [InlineData("", 2, "changes")]
    [InlineData(""","replicasPerShard":9""", 1, "refused")]
    public async Task The_exit_code_is_the_result(string spec, int exitCode, string word)
    {
        await using var api = await StartAsync(spec: spec);

        var result = await PlanAsync(api, "orders -o json");

        Assert.Equal((exitCode, "", word), (result.ExitCode, result.Errors, (string?)JsonNode.Parse(result.Output)!["result"]));
    }

    [Theory]
    [InlineData("id=5 addr=10.0.0.9:4000 age=0 user=slotwise-operator", true)]
    [InlineData("id=5 addr=127.0.0.1:4000 age=600 user=slotwise-operator resp=3", true)]
    [InlineData("id=5 addr=127.0.0.1:4000 age=0 user=slotwise-operator\nid=6 addr=[::1]:4001 age=1 user=slotwise-operator", false)]
    [InlineData("id=5 addr=10.0.0.9:4000 name=slotwise-operator age=600 user=default", false)]
    [InlineData("id=5 addr=10.0.0.1:4000 age=60 user=slotwise-operator\nid=6 addr=[fd00::1]:4001 age=60 user=slotwise-operator", false)]
    public void Probes_and_applications_are_not_taken_for_the_operator(string clients, bool isOperator) => Assert.Equal(isOperator, OperatorPresence.ListsOperator(clients, ["10.0.0.1", "fd00::1"]));

    static async Task<ApiServer> StartAsync(int seen = 2, string spec = "")
    {
        var api = await ApiServer.StartAsync();
        api.Objects[ClusterPath] = Cluster.Replace("SEEN", $"{seen}", StringComparison.Ordinal).Replace("SPEC", spec, StringComparison.Ordinal);
        return api;
    }

    static Task<SlotwiseResult> PlanAsync(ApiServer api, string arguments) =>
        SlotwiseProcess.RunAsync(["plan", .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--kubeconfig", api.Kubeconfig]);

    static void AssertOneLine(SlotwiseResult result, string words)
    {
        Assert.Equal((1, ""), (result.ExitCode, result.Output));
        Assert.Contains(words, Assert.Single(result.Errors.TrimEnd('\n').Split('\n')), StringComparison.Ordinal);
    }
}
