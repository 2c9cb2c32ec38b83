using System.Text.Json;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Tests.Steps;

public sealed class QuotaCheckTests
{
    const string Full = "pods \"orders-0-1\" is forbidden: exceeded quota: house, "
        + "requested: cpu=500m,pods=1, used: cpu=1,pods=2, limited: cpu=1,pods=2";

    const string Half = """ "containers": [{"name": "redis", "resources": {"requests": {"cpu": "500m"}}}] """;
    const string Less = """ "containers": [{"name": "redis", "resources": {"requests": {"cpu": "300m"}}}] """;
    const string Small = """ "resources": {"requests": {"cpu": "200m"}} """;

    /// <summary>The quotas cannot be read here, so the API server's words are all that is known.</summary>
    [Theory]
    [InlineData(Half, true)]
    [InlineData(Less, false)]
    [InlineData($$""" {{Less}}, "initContainers": [{"name": "side", "restartPolicy": "Always", {{Small}} }] """, true)]
    [InlineData($$""" {{Less}}, "initContainers": [{"name": "once", {{Small}} }] """, false)]
    [InlineData($$""" {{Less}}, "overhead": {"cpu": "200m"} """, true)]
    [InlineData($$""" {{Half}}, {{Small}} """, false)]
    public void The_outgoing_pod_frees_what_Kubernetes_counts_for_it(string outgoing, bool fits) => Assert.Equal(
        fits ? null : $"{Full}, also without the outgoing pod",
        QuotaCheck.FindRefusal([], ExceededQuota.Read(Full), Pod(Half).Spec!, [Pod(outgoing)]));

    [Theory]
    [InlineData("high", true)]
    [InlineData("low", false)]
    public void A_pod_frees_nothing_of_a_quota_for_another_priority_class(string outgoingClass, bool fits)
    {
        var quota = JsonSerializer.Deserialize(
            """
            {
              "metadata": {"name": "house"},
              "spec": {"scopeSelector": {"matchExpressions": [{"scopeName": "PriorityClass", "operator": "In", "values": ["high"]}]}},
              "status": {"hard": {"pods": "2"}, "used": {"pods": "2"}}
            }
            """,
            V1ResourceQuota.JsonTypeInfo)!;
        var (incoming, outgoing) = (Pod(Half).Spec! with { PriorityClassName = "high" }, Pod($"{Half}, \"priorityClassName\": \"{outgoingClass}\""));

        Assert.Equal(fits, QuotaCheck.FindRefusal([quota], ExceededQuota.Read(Full), incoming, [outgoing]) is null);
    }

    static V1Pod Pod(string spec) => JsonSerializer.Deserialize($"{{\"spec\": {{{spec}}}}}", V1Pod.JsonTypeInfo)!;
}
