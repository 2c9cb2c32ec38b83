using System.Text.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.State;

public sealed class NodeFitTests
{
    static readonly V1Node Host = NodeObservation.Trim(JsonSerializer.Deserialize(
        """
        {"metadata": {"name": "a1", "labels": {"zone": "a", "disks": "2"}},
         "spec": {"taints": [{"key": "pool", "value": "redis", "effect": "NoSchedule"}]},
         "status": {"conditions": [{"type": "Ready", "status": "True"}]}}
        """,
        V1Node.JsonTypeInfo)!);

    [Theory]
    [InlineData("matchExpressions", "zone In b a", true)]
    [InlineData("matchExpressions", "zone In b", false)]
    [InlineData("matchExpressions", "rack NotIn 1", true)]
    [InlineData("matchExpressions", "rack Exists", false)]
    [InlineData("matchExpressions", "rack DoesNotExist", true)]
    [InlineData("matchExpressions", "disks Gt 1", true)]
    [InlineData("matchExpressions", "zone Lt 1", false)]
    [InlineData("matchFields", "metadata.name In a1", true)]
    [InlineData("matchFields", "metadata.name In a2", false)]
    public void Selectors_match_as_for_the_scheduler(string kind, string rule, bool fits)
    {
        var words = rule.Split(' ').Select(word => $"\"{word}\"").ToArray();
        var one = $$"""{"key": {{words[0]}}, "operator": {{words[1]}}, "values": [{{string.Join(',', words[2..])}}]}""";

        Assert.Equal(fits, Takes($$"""
            "tolerations": [{"operator": "Exists"}],
            "affinity": {"nodeAffinity": {"requiredDuringSchedulingIgnoredDuringExecution":
                {"nodeSelectorTerms": [{"{{kind}}": [{{one}}]}]} } }
            """));
    }

    [Theory]
    [InlineData("redis", "a", true)]
    [InlineData("web", "a", false)]
    [InlineData("redis", "b", false)]
    public void Taints_and_node_selectors_count(string pool, string zone, bool fits) => Assert.Equal(fits, Takes($$"""
        "tolerations": [{"key": "pool", "value": "{{pool}}"}], "nodeSelector": {"zone": "{{zone}}"}
        """));

    static bool Takes(string fields) => NodeFit.CanSchedule(Host, JsonSerializer.Deserialize(
        $$"""{"metadata": {}, "spec": {"containers": [], {{fields}} } }""", V1Pod.JsonTypeInfo)!.Spec!);
}
