using Slotwise.Reconcilers.Access;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Reconcilers.Tests.Scaling;
using static Slotwise.Reconcilers.Tests.Access.GivenGateway;

namespace Slotwise.Reconcilers.Tests.Access;

public sealed class WaitForAddressesTests
{
    const string Pod = "orders-1-1";
    const string Service = $"{Pod}-external";
    const string Holds = "waits: AwaitingAddress";

    static readonly RuleTable Table = new(WaitForAddresses.Plan)
    {
        { "there is no access", Given.Cluster(2) },
        { "a new address works", Growing(minutes: 1) },
        { "a pod has no address", Growing(minutes: 60).Pending(Service, minutes: 60).Published(), Holds },
        { "no pod has one, so nobody is served", Growing(minutes: 1).Objects(objects => objects with { Services = [.. objects.Services.Select(one => one with { Status = null })] }).Published() },
        { "a new address does not answer", Growing(minutes: 9).Answers(Pod, RouteResult.NoReply), Holds },
        { "an old address does not answer", Growing(minutes: 11).Answers(Pod, RouteResult.NoReply) },
        {
            "no address answers the operator",
            Growing(minutes: 1).GatewayIs(gateway => gateway with { Checks = [.. gateway.Checks.Select(check => check with { Result = RouteResult.NoReply })] })
        },
        { "a gateway does not know the new address yet", Growing(minutes: 1).Behind(), Holds },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    [Fact]
    public void No_slot_moves_meanwhile()
    {
        Assert.Contains(Rules.Plan(Growing(minutes: 1).Build()).Steps, step => step.MovesSlots);
        Assert.DoesNotContain(Rules.Plan(Growing(minutes: 1).Pending(Service, minutes: 1).Published().Build()).Steps, step => step.MovesSlots);
    }

    [Fact]
    public void A_cluster_that_wants_no_change_reports_no_wait()
    {
        var given = Given.Cluster(3).Exposed(Balancers).Answers(Pod, RouteResult.NotProbedYet, isLasting: false)
            .Service(Service, service => service with { Metadata = service.Metadata with { CreationTimestamp = Given.Now } });

        Assert.NotEmpty(WaitForAddresses.Plan(given.Build()).Waits);
        Assert.Empty(Rules.Plan(given.Build()).Waits);
    }

    static Given Growing(double minutes) => GivenScaling.ScalingOut().Recorded(SlotOperationKind.ScalingOut).Exposed(Balancers)
        .Service(Service, service => service with { Metadata = service.Metadata with { CreationTimestamp = Given.Now.AddMinutes(-minutes) } });
}
