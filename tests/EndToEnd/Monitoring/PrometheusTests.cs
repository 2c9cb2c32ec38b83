using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Availability;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Install;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Monitoring;

/// <summary>A real Prometheus watches a cluster through its life. With <c>UPDATE_GOLDEN=1</c> this draws the manual's pictures again.</summary>
public sealed class PrometheusTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Alert = "SlotwiseSlotsNotServed";

    /// <summary>The operators are processes of this machine. These are the pods that they stand for.</summary>
    readonly List<JsonNode> _operators = [];

    TestNamespace _ns = null!;
    TestCluster _cluster = null!;
    Prometheus _prometheus = null!;

    [Fact]
    public async Task An_outage_raises_its_alert_and_the_dashboards_show_all_of_it()
    {
        _ns = await CreateNamespaceAsync("shop", hasOperator: false);
        _cluster = _ns.Cluster("orders");
        var token = await MakeTokenAsync();
        using var prometheus = _prometheus = await Prometheus.StartAsync(Path.Combine(Kubernetes.Directory, $"{_ns.Name}-prometheus"), FreePort.Find(), token);
        var (first, _) = await StartOperatorAsync();

        await _cluster.ApplyAsync(3, 1, "metrics: {enabled: true}", "resources: {limits: {memory: 128Mi}}");
        await _cluster.WaitUntilReadyAsync();
        await DiscoverAsync();
        await WaitForAsync("count(redis_up == 1) == 6 and count(count by (shard) (redis_up{rediscluster='orders'})) == 3");
        var since = DateTimeOffset.UtcNow.ToUnixTimeSeconds();
        var load = Kubernetes.StartSlotwise("load", _cluster.Name, "--namespace", _ns.Name, "--json", "--keys", "5000", "--rate", "300", "--connections", "8");
        await WaitForAsync("sum(redis_db_keys) > 5000");

        await ScaleOutAsync();
        await KillMasterAsync();
        var shard = await CutOffShardAsync();
        var pending = await WaitForAlertAsync("pending");

        first.Kill();
        await WaitForAsync("absent(slotwise_cluster_owned_slots)");
        var (_, port) = await StartOperatorAsync();

        var firing = await WaitForAlertAsync("firing");
        Assert.Equal((string?)pending!["activeAt"], (string?)firing!["activeAt"]);
        Assert.Matches($@"^{_ns.Name}/orders does not serve \d+ of its 16384 slots\.$", (string?)firing["annotations"]!["summary"]);
        await WaitForAsync("count_over_time(ALERTS{alertstate='firing'}[5m]) > 3");
        foreach (var pod in shard)
        {
            await Kubernetes.LocalkubeAsync("mend", pod, "--host", "-n", _ns.Name);
        }

        await WaitForAlertAsync(null);
        await WaitForAsync("min_over_time(slotwise_cluster_condition{condition='Ready'}[30s]) == 1 and on (pod) up == 1");
        Assert.Equal([Alert], (await prometheus.QueryAsync("ALERTS{alertstate='firing'}", since)).Select(series => series.Labels["alertname"]));
        await AssertShowsDataAsync("slotwise-fleet", since);

        // This operator has no image for an archiver, which shows as a growing lag.
        await _cluster.ChangeAsync(
            """ "backup": {"store": {"volume": {"claimName": "backups"}}, "continuous": {"enabled": true}}""");
        await AssertShowsDataAsync("slotwise-cluster", since);
        await AssertMetricsAreCleanAsync(port, token);

        load.Kill();
        await _cluster.DeleteAsync();
        await WaitForAsync("slotwise_leader == 1 unless on () {__name__=~'slotwise_cluster_.+'}");
    }

    static async Task AssertMetricsAreCleanAsync(int port, string token)
    {
        using var handler = new HttpClientHandler { ServerCertificateCustomValidationCallback = HttpClientHandler.DangerousAcceptAnyServerCertificateValidator };
        using var http = new HttpClient(handler);
        var address = new Uri($"https://127.0.0.1:{port}/metrics");
        using var refused = await http.GetAsync(address);
        Assert.Equal(HttpStatusCode.Unauthorized, refused.StatusCode);

        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        var metrics = await http.GetStringAsync(address);

        Assert.Contains("slotwise_cluster_owned_slots{", metrics, StringComparison.Ordinal);
        var check = await Command.RunAsync("promtool", ["check", "metrics"], metrics);
        Assert.True(check is { ExitCode: 0, Output: "", Errors: "" }, check.ToString());
    }

    /// <summary>The token that the ServiceMonitor would send.</summary>
    async Task<string> MakeTokenAsync()
    {
        await new Release(Kubernetes, _ns).RunAsync("upgrade", Release.Chart, "--reuse-values", "--set", "monitoring.scraperToken=true");
        string? token = null;
        await EventuallyAsync("the Secret has a token", async () =>
            (token = (string?)(await Kubernetes.ReadAsync($"/api/v1/namespaces/{_ns.Name}/secrets/slotwise-scraper"))["data"]?["token"]) is null ? "it has none" : null);
        return Encoding.UTF8.GetString(Convert.FromBase64String(token!));
    }

    async Task<(RunningProgram Program, int Port)> StartOperatorAsync()
    {
        var port = FreePort.Find();
        var pod = (await Kubernetes.ReadAsync($"/apis/apps/v1/namespaces/{_ns.Name}/deployments/slotwise"))["spec"]!["template"]!;
        pod["metadata"]!["name"] = $"slotwise-{_operators.Count + 1}";
        pod["metadata"]!["namespace"] = "slotwise-system";
        pod["status"] = new JsonObject { ["podIP"] = "127.0.0.1" };
        pod["spec"]!["containers"]![0]!["ports"]!.AsArray().Single(found => (string?)found!["name"] == "metrics")!["containerPort"] = port;
        _operators.Add(pod);
        var program = await _ns.StartOperatorAsync(new() { ["SLOTWISE_METRICS_PORT"] = $"{port}" });
        await DiscoverAsync();
        await WaitForAsync($"slotwise_leader{{pod='{pod["metadata"]!["name"]}'}} == 1");
        return (program, port);
    }

    async Task DiscoverAsync() => await _prometheus.DiscoverAsync(
        (await Kubernetes.ReadAsync($"/api/v1/namespaces/{_ns.Name}/pods"))["items"]!.AsArray().OfType<JsonNode>().Append(_operators[^1]));

    async Task ScaleOutAsync()
    {
        await _cluster.ChangeAsync("\"shards\": 4");
        await _cluster.WaitUntilShapedAsync(4, 1, Patience);
        await DiscoverAsync();
        await WaitForAsync("slotwise_cluster_moved_slots_total > 4000 and slotwise_cluster_moved_keys_total > 0 and on () count(redis_up == 1) == 8");
    }

    async Task KillMasterAsync()
    {
        using var failing = new FailingCluster(_cluster, 4);
        await Kubernetes.LocalkubeAsync("kill", (await failing.MastersAsync())[0].Pod, "-c", "redis", "-n", _ns.Name);
        await WaitForAsync("sum(slotwise_cluster_failovers_total) > 0 and on () min_over_time(slotwise_cluster_condition{condition='Ready'}[30s]) == 1");
        await WaitForAlertAsync(null);
    }

    /// <summary>No failover can end this fault, and it costs no key.</summary>
    /// <returns>The shard's pods.</returns>
    async Task<string[]> CutOffShardAsync()
    {
        // The replica first, so that it is not elected in between.
        using var failing = new FailingCluster(_cluster, 4);
        string[] pods = (await failing.MastersAsync()).Any(master => master.Pod == "orders-2-0") ? ["orders-2-1", "orders-2-0"] : ["orders-2-0", "orders-2-1"];
        foreach (var pod in pods)
        {
            await Kubernetes.LocalkubeAsync("cut", pod, "--host", "-n", _ns.Name);
        }

        return pods;
    }

    async Task AssertShowsDataAsync(string uid, long since)
    {
        // On a busy machine a scrape may fail, and leave an instant query without an answer.
        Dashboard dashboard = null!;
        await EventuallyAsync($"every query of {uid} returns data", async () =>
            (dashboard = await Dashboard.OpenAsync(uid, _prometheus, since)).Empty.Any() ? $"nothing for\n{string.Join('\n', dashboard.Empty)}" : null);
        var picture = DashboardPicture.Draw(dashboard);
        if (Environment.GetEnvironmentVariable("UPDATE_GOLDEN") == "1")
        {
            await File.WriteAllTextAsync(Path.Combine(Repository.Root, $"docs/{uid}.svg"), picture);
        }
    }

    Task WaitForAsync(string query) => EventuallyAsync($"Prometheus finds {query}", async () =>
        (await _prometheus.QueryAsync(query)).Count > 0 ? null : $"nothing; {await _prometheus.DescribeTargetsAsync()}");

    /// <param name="state">Null for no alert.</param>
    async Task<JsonNode?> WaitForAlertAsync(string? state)
    {
        JsonNode? alert = null;
        await EventuallyAsync($"{Alert} is {state ?? "gone"}", async () =>
            (string?)(alert = await _prometheus.FindAlertAsync(Alert))?["state"] == state ? null : alert?.ToJsonString() ?? "no alert");
        return alert;
    }
}
