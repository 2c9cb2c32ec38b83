using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Status;

public sealed class FencedConditionTests
{
    [Fact]
    public void An_operator_in_a_mesh_protects_no_shard()
    {
        var marks = new Dictionary<string, string> { ["sidecar.istio.io/status"] = "{}" };
        var own = new V1Pod { Metadata = new() { Annotations = marks } };
        var view = Given.Cluster(3)
            .MadeFrom(spec => spec with { Recovery = new() { NodeLoss = NodeLossPolicy.Fast } })
            .Observed(seen => seen with { Environment = new("slotwise-system") { Pod = own } })
            .Build();

        var fenced = Assert.Single(FencedCondition.Build(view));

        Assert.Equal("Unprotected", fenced.Reason);
        Assert.Contains("sidecar.istio.io/inject=false", fenced.Message);
    }
}
