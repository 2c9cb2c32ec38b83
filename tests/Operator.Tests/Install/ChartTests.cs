using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Operator.Tests.Install;

/// <summary>The chart installs what config/ does, and every value does what its description says.</summary>
[Trait("Needs", "Linux")]
public sealed class ChartTests
{
    const string Digest = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    static readonly JsonNode Schema = JsonNode.Parse(Repository.Read("charts/slotwise/values.schema.json"))!;

    /// <summary>Values that group others. Every other one is handed to Kubernetes as a whole.</summary>
    static readonly string[] Groups = ["image", "podDisruptionBudget", "crds", "metrics", "monitoring"];

    /// <summary>Such as <c>replicas</c> and <c>image.tag</c>.</summary>
    static IEnumerable<string> Values => Manifests.ChartValues.AsObject()
        .SelectMany(value => Groups.Contains(value.Key) ? value.Value!.AsObject().Select(inner => $"{value.Key}.{inner.Key}") : [value.Key]);

    [Fact]
    public void It_brings_the_same_definition_of_RedisCluster() =>
        Assert.True(
            Repository.Read($"config/crd/{Manifests.Crd}") == Repository.Read($"charts/slotwise/crds/{Manifests.Crd}"),
            "charts/slotwise/crds differs from config/crd: run make manifests");

    [Fact]
    public void The_definition_has_the_version_of_the_program() => Same(
        ((string)Manifests.Chart["appVersion"]!).Split('-')[0],
        KubernetesYaml.Read(Repository.Read($"config/crd/{Manifests.Crd}"))!["metadata"]!["annotations"]!["slotwise.dev/version"]);

    [Fact]
    public async Task It_grants_the_same_rights()
    {
        var chart = await RenderedChart.Default;

        Same(Manifests.Role["rules"], chart.Single("ClusterRole", "system-slotwise")["rules"]);
        Same(Manifests.LeaderElectionRole["rules"], chart.Single("Role", "slotwise-leader-election")["rules"]);
    }

    [Fact]
    public async Task Its_pods_are_the_same()
    {
        var chart = await RenderedChart.Default;

        Same(Manifests.Deployment["spec"]!["template"]!["spec"], chart.Pod["spec"]);
        Same(Manifests.Deployment["spec"]!["replicas"], chart.Deployment["spec"]!["replicas"]);
    }

    [Fact]
    public async Task Its_budget_is_the_same()
    {
        var budget = (await RenderedChart.Default).Single("PodDisruptionBudget", "slotwise")["spec"]!.DeepClone();
        budget["selector"]!["matchLabels"]!.AsObject().Remove("app.kubernetes.io/instance");

        Same(KubernetesYaml.Read(Repository.Read("config/manager/budget.yaml"))!["spec"], budget);
    }

    [Fact]
    public async Task Helm_lint_finds_nothing()
    {
        var result = await RenderedChart.HelmAsync("", "lint", "--strict", RenderedChart.Folder);

        Assert.True(result.ExitCode == 0, result.ToString());
    }

    /// <summary>Argo CD and kustomize render the chart in this way.</summary>
    [Fact]
    public async Task Without_a_cluster_it_has_no_hook() =>
        Assert.DoesNotContain((await RenderedChart.Default).Objects, obj => obj["metadata"]!["annotations"]?["helm.sh/hook"] is not null);

    [Fact]
    public void Every_value_is_described_alike_in_the_file_and_in_the_schema() => Assert.All(Values, value =>
    {
        var path = value.Split('.');
        var description = (string?)path.Aggregate((JsonNode?)Schema, (schema, name) => schema?["properties"]?[name])?["description"];
        var indent = path.Length == 1 ? "" : "  ";

        Assert.False(description is null, $"values.schema.json does not describe {value}");
        Assert.Contains($"\n{indent}# {description}\n{indent}{path[^1]}:", Repository.Read("charts/slotwise/values.yaml"), StringComparison.Ordinal);
    });

