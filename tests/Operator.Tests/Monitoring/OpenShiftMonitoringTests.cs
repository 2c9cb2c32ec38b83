using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;
using Slotwise.Operator.Tests.Install;

namespace Slotwise.Operator.Tests.Monitoring;

/// <summary>The chart under a Prometheus that confines every monitor and rule to its own namespace.</summary>
[Trait("Needs", "Linux")]
public sealed class OpenShiftMonitoringTests
{
    const string Home = "system";

    static readonly Task<RenderedChart> Default = RenderAsync("{}");

    /// <summary>All cases of rules.test.yaml, with the labels that their series and alerts have on OpenShift.</summary>
    [Theory(Explicit = true)]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Alerts_name_the_namespace_of_their_cluster_and_keep_namesakes_apart(bool isEnforced)
    {
        var rules = (await Default).Single("PrometheusRule", "slotwise")["spec"]!.DeepClone();
        var cases = KubernetesYaml.Read(Repository.Read("tests/Operator.Tests/Monitoring/rules.test.yaml"))!;
        foreach (var input in Items(cases, "tests", "input_series"))
        {
            input["series"] = AsScraped((string)input["series"]!);
        }

        var expected = Items(cases, "tests", "alert_rule_test", "exp_alerts").Select(alert => alert["exp_labels"]!);
        foreach (var labels in expected)
        {
            if (labels["rediscluster"] is not null)
            {
                labels["exported_namespace"] = (string?)labels["namespace"];
            }

            if (isEnforced)
            {
                labels["namespace"] = Home;
            }
        }

        if (isEnforced)
        {
            Enforce(rules);

            // The limits in docs/metrics.md: the rules see neither a cache's exporters nor a second release.
            cases["tests"]!.AsArray().RemoveAll(test => Items(test!, "input_series")
                .Any(input => !$"{input["series"]}".Contains($"{{namespace=\"{Home}\"", StringComparison.Ordinal)));
        }

        await AssertPassAsync(rules, cases);
    }

    [Theory]
    [InlineData("{}", "system:")]
    [InlineData("namespaces: [shop, '1']", "shop:shop 1:1")]
    [InlineData("monitoring: {exporterNamespaces: [shop, system]}", "shop:shop system:system")]
    [InlineData("{namespaces: [shop, bank], monitoring: {exporterNamespaces: [bank]}}", "bank:bank")]
    [InlineData("monitoring: {exporterNamespaces: [shop, bank], openShift: false}", "system:shop,bank")]
    [InlineData("{namespaces: [shop], monitoring: null}", "shop:shop")]
    public async Task Each_namespace_has_a_PodMonitor_for_itself_alone(string values, string expected) => Assert.Equal(
        expected.Split(' '),
        from monitor in (await RenderAsync(values)).All("PodMonitor")
        let scraped = Items(monitor["spec"]!["namespaceSelector"]!, "matchNames")
        select $"{(string?)monitor["metadata"]!["namespace"]}:{string.Join(',', scraped)}");

    [Fact]
    public async Task The_series_of_exporters_get_the_label_too()
    {
        var chart = await RenderedChart.WithAsync("monitoring: {openShift: true, podMonitor: true}");

        Assert.Contains(
            "__meta_kubernetes_namespace exported_namespace",
            Items(chart.Single("PodMonitor", "slotwise-servers")["spec"]!, "podMetricsEndpoints", "relabelings")
                .Select(rule => $"{rule["sourceLabels"]![0]} {rule["targetLabel"]}"));
    }

    [Theory]
    [InlineData("", "shop", "orders", "shop")]
    [InlineData("shop", Home, "orders", "")]
    [InlineData("", Home, "", "")]
    public async Task The_ServiceMonitor_copies_only_a_namespace_that_was_honored(
        string exported, string ns, string cluster, string copied)
    {
        var monitor = (await Default).Single("ServiceMonitor", "slotwise")["spec"]!;
        var rule = Assert.Single(Items(monitor, "endpoints", "metricRelabelings"));

        Assert.Equal("exported_namespace;namespace;rediscluster", string.Join(';', Items(rule, "sourceLabels")));
        Assert.Equal(copied, Regex.Match($"{exported};{ns};{cluster}", $"^{rule["regex"]}$").Groups[1].Value);
    }

    [Theory]
    [InlineData("fleet")]
    [InlineData("cluster")]
    public async Task A_dashboard_goes_by_the_label_and_keeps_its_variable(string name)
    {
        var map = (await Default).Single("ConfigMap", $"slotwise-dashboard-{name}");
        var dashboard = (string)map["data"]![$"slotwise-{name}.json"]!;

        const string BeforeVariable = """(\$\{?|var-|"name": ")""";
        Assert.DoesNotMatch($@"(?<!{BeforeVariable})\bnamespace\b", dashboard);
        Assert.DoesNotMatch($"{BeforeVariable}exported_namespace", dashboard);
    }

    /// <summary>An exporter's monitor is in the cluster's namespace, and the operator's is at home.</summary>
    static string AsScraped(string series) => Regex.Replace(
        series,
        """namespace="(\w+)"(?=, rediscluster)""",
        $"namespace=\"{(series.StartsWith("redis_", StringComparison.Ordinal) ? "$1" : Home)}\", exported_$0");

    /// <summary>As prometheus-operator's <c>enforcedNamespaceLabel</c> does: on every selector and result.</summary>
    static void Enforce(JsonNode rules)
    {
        foreach (var rule in Items(rules, "groups", "rules"))
        {
            (rule["labels"] ??= new JsonObject())["namespace"] = Home;
            rule["expr"] = Regex.Replace(
                (string)rule["expr"]!, @"((?:slotwise|redis)_[\w:]+)(?:\{(.*?)\})?", $"$1{{namespace=\"{Home}\",$2}}");
        }
    }

    static async Task AssertPassAsync(JsonNode rules, JsonNode cases)
    {
        var folder = Directory.CreateTempSubdirectory("slotwise-rules-");
        try
        {
            cases["rule_files"] = new JsonArray("rules.json");
            await File.WriteAllTextAsync($"{folder}/rules.json", rules.ToJsonString());
            await File.WriteAllTextAsync($"{folder}/cases.json", cases.ToJsonString());
            var result = await Command.RunAsync("promtool", ["test", "rules", $"{folder}/cases.json"]);
            Assert.True(result.ExitCode == 0, result.ToString());
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    static Task<RenderedChart> RenderAsync(string values) => RenderedChart.WithAsync(
        values,
        null,
        "security.openshift.io/v1",
        "monitoring.coreos.com/v1/ServiceMonitor",
        "monitoring.coreos.com/v1/PodMonitor",
        "monitoring.coreos.com/v1/PrometheusRule");

    /// <summary>The items of the innermost of nested lists.</summary>
    static IEnumerable<JsonNode> Items(JsonNode node, params string[] lists) => lists is [var list, .. var inner]
        ? (node[list]?.AsArray() ?? []).SelectMany(item => Items(item!, inner))
        : [node];
}
