using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Slotwise.Entities.Crd;
using Slotwise.Kubernetes.Json;

namespace Slotwise.Tools.Tests.Plan;

/// <summary>The errors for a misspelled resource quantity, from the CRD and from <c>slotwise plan</c>.</summary>
public sealed class QuantityErrorTests
{
    const string Field = "spec.resources.limits.memory";

    static readonly string Pattern = ReadPattern();

    [Fact]
    public void The_pattern_that_the_api_server_quotes_starts_with_the_right_spelling() =>
        Assert.StartsWith("(a quantity such as 500m or 512Mi: write 2Gi, not 2GB)", Pattern);

    [Theory]
    [InlineData("2Gi", true)]
    [InlineData(".5", true)]
    [InlineData("1e9", true)]
    [InlineData("2GB", false)]
    [InlineData("a quantity such as 500m or 512Mi: write 2Gi, not 2GB", false)]
    public void The_advice_does_not_change_what_the_pattern_accepts(string text, bool isAccepted) =>
        Assert.Equal(isAccepted, Regex.IsMatch(text, Pattern));

    [Fact]
    public async Task A_plan_prints_the_right_spelling_without_the_pattern()
    {
        await using var api = await ApiServer.StartAsync();
        var message = $"Invalid value: \"2GB\": {Field} in body should match '{Pattern}'";
        var status = new
        {
            kind = "Status",
            code = 422,
            reason = "Invalid",
            message,
            details = new { causes = new[] { new { field = Field, message } } },
        };
        api.Answer = context => context.Request.Method == "POST"
            ? Results.Json(status, statusCode: status.code).ExecuteAsync(context)
            : null;
        var file = Path.Combine(Path.GetDirectoryName(api.Kubeconfig)!, "new.yaml");
        await File.WriteAllTextAsync(file, """
            apiVersion: redis.slotwise.dev/v1beta1
            kind: RedisCluster
            metadata: {name: orders}
            spec: {shards: 3, image: "redis:7.0", resources: {limits: {memory: 2GB}}}
            """);

        var result = await SlotwiseProcess.RunAsync("plan", "-f", file, "--kubeconfig", api.Kubeconfig);

        Assert.Equal((1, ""), (result.ExitCode, result.Errors));
        Assert.Contains($"{Field}: must be a quantity such as 500m or 512Mi: write 2Gi, not 2GB", result.Output);
        Assert.DoesNotContain("[0-9]", result.Output);
    }

    static string ReadPattern()
    {
        var version = KubernetesYaml.Read(ResourceKind.Clusters.ReadDefinition())!["spec"]!["versions"]![0]!;
        var limits = Field.Split('.')[..^1]
            .Aggregate(version["schema"]!["openAPIV3Schema"]!, (schema, name) => schema["properties"]![name]!);
        return (string)limits["additionalProperties"]!["pattern"]!;
    }
}
