using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Entities;

namespace Slotwise.Tools.Tests.Status;

[Trait("Needs", "Linux")]
public sealed class StatusCommandTests
{
    const string Path = "/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters/sample";

    static readonly string ReadyCluster = JsonSerializer.Serialize(Pictures.Ready.Resource, RedisCluster.JsonTypeInfo);

    [Fact]
    public async Task It_shows_the_report_of_a_cluster()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Path] = ReadyCluster;

        var result = await SlotwiseProcess.RunAsync("status", "sample", "--kubeconfig", api.Kubeconfig);

        Assert.Equal("", result.Errors);
        Assert.Equal(0, result.ExitCode);
        Assert.StartsWith("default/sample: 3 shards with 1 replica each, redis:7.0\n", result.Output);
        Assert.Contains("\n1      sample-1-0  sample-1-1  5461-10922 ", result.Output);
    }

    [Fact]
    public async Task It_prints_a_cluster_and_the_list_as_JSON()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Path] = ReadyCluster;
        api.Objects["/apis/redis.slotwise.dev/v1beta1/redisclusters"] = List(Pictures.Ready.Resource);

        var one = await RunAsync("sample");
        var all = await RunAsync("-A");
        var none = await RunAsync("-n", "empty");

        Assert.Equal((true, false), ((bool)one["ready"]!, (bool)one["reachable"]!));
        Assert.Equal("Ready True", $"{one["conditions"]![0]!["type"]} {one["conditions"]![0]!["status"]}");
        Assert.Equal(
            """{"index":1,"master":"sample-1-0","replicas":[{"pod":"sample-1-1","state":null}],"ranges":"5461-10922","""
            + """
              "keys":null,"bytes":null}
              """,
            one["shards"]![1]!.ToJsonString());
        Assert.Equal("sample ready", $"{all["clusters"]![0]!["name"]} {all["clusters"]![0]!["state"]}");
        Assert.Empty(none["clusters"]!.AsArray());

        async Task<JsonNode> RunAsync(params string[] options)
        {
            string[] line = ["status", "-o", "json", "--kubeconfig", api.Kubeconfig, .. options];
            return JsonNode.Parse((await SlotwiseProcess.RunAsync(line)).Output)!;
        }
    }

    [Fact]
    public async Task Options_of_kubectl_may_stand_before_the_command()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Path.Replace("default", "status", StringComparison.Ordinal)] = ReadyCluster;

        var result = await SlotwiseProcess.RunAsync("-n", "status", $"--kubeconfig={api.Kubeconfig}", "--context", "test", "status", "sample");

        Assert.Equal(("", 0), (result.Errors, result.ExitCode));
        Assert.Contains("sample: 3 shards", result.Output);
    }

    [Fact]
    public async Task Without_a_name_it_lists_the_clusters_and_what_each_waits_for()
    {
        await using var api = await ApiServer.StartAsync();
        var forming = Pictures.Forming.Resource with { Metadata = Pictures.Forming.Resource.Metadata with { Name = "carts", NamespaceProperty = "shop" } };
        var ready = Pictures.Ready.Resource with { Status = Pictures.Ready.Resource.Status! with { Ready = "6/6", Slots = "16384/16384" } };
        api.Objects["/apis/redis.slotwise.dev/v1beta1/redisclusters"] = List(ready, forming);
        api.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters"] = List(ready);

        var here = await SlotwiseProcess.RunAsync("status", "--kubeconfig", api.Kubeconfig);
        var all = await SlotwiseProcess.RunAsync("status", "-A", "--kubeconfig", api.Kubeconfig);
        var none = await SlotwiseProcess.RunAsync("status", "-n", "empty", "--kubeconfig", api.Kubeconfig);

        Assert.Equal(new SlotwiseResult(0, "NAME    SHARDS  READY  SLOTS        STATE\nsample  3       6/6    16384/16384  ready\n", ""), here);
        Assert.Equal(
            """
            NAMESPACE  NAME    SHARDS  READY  SLOTS        STATE
            default    sample  3       6/6    16384/16384  ready
            shop       carts   3       -      -            waiting for 5 nodes to meet

            """,
            all.Output);
        Assert.Equal(new SlotwiseResult(0, "There is no RedisCluster in namespace empty; -A lists those of all namespaces.\n", ""), none);
    }

    [Theory]
    [InlineData("--watch", "give its NAME")]
    [InlineData("--until-ready", "give its NAME")]
    [InlineData("sample -A", "leave out NAME")]
    [InlineData("-A", "apply config/crd first")]
    public async Task A_list_that_cannot_be_had_is_one_line_with_the_remedy(string arguments, string remedy)
    {
        await using var api = await ApiServer.StartAsync();
        api.KnowsRedisCluster = false;

        var result = await SlotwiseProcess.RunAsync(["status", .. arguments.Split(' '), "--kubeconfig", api.Kubeconfig]);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(remedy, Assert.Single(result.Errors.Split('\n', StringSplitOptions.RemoveEmptyEntries)));
    }

    [Fact]
    public async Task Until_ready_ends_well_when_the_cluster_is_ready()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Path] = ReadyCluster;

        var result = await SlotwiseProcess.RunAsync("status", "sample", "--until-ready", "--kubeconfig", api.Kubeconfig);

        Assert.Equal(0, result.ExitCode);
        Assert.Matches(@"\nReady after \d+\.\d s\.\n$", result.Output);
    }

    [Fact]
    public async Task Until_ready_fails_in_the_end_and_says_what_is_missing()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Path] = JsonSerializer.Serialize(Pictures.Forming.Resource, RedisCluster.JsonTypeInfo);

        var result = await SlotwiseProcess.RunAsync("status", "sample", "--until-ready", "--timeout", "1", "--kubeconfig", api.Kubeconfig);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("waiting for 5 nodes to meet", result.Errors);
    }

    [Fact]
    public async Task Watch_writes_a_line_for_every_change_and_ends_when_asked_to()
    {
        await using var api = await ApiServer.StartAsync();
        api.Objects[Path] = JsonSerializer.Serialize(Pictures.Forming.Resource, RedisCluster.JsonTypeInfo);
        var asked = 0;
        api.OnRequest = path => asked += path == Path ? 1 : 0;
        using var process = SlotwiseProcess.Start("status", "sample", "--watch", "--kubeconfig", api.Kubeconfig);
        await Eventually.HoldsAsync(() => asked >= 3, "the cluster is read again and again");
        api.Objects[Path] = ReadyCluster;
        var seen = asked;
        await Eventually.HoldsAsync(() => asked >= seen + 2, "the changed cluster is read");

        var result = await process.TerminateAsync();

        Assert.Equal(0, result.ExitCode);
        var lines = result.Output.Split('\n').TakeWhile(line => line.Length > 0).ToList();
        Assert.Equal(2, lines.Count);
        Assert.EndsWith("waiting for 5 nodes to meet", lines[0]);
        Assert.EndsWith(": ready", lines[1]);
    }

    static string List(params RedisCluster[] clusters)
    {
        var items = clusters.Select(cluster => JsonSerializer.Serialize(cluster, RedisCluster.JsonTypeInfo));
        return $$"""{"metadata": {"resourceVersion": "1"}, "items": [{{string.Join(',', items)}}]}""";
    }
}
