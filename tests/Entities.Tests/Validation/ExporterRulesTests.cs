using Slotwise.Entities.Validation;

namespace Slotwise.Entities.Tests.Validation;

public sealed class ExporterRulesTests
{
    [Theory]
    [InlineData("""{"containers":[{"name":"exporter","image":"x"}]}""", "containers[0].name", "exporter")]
    [InlineData("""{"initContainers":[{"name":"exporter","image":"x"}]}""", "initContainers[0].name", "exporter")]
    [InlineData("""{"volumes":[{"name":"exporter-socket","emptyDir":{}}]}""", "volumes[0].name", "exporter-socket")]
    [InlineData("""{"containers":[{"name":"a","ports":[{"name":"metrics","containerPort":80}]}]}""", "containers[0].ports[0].name", "metrics")]
    [InlineData("""{"containers":[{"name":"a","ports":[{"containerPort":80},{"containerPort":9121}]}]}""", "containers[0].ports[1].containerPort", "9121")]
    [InlineData("""{"initContainers":[{"name":"a","ports":[{"containerPort":9121,"protocol":"TCP"}]}]}""", "initContainers[0].ports[0].containerPort", "9121")]
    public void What_the_exporter_takes_is_refused_only_beside_it(string pod, string field, string value)
    {
        var error = Assert.Single(Check("""{"enabled":true}""", pod));

        Assert.Equal(($"spec.podTemplate.spec.{field}", value), (error.Field, error.Value));
        Assert.Contains("spec.metrics", error.ToString(), StringComparison.Ordinal);
        Assert.Empty(Check("""{"enabled":false}""", pod));
    }

    [Theory]
    [InlineData("""{"enabled":true,"port":9122}""", """{"containers":[{"name":"a","ports":[{"containerPort":9121}]}]}""")]
    [InlineData("""{"enabled":true}""", """{"containers":[{"name":"a","ports":[{"containerPort":9121,"protocol":"UDP"}]}]}""")]
    [InlineData("""{"enabled":true}""", """{"containers":[{"name":"metrics"}],"volumes":[{"name":"exporter","emptyDir":{}}]}""")]
    public void Other_names_and_ports_are_taken(string metrics, string pod) => Assert.Empty(Check(metrics, pod));

    [Fact]
    public void A_memory_limit_without_its_unit_is_refused() => Assert.Equal(
        "spec.metrics.resources.limits.memory",
        Assert.Single(Check("""{"enabled":true,"resources":{"limits":{"memory":"64m"}}}""", "{}")).Field);

    static IReadOnlyList<FieldError> Check(string metrics, string pod)
    {
        RedisClusterValidation.TryValidate(RuleCases.Resource("orders", $$"""{"metrics": {{metrics}}, "podTemplate": {"spec": {{pod}} } }"""), out var errors);
        return errors;
    }
}