    [Fact]
    public void Every_value_is_used_and_every_used_value_exists()
    {
        var templates = string.Concat(Directory.GetFiles(Path.Combine(RenderedChart.Folder, "templates")).Select(File.ReadAllText));
        var used = Regex.Matches(templates, @"\.Values\.((?:image\.)?\w+)").Select(match => match.Groups[1].Value).Distinct();
        var known = Values.Select(value => value.StartsWith("image.", StringComparison.Ordinal) ? value : value.Split('.')[0]).Distinct();

        Assert.Equal(known.Order(StringComparer.Ordinal), used.Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("image: {repository: example.org/s, tag: '1.0'}", "spec/containers/0/image", "example.org/s:1.0")]
    [InlineData($"image: {{tag: '1.0', digest: '{Digest}'}}", "spec/containers/0/image", $"slotwise/slotwise:1.0@{Digest}")]
    [InlineData("image: {pullPolicy: Always}", "spec/containers/0/imagePullPolicy", "Always")]
    [InlineData("imagePullSecrets: [{name: registry}]", "spec/imagePullSecrets", "[{name: registry}]")]
    [InlineData("env: [{name: A, value: b}]", "spec/containers/0/env/0", "{name: A, value: b}")]
    [InlineData("metrics: {authentication: false}", "spec/containers/0/env", "[{name: SLOTWISE_METRICS_PORT, value: '8443'}, {name: SLOTWISE_METRICS_AUTHENTICATION, value: 'false'}]")]
    [InlineData("metrics: {enabled: false}", "spec/containers/0/ports", "[{name: health, containerPort: 8081}]")]
    [InlineData("resources: {limits: {memory: 1Gi}}", "spec/containers/0/resources/limits", "{memory: 1Gi}")]
    [InlineData("nodeSelector: {pool: system}", "spec/nodeSelector", "{pool: system}")]
    [InlineData("tolerations: [{operator: Exists}]", "spec/tolerations", "[{operator: Exists}]")]
    [InlineData("affinity: {nodeAffinity: {}}", "spec/affinity/nodeAffinity", "{}")]
    [InlineData("affinity: {podAntiAffinity: {}}", "spec/affinity", "{podAntiAffinity: {}}")]
    [InlineData("topologySpreadConstraints: [{maxSkew: 1}]", "spec/topologySpreadConstraints", "[{maxSkew: 1}]")]
    [InlineData("priorityClassName: high", "spec/priorityClassName", "high")]
    [InlineData("podSecurityContext: {runAsUser: 7, seccompProfile: null}", "spec/securityContext", "{runAsUser: 7, runAsNonRoot: true}")]
    [InlineData("securityContext: {readOnlyRootFilesystem: false}", "spec/containers/0/securityContext/readOnlyRootFilesystem", "false")]
    [InlineData("podLabels: {team: data}", "metadata/labels/team", "data")]
    [InlineData("podAnnotations: {note: 'yes'}", "metadata/annotations", "{note: 'yes'}")]
    public async Task A_value_reaches_the_pod(string values, string path, string expected) => Same(
        KubernetesYaml.Read(expected),
        path.Split('/').Aggregate((JsonNode?)(await RenderedChart.WithAsync(values)).Pod, (node, step) => step == "0" ? node?[0] : node?[step]));

    [Theory]
    [InlineData("metrics: {enabled: true}", "Service slotwise-metrics", "ClusterRole system-slotwise-metrics-auth", "ClusterRoleBinding system-slotwise-metrics-auth", "ClusterRole system-slotwise-metrics-reader")]
    [InlineData("metrics: {authentication: false}", "Service slotwise-metrics")]
    [InlineData("metrics: {enabled: false}")]
    public async Task Metrics_bring_only_the_objects_that_they_need(string values, params string[] expected) => Assert.Equal(
        expected.Order(StringComparer.Ordinal),
        (await RenderedChart.WithAsync(values)).Objects.Select(obj => $"{obj["kind"]} {obj["metadata"]!["name"]}").Where(name => name.Contains("-metrics", StringComparison.Ordinal)).Order(StringComparer.Ordinal));

    [Theory]
    [InlineData("{key: pool, operator: Exists}", "pool=,not-ready=30,unreachable=0")]
    [InlineData("{operator: Exists, effect: NoSchedule}", "=,not-ready=30,unreachable=0")]
    [InlineData("{key: node.kubernetes.io/unreachable, tolerationSeconds: 600}", "unreachable=600,not-ready=30")]
    public async Task The_pod_leaves_a_lost_node_unless_the_user_tolerates_it(string given, string expected)
    {
        var chart = await RenderedChart.WithAsync($"tolerations: [{given}]");

        Assert.Equal(expected.Split(','), chart.Pod["spec"]!["tolerations"]!.AsArray()
            .Select(one => $"{one!["key"]}={one["tolerationSeconds"]}".Split('/')[^1]));
    }

    [Fact]
    public async Task Common_labels_are_on_everything_but_the_selector()
    {
        var chart = await RenderedChart.WithAsync("{commonLabels: {team: data}, replicas: 2, namespaces: [shop]}");

        Assert.All(chart.Objects.Append(chart.Pod), obj => Same("data", obj["metadata"]!["labels"]!["team"]));
        Same((await RenderedChart.Default).Deployment["spec"]!["selector"], chart.Deployment["spec"]!["selector"]);
    }

    [Theory]
    [InlineData("replicas: 1", null)]
    [InlineData("{}", "1")]
    [InlineData("{replicas: 4, podDisruptionBudget: {maxUnavailable: 50%}}", "50%")]
    [InlineData("{replicas: 2, podDisruptionBudget: {enabled: false}}", null)]
    public async Task Several_replicas_have_a_budget(string values, string? maxUnavailable) =>
        Assert.Equal(maxUnavailable, (await RenderedChart.WithAsync(values)).All("PodDisruptionBudget").SingleOrDefault()?["spec"]!["maxUnavailable"]!.ToString());

    [Theory]
    [InlineData("replica: 2", "replica")]
    [InlineData("image: {tag: 1.0}", "tag")]
    [InlineData("image: {digest: abc}", "digest")]
    [InlineData("imagePullSecrets: [registry]", "imagePullSecrets")]
    [InlineData("podDisruptionBudget: {maxUnavailable: 0}", "maxUnavailable")]
    [InlineData("podLabels: {app.kubernetes.io/name: other}", "app.kubernetes.io/name")]
    [InlineData("commonLabels: {version: 1}", "commonLabels")]
    [InlineData("clusterDefaults: {shards: 3}", "shards")]
    [InlineData("clusterDefaults: {storage: {class: fast}}", "class")]
    [InlineData("clusterDefaults: {storage: {size: 2GB}}", "storage/size")]
    [InlineData("clusterDefaults: {resources: {limits: {memory: 2GB}}}", "write 2Gi, not 2GB")]
    [InlineData("clusterDefaults: {auth: {enabled: 'no'}}", "auth/enabled")]
    [InlineData("clusterDefaults: {auth: {gracePeriod: 1d}}", "auth/gracePeriod")]
    [InlineData("clusterDefaults: {imagePullPolicy: always}", "imagePullPolicy")]
    [InlineData("clusterDefaults: {terminationGracePeriodSeconds: 5}", "terminationGracePeriodSeconds")]
    [InlineData("clusterDefaults: {backup: {store: {s3: {region: a}}}}", "bucket")]
    public async Task A_wrong_value_is_refused_by_its_name(string values, string name)
    {
        var result = await RenderedChart.TryAsync(values);

        Assert.Contains("schema", result.Errors, StringComparison.Ordinal);
        Assert.Contains(name, result.Errors, StringComparison.Ordinal);
    }

    static void Same(JsonNode? expected, JsonNode? actual)
    {
        Assert.NotNull(expected);
        Assert.True(JsonNode.DeepEquals(expected, actual), $"expected {expected.ToJsonString()}\nactual   {actual?.ToJsonString()}");
    }
}
