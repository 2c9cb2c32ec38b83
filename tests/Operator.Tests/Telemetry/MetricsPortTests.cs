using System.Net;
using System.Text.Json.Nodes;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.Telemetry;

[Trait("Needs", "Linux")]
public sealed class MetricsPortTests
{
    const string TokenReviews = "/apis/authentication.k8s.io/v1/tokenreviews";

    readonly int _port = FreePort.Find();

    [Fact]
    public async Task Only_a_token_that_may_get_metrics_reads_them()
    {
        await using var api = await StartReviewerAsync();
        using var process = await StartAsync(api);

        Assert.Equal(HttpStatusCode.Unauthorized, (await Scrape.OfAsync("https", _port)).Code);
        Assert.Equal(HttpStatusCode.Unauthorized, (await Scrape.OfAsync("https", _port, "forged")).Code);
        Assert.Null((await Scrape.OfAsync("http", _port, "token-of-prometheus")).Code);
        var other = await Scrape.OfAsync("https", _port, "token-of-shop");
        Assert.Equal(HttpStatusCode.Forbidden, other.Code);
        Assert.StartsWith("shop may not get /metrics: bind", other.Text, StringComparison.Ordinal);
        Assert.Contains("slotwise_build_info", (await Scrape.OfAsync("https", _port, "token-of-prometheus")).Text, StringComparison.Ordinal);

        var result = await process.TerminateAsync();
        Assert.Equal(0, result.ExitCode);
        Assert.DoesNotContain("token-of", result.Output + result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_reviews_a_known_scraper_goes_on_and_nobody_else_gets_in()
    {
        await using var api = await StartReviewerAsync();
        using var process = await StartAsync(api);
        Assert.Equal(HttpStatusCode.OK, (await Scrape.OfAsync("https", _port, "token-of-prometheus")).Code);

        api.Refuse = path => path == TokenReviews ? (403, "Forbidden", "no") : null;

        Assert.Equal(HttpStatusCode.OK, (await Scrape.OfAsync("https", _port, "token-of-prometheus")).Code);
        var other = await Scrape.OfAsync("https", _port, "token-of-shop");
        Assert.Equal(HttpStatusCode.ServiceUnavailable, other.Code);
        Assert.Contains("may not create tokenreviews", other.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_leader_says_so_and_counts_its_requests()
    {
        await using var api = await ApiServer.StartAsync();
        var standbyPort = FreePort.Find();
        using var leader = StartOpen(api, _port);
        await Eventually.HoldsAsync(async () => (await Scrape.OfAsync("http", _port)).Values.GetValueOrDefault("slotwise_leader") == 1, "it leads");
        using var standby = StartOpen(api, standbyPort);
        await Eventually.HoldsAsync(
            async () => (await Scrape.OfAsync("http", standbyPort)).Values.ContainsKey("""slotwise_api_requests_total{result="200",verb="get"}"""), "the standby asks");
        await Eventually.HoldsAsync(
            async () => (await Scrape.OfAsync("http", _port)).Values is var values
                && ((string[])["list", "watch", "create", "update"]).All(verb => values.ContainsKey($$"""slotwise_api_requests_total{result="200",verb="{{verb}}"}""")),
            "every verb is counted");

        Assert.Equal(0, (await Scrape.OfAsync("http", standbyPort)).Values["slotwise_leader"]);
        Assert.InRange((await Scrape.OfAsync("http", _port)).Values["""slotwise_api_requests_total{result="404",verb="get"}"""], 1, 2); // the lease
    }

    [Theory]
    [InlineData("SLOTWISE_METRICS_PORT", "70000", "must be 0 to 65535")]
    [InlineData("SLOTWISE_METRICS_AUTHENTICATION", "no", "must be true or false")]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT", "collector:4317", "must be a URL")]
    public async Task A_wrong_variable_is_named_with_its_remedy(string variable, string value, string remedy)
    {
        await using var api = await ApiServer.StartAsync();

        var result = await SlotwiseProcess.RunAsync(new Dictionary<string, string> { [variable] = value }, "run", "--kubeconfig", api.Kubeconfig, "--health-port", "0");

        Assert.Equal(1, result.ExitCode);
        Assert.StartsWith($"slotwise: {variable}={value}: {remedy}", result.Errors, StringComparison.Ordinal);
    }

    /// <summary>It knows every <c>token-of-USER</c>, and lets only the group of prometheus get /metrics.</summary>
    static async Task<ApiServer> StartReviewerAsync()
    {
        var api = await ApiServer.StartAsync();
        api.Creations[TokenReviews] = review => ((string)review["spec"]!["token"]!).Split("token-of-") is [_, var user]
            ? $$"""{"status": {"authenticated": true, "user": {"username": "{{user}}", "groups": ["team-{{user}}"]} } }"""
            : """{"status": {"user": {}, "error": "invalid"} }""";
        api.Creations["/apis/authorization.k8s.io/v1/subjectaccessreviews"] = review =>
        {
            var allowed = JsonNode.Parse("""{"user": "prometheus", "groups": ["team-prometheus"], "nonResourceAttributes": {"verb": "get", "path": "/metrics"} }""");
            return new JsonObject { ["status"] = new JsonObject { ["allowed"] = JsonNode.DeepEquals(review["spec"], allowed) } }.ToJsonString();
        };
        return api;
    }

    /// <summary>As the chart starts it.</summary>
    static SlotwiseProcess StartOpen(ApiServer api, int port) => SlotwiseProcess.Start(
        new Dictionary<string, string> { ["SLOTWISE_METRICS_PORT"] = $"{port}", ["SLOTWISE_METRICS_AUTHENTICATION"] = "false" },
        "run",
        "--leader-elect",
        "--kubeconfig",
        api.Kubeconfig,
        "--health-port",
        "0");

    async Task<SlotwiseProcess> StartAsync(ApiServer api)
    {
        var process = SlotwiseProcess.Start("run", "--kubeconfig", api.Kubeconfig, "--health-port", "0", "--metrics-port", $"{_port}", "--log-level", "trace");
        await Eventually.HoldsAsync(async () => (await Scrape.OfAsync("https", _port)).Code is not null, "the port answers");
        return process;
    }
}
