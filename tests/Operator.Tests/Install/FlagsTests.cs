using System.CommandLine;
using System.Text.Json.Nodes;
using Slotwise.Entities.Defaults;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;
using Slotwise.Operator.CommandLine;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.Install;

/// <summary>The program takes every argument that the manifests and the chart give it.</summary>
[Trait("Needs", "Linux")]
public sealed class FlagsTests
{
    [Fact]
    public void The_program_takes_the_arguments_of_config() => AssertTaken(Arguments(Manifests.Deployment));

    [Fact]
    public async Task The_program_takes_the_arguments_of_the_chart() => AssertTaken(Arguments((await RenderedChart.Default).Deployment));

    [Fact]
    public async Task The_program_takes_the_arguments_that_values_add()
    {
        var arguments = Arguments((await RenderedChart.WithAsync("{namespaces: [shop, blog], logLevel: debug}")).Deployment);

        Assert.Equal(["--log-level=debug", "--namespace=shop", "--namespace=blog"], arguments.TakeLast(3));
        AssertTaken(arguments);
    }

    [Fact]
    public async Task The_defaults_of_the_chart_reach_the_program_unchanged()
    {
        const string Defaults = """
            {image: 'redis:8.8', imagePullPolicy: null, storage: {size: 2Gi, storageClassName: null}, tls: {},
             resources: {requests: {cpu: 0.5}, limits: {memory: 1073741824}}, auth: {gracePeriod: 2h},
             podTemplate: {metadata: {annotations: {a: '$(HOME)'}}}}
            """;

        var argument = Arguments((await RenderedChart.WithAsync($"{{clusterDefaults: {Defaults}}}")).Deployment)[^1];

        Assert.DoesNotContain('$', argument);
        var expected = Decide(KubernetesYaml.Read(Defaults)!.ToJsonString());
        Assert.True(JsonNode.DeepEquals(expected, Decide(argument.Split('=', 2)[1])), argument);
    }

    [Fact]
    public async Task The_kustomize_base_has_the_same_setting()
    {
        var result = await EndToEnd.Machine.Command.RunAsync(
            Downloads.PathOf("clients", "kubectl"), ["kustomize", Path.Combine(Repository.Root, "config")]);

        var objects = KubernetesYaml.ReadAll(result.Output);
        var arguments = Arguments(objects.Single(one => $"{one["kind"]}" == "Deployment"));
        Assert.Equal($"{ClusterDefaults.Option}={{}}", arguments[^1]);
        AssertTaken(arguments);
    }

    [Fact]
    public async Task A_wrong_default_stops_the_program_with_the_name_of_its_field()
    {
        var result = await SlotwiseProcess.RunAsync(
            "run", ClusterDefaults.Option, """{"metrics": {"enabled": true, "port": 6379}}""");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("clusterDefaults.metrics.port: 6379", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public void An_argument_that_nobody_knows_is_told_apart() =>
        Assert.NotEmpty(new RootCommand { RunCommand.Build() }.Parse([.. Arguments(Manifests.Deployment), "--no-such-flag"]).Errors);

    static IReadOnlyList<string> Arguments(JsonNode deployment) => [.. Manifests.Container(deployment)["args"]!.AsArray().Select(argument => (string)argument!)];

    static JsonNode Decide(string defaults) => JsonNode.Parse(
        $"{Assert.IsType<ClusterDefaults>(ClusterDefaults.Parse(defaults, out _)).For(new() { Shards = 1 }, new())}")!;

    static void AssertTaken(IReadOnlyList<string> arguments)
    {
        var result = new RootCommand { RunCommand.Build() }.Parse(arguments);

        Assert.True(result.Errors.Count == 0, $"{string.Join(' ', arguments)}: {string.Join("; ", result.Errors.Select(error => error.Message))}");
        Assert.Equal("run", result.CommandResult.Command.Name);
    }
}
