using System.Text.Json;
using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Reconcilers.Tests.Objects;

/// <summary>A new stamp replaces every pod, so two ways to write the same spec must give the same stamp.</summary>
public sealed class CanonicalTemplateTests
{
    [Theory]
    [InlineData(
        """{"resources":{"limits":{"cpu":"1","memory":"1Gi"}}}""",
        """{"resources":{"limits":{"cpu":"1000m","memory":"1024Mi"}}}""")]
    [InlineData(
        """{"resources":{"limits":{"cpu":"1","memory":"1Gi"}}}""",
        """{"resources":{"limits":{"cpu":1,"memory":1073741824},"requests":{}}}""")]
    [InlineData(
        """{"resources":{"requests":{"cpu":"500m","memory":"1G"}}}""",
        """{"resources":{"requests":{"cpu":"0.5","memory":"1000000000000m"}}}""")]
    [InlineData("{}", """{"resources":{"limits":{}}}""")]
    [InlineData("{}", """{"podTemplate":{},"imagePullSecrets":[],"resources":{}}""")]
    [InlineData(
        "{}",
        """{"scheduling":{"nodeSelector":{},"tolerations":[],"affinity":{},"topologySpreadConstraints":[]}}""")]
    [InlineData(
        "{}",
        """
        {"scheduling":{"affinity":{
            "nodeAffinity":{},
            "podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[]}}}}
        """)]
    [InlineData(
        """{"scheduling":{"hosts":"None","zones":"None"}}""",
        """{"scheduling":{"hosts":"None","zones":"None","affinity":{}}}""")]
    [InlineData(
        "{}",
        """
        {"podTemplate":{
            "metadata":{"labels":{},"annotations":{}},
            "spec":{"containers":[],"volumes":[],"nodeSelector":{},"tolerations":null,"securityContext":{}}}}
        """)]
    [InlineData(
        """
        {"podTemplate":{"spec":{"containers":[
            {"name":"log","image":"x","resources":{"limits":{"cpu":"1"}}}]}}}
        """,
        """
        {"podTemplate":{"spec":{"containers":[
            {"name":"log","image":"x","args":[],"resources":{"limits":{"cpu":"1000m"},"requests":{}}}]}}}
        """)]
    public void The_same_meaning_has_the_same_stamp(string one, string other) =>
        Assert.Equal(StampOf(one), StampOf(other));

    [Theory]
    [InlineData("""{"resources":{"limits":{"memory":"1Gi"}}}""", """{"resources":{"limits":{"memory":"1G"}}}""")]
    [InlineData("""{"resources":{"limits":{"cpu":"1"}}}""", """{"resources":{"requests":{"cpu":"1"}}}""")]
    [InlineData("""{"podTemplate":{"metadata":{"labels":{"a":""}}}}""", "{}")]
    [InlineData(
        """{"podTemplate":{"spec":{"volumes":[{"name":"x","emptyDir":{}}]}}}""",
        """{"podTemplate":{"spec":{"volumes":[{"name":"x"}]}}}""")]
    [InlineData(
        """
        {"scheduling":{"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
            {"topologyKey":"a","labelSelector":{}}]}}}}
        """,
        """
        {"scheduling":{"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
            {"topologyKey":"a"}]}}}}
        """)]
    public void Another_meaning_has_another_stamp(string one, string other) =>
        Assert.NotEqual(StampOf(one), StampOf(other));

    /// <summary>The kubelet replaces variables in the value, and the server must get the wanted text.</summary>
    [Theory]
    [InlineData("a$(HOME)b", "a$$(HOME)b")]
    [InlineData("$$", "$$$")]
    [InlineData("$$(X)$", "$$$$(X)$")]
    [InlineData("a$b", "a$b")]
    public void A_directive_in_the_template_reaches_the_server_as_it_was_written(string value, string inTemplate)
    {
        var template = WithFixedConfig(StartupConfig.Write([("syslog-ident", value)], []));

        var environment = PodTemplates.RedisOf(template)!.Env!;
        var variable = environment.Single(variable => variable.Name == PodTemplates.StartupConfigVariable);
        Assert.Equal($"syslog-ident {inTemplate}", variable.Value);
        Assert.Equal(value, Assert.Single(StartupConfig.Parse(template)).Value);
    }

    /// <summary>A new text replaces pods, even if servers read the same from it.</summary>
    [Fact]
    public void A_line_of_an_earlier_release_with_the_same_meaning_stays()
    {
        const string Before = "# by default: databases\nsyslog-ident 'redis'";
        var existing = StartupConfig.Parse(WithFixedConfig(Before));

        Assert.Equal(Before, StartupConfig.Write([("syslog-ident", "redis"), ("databases", null)], existing));
        Assert.Equal(
            "databases 8\nsyslog-ident \"my redis\"",
            StartupConfig.Write([("syslog-ident", "my redis"), ("databases", "8")], existing));
    }

    static V1PodTemplateSpec WithFixedConfig(string lines) =>
        PodTemplates.Build(Cluster("{}"), 0, new TemplateExtras(null, lines));

    static string? StampOf(string spec) => PodTemplates.StampOf(PodTemplates.Build(Cluster(spec), 0).Metadata);

    static RedisCluster Cluster(string spec)
    {
        var fields = JsonNode.Parse(spec)!.AsObject();
        fields["shards"] = 1;
        fields["image"] = "redis:7.0";
        var resource = new JsonObject
        {
            ["metadata"] = new JsonObject { ["name"] = "orders", ["namespace"] = "shop", ["uid"] = "1" },
            ["spec"] = fields,
        };
        return resource.Deserialize(RedisCluster.JsonTypeInfo)!;
    }
}
