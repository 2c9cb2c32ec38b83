using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Provisioning;

/// <summary>A pod that ends does not keep its shard's next pods from being created.</summary>
public sealed class AdoptTerminatingPodsTests
{
    const string Master = "orders-0-0";

    static readonly RuleTable Table = new(view =>
        AdoptTerminatingPods.Plan(view).Steps.Select(step => step.Description))
    {
        { "only the pod is deleted", Ending() },
        { "its StatefulSet is missing", Ending().StatefulSet(0, _ => null) },
        {
            "its StatefulSet was created again",
            Ending().StatefulSet(0, Recreated),
            "let StatefulSet orders-0 adopt the terminating pod orders-0-0"
        },
        {
            "its StatefulSet is deleted in the foreground",
            Ending().StatefulSet(0, Deleted),
            "detach pod orders-0-0 from the deleted StatefulSet orders-0"
        },
        { "its server has ended", Ending().Silent(Master).StatefulSet(0, Recreated) },
        { "Kubernetes has not deleted the pod yet", Given.Cluster(3).StatefulSet(0, Deleted) },
        {
            "its shard is being removed",
            Given.Cluster(3)
                .Wants(spec => spec with { Shards = 2 })
                .Server("orders-2-0", server => server.IsTerminating = true)
                .StatefulSet(2, Deleted)
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Plans(string situation) => Table.Check(situation);

    static Given Ending() => Given.Cluster(3).Server(Master, server => server.IsTerminating = true);

    static V1StatefulSet Recreated(V1StatefulSet set) => set with { Metadata = set.Metadata with { Uid = "next" } };

    static V1StatefulSet Deleted(V1StatefulSet set) =>
        set with { Metadata = set.Metadata with { DeletionTimestamp = Given.Now } };
}
