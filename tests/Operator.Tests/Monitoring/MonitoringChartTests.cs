using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;
using Slotwise.Operator.Tests.Install;

namespace Slotwise.Operator.Tests.Monitoring;

/// <summary>What the chart makes of <c>monitoring</c>.</summary>
[Trait("Needs", "Linux")]
public sealed class MonitoringChartTests
{
    const string Everything = "ConfigMap PodMonitor PrometheusRule Secret ServiceMonitor";

    static readonly string[] Definitions = ["ServiceMonitor", "PodMonitor", "PrometheusRule"];

    static readonly Task<RenderedChart> Default = RenderAsync("{}", Definitions);

    [Theory]
    [InlineData("{}", "", "")]
    [InlineData("{}", "PodMonitor", "PodMonitor")]
    [InlineData("{}", "ServiceMonitor PodMonitor PrometheusRule", Everything)]
    [InlineData("monitoring: {serviceMonitor: true, podMonitor: true, prometheusRule: true, dashboards: true}", "", Everything)]
    [InlineData("monitoring: {serviceMonitor: false, podMonitor: false, prometheusRule: false, dashboards: false}", "ServiceMonitor PodMonitor PrometheusRule", "")]
    [InlineData("monitoring: {scraperToken: true}", "", "Secret")]
    [InlineData("metrics: {enabled: false}", "ServiceMonitor PodMonitor PrometheusRule", "ConfigMap PodMonitor")]
    public async Task A_part_is_installed_where_its_definition_exists_unless_a_value_decides(string values, string definitions, string expected)
    {
        var chart = await RenderAsync(values, definitions.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        Assert.Equal(expected, string.Join(' ', Everything.Split(' ').Where(kind => chart.All(kind).Any())));
    }

    /// <summary>As after <c>helm upgrade --reuse-values</c> from a chart that had none.</summary>
    [Fact]
    public async Task Absent_values_mean_the_defaults() => Assert.Equal(
        (await Default).Objects.Select(obj => obj.ToJsonString()),
        (await RenderAsync("{monitoring: null, metrics: null}", Definitions)).Objects.Select(obj => obj.ToJsonString()));

    [Fact]
    public async Task The_ServiceMonitor_finds_the_port_and_sends_a_token_that_may_read_it()
    {
        var chart = await Default;
        var monitor = chart.Single("ServiceMonitor", "slotwise")["spec"]!;
        var endpoint = Assert.Single(monitor["endpoints"]!.AsArray())!;

        var service = Assert.Single(chart.All("Service"), found => monitor["selector"]!["matchLabels"]!.AsObject()
            .All(label => JsonNode.DeepEquals(label.Value, found["metadata"]!["labels"]![label.Key])));
        Assert.Contains((string?)endpoint["port"], service["spec"]!["ports"]!.AsArray().Select(port => (string?)port!["name"]));
        var secret = chart.Single("Secret", (string)endpoint["authorization"]!["credentials"]!["name"]!);
        var account = (string)secret["metadata"]!["annotations"]!["kubernetes.io/service-account.name"]!;
        chart.Single("ServiceAccount", account);
        var binding = Assert.Single(chart.All("ClusterRoleBinding"), found => (string)found["subjects"]![0]!["name"]! == account);
        Same("[{nonResourceURLs: [/metrics], verbs: [get]}]", chart.Single("ClusterRole", (string)binding["roleRef"]!["name"]!)["rules"]);
    }

    [Fact]
    public async Task An_open_port_is_scraped_without_TLS_or_token()
    {
        var chart = await RenderAsync("{metrics: {authentication: false}, monitoring: {interval: 15s}}", Definitions);

        Same("[{port: metrics, interval: 15s, honorLabels: true}]", chart.Single("ServiceMonitor", "slotwise")["spec"]!["endpoints"]);
        Assert.Empty(chart.All("Secret"));
    }

    [Theory]
    [InlineData("{}", "{any: true}")]
    [InlineData("namespaces: [shop, '1']", "{matchNames: [shop, '1']}")]
    public async Task The_PodMonitor_finds_the_servers_that_the_operator_looks_after(string values, string namespaces)
    {
        var monitor = (await RenderAsync(values, Definitions)).Single("PodMonitor", "slotwise-servers")["spec"]!;

        Same(namespaces, monitor["namespaceSelector"]);
        Same(
            $"{{{RedisClusterLabels.Name}: {RedisClusterLabels.NameValue}, {RedisClusterLabels.ManagedBy}: {RedisClusterLabels.ManagedByValue}}}",
            monitor["selector"]!["matchLabels"]);
    }

    /// <summary>That configuration is the one which the end-to-end test gives to a real Prometheus.</summary>
    [Fact]
    public async Task The_monitors_scrape_as_the_plain_configuration_does()
    {
        var jobs = KubernetesYaml.Read(Repository.Read("config/prometheus/prometheus.yaml"))!["scrape_configs"]!;
        var endpoint = (await Default).Single("ServiceMonitor", "slotwise")["spec"]!["endpoints"]![0]!;
        var servers = (await Default).Single("PodMonitor", "slotwise-servers")["spec"]!["podMetricsEndpoints"]![0]!;

        Assert.Equal(
            $"{jobs[0]!["scheme"]} {jobs[0]!["honor_labels"]} {jobs[0]!["tls_config"]!["insecure_skip_verify"]}",
            $"{endpoint["scheme"]} {endpoint["honorLabels"]} {endpoint["tlsConfig"]!["insecureSkipVerify"]}");
        Assert.Equal((string?)jobs[1]!["relabel_configs"]![0]!["regex"], $"exporter;{servers["port"]}");

        // prometheus-operator adds namespace and pod by itself.
        Assert.Equal(
            jobs[1]!["relabel_configs"]!.AsArray().Skip(3).Select(rule => $"{rule!["source_labels"]![0]} {rule["target_label"]}"),
            servers["relabelings"]!.AsArray().Select(rule => $"{rule!["sourceLabels"]![0]} {rule["targetLabel"]}"));
    }

    [Fact]
    public async Task The_PrometheusRule_is_the_rule_file() =>
        Same(Repository.Read("charts/slotwise/monitoring/rules.yaml"), (await Default).Single("PrometheusRule", "slotwise")["spec"]);

    [Fact]
    public async Task Alerts_can_be_left_out_and_link_to_another_place()
    {
        const string Values = "monitoring: {disabledAlerts: [SlotwiseNoProgress, SlotwiseOperatorDown, SlotwiseOperatorFailing], runbookUrl: 'https://example.org/ops'}";

        var groups = (await RenderAsync(Values, Definitions)).Single("PrometheusRule", "slotwise")["spec"]!["groups"]!.AsArray();

        var rules = Assert.Single(groups)!["rules"]!.AsArray();
        Assert.Equal((await Default).Single("PrometheusRule", "slotwise")["spec"]!["groups"]![0]!["rules"]!.AsArray().Count - 1, rules.Count);
        var links = rules.Select(rule => (string?)rule!["annotations"]?["runbook_url"]).ToList();
        Assert.Contains("https://example.org/ops#slotwiseslotsnotserved", links);
        Assert.DoesNotContain("https://example.org/ops#slotwisenoprogress", links);
    }

    [Theory]
    [InlineData("fleet")]
    [InlineData("cluster")]
    public async Task A_dashboard_is_a_ConfigMap_for_the_sidecar(string name)
    {
        var map = (await Default).Single("ConfigMap", $"slotwise-dashboard-{name}");

        Assert.Equal("1", (string?)map["metadata"]!["labels"]!["grafana_dashboard"]);
        Assert.Equal(Repository.Read($"charts/slotwise/monitoring/slotwise-{name}.json"), (string?)map["data"]![$"slotwise-{name}.json"]);
    }

    [Fact]
    public async Task Labels_reach_what_selects_by_them()
    {
        var chart = await RenderAsync(
            "monitoring: {labels: {release: stack}, dashboardLabels: {board: 'yes'}, dashboardAnnotations: {folder: Redis}, dashboardNamespace: grafana}", Definitions);

        Assert.Equal(
            Definitions.ToHashSet(),
            chart.Objects.Where(obj => (string?)obj["metadata"]!["labels"]!["release"] == "stack").Select(obj => (string)obj["kind"]!).ToHashSet());
        var map = chart.Single("ConfigMap", "slotwise-dashboard-fleet")["metadata"]!;
        Assert.Equal("grafana yes Redis ", $"{map["namespace"]} {map["labels"]!["board"]} {map["annotations"]!["folder"]} {map["labels"]!["grafana_dashboard"]}");
    }

    [Theory]
    [InlineData("monitoring: {podMonitor: 'on'}", "podMonitor")]
    [InlineData("monitoring: {openShift: 'on'}", "openShift")]
    [InlineData("monitoring: {exporterNamespaces: [Shop]}", "exporterNamespaces")]
    [InlineData("monitoring: {interval: 5m}", "interval")]
    [InlineData("monitoring: {runbookUrl: wiki}", "runbookUrl")]
    [InlineData("monitoring: {prometheusRule: true, disabledAlerts: [Down]}", "monitoring.disabledAlerts names Down, which is no alert: choose from SlotwiseSlotsNotServed, ")]
    [InlineData("{monitoring: {serviceMonitor: true}, metrics: {enabled: false}}", "monitoring.serviceMonitor is true, but metrics.enabled is false")]
    public async Task A_wrong_value_is_refused_by_its_name(string values, string message) =>
        Assert.Contains(message, (await RenderedChart.TryAsync(values)).Errors, StringComparison.Ordinal);

    static Task<RenderedChart> RenderAsync(string values, string[] definitions) =>
        RenderedChart.WithAsync(values, null, [.. definitions.Select(kind => $"monitoring.coreos.com/v1/{kind}")]);

    static void Same(string expected, JsonNode? actual) =>
        Assert.True(JsonNode.DeepEquals(KubernetesYaml.Read(expected), actual), $"expected {expected}\nactual   {actual?.ToJsonString()}");
}
