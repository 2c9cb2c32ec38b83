using Slotwise.Reconcilers.Forming;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Forming;

public sealed class WaitForAgreementTests
{
    static readonly RuleTable Table = new(WaitForAgreement.Plan)
    {
        { "all agree", Given.Cluster(3) },
        {
            "a slot is not served",
            Given.Cluster(3).Server("orders-1-0", master => master.Slots = SlotSet.Empty),
            "waits: Uncovered"
        },
        { "a new cluster has no slots yet", Given.NewServers(3) },
        { "a master has not heard of a moved slot", Behind("orders-0-0"), "waits: Agreeing" },
        { "a replica has not heard of a moved slot", Behind("orders-0-1"), "waits: Agreeing" },
        {
            "a node does not know whom a replica follows",
            Given.Cluster(3).Server("orders-0-0", master =>
                master.Believes["orders-1-1"] = replica => replica with { MasterId = null }),
            "waits: Agreeing"
        },
        {
            "a master does not serve yet",
            Given.Cluster(3).Server("orders-2-0", master => master.IsOk = false),
            "waits: Starting"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>Such a replica sends clients to the former owner, which sends them on.</summary>
    [Theory]
    [InlineData("orders-0-0", false)]
    [InlineData("orders-0-1", true)]
    public void Only_a_replica_that_is_behind_holds_up_no_other_change(string pod, bool isLocal) =>
        Assert.Equal(isLocal, Assert.Single(WaitForAgreement.Plan(Behind(pod).Build()).Waits).IsLocal);

    [Theory]
    [InlineData(0, 500_000, 1500)] // it serves two seconds after its start
    [InlineData(1, 950_000, 100)] // about now: not at the very millisecond
    [InlineData(3600, 0, 1000)] // something else keeps it from serving
    public void A_master_is_asked_again_when_it_can_serve(int uptime, int microseconds, int expected)
    {
        var view = Given.Cluster(3).Server("orders-2-0", master =>
        {
            master.IsOk = false;
            master.Info["uptime_in_seconds"] = $"{uptime}";
            master.Info["server_time_usec"] = $"{microseconds}";
        }).Build();

        var wait = Assert.Single(WaitForAgreement.Plan(view).Waits);

        Assert.Equal(expected, wait.RequeueAfter.TotalMilliseconds);
    }

    static Given Behind(string pod) => Given.Cluster(3).Server(pod, server =>
        server.Believes["orders-1-0"] = node => node with { Slots = SlotSet.Empty });
}
