using Slotwise.Reconcilers.Provisioning;
using Slotwise.Reconcilers.Tests.Observed;

namespace Slotwise.Reconcilers.Tests.Provisioning;

public sealed class ReportMaxClientsTests
{
    static readonly RuleTable Table = new(ReportMaxClients.Plan)
    {
        { "a server has room", WithClients("98") },
        { "a server is full, and the operator is still connected", WithClients("100"), "refuses: TooManyClients" },
        {
            "a server turns the operator away too",
            Given.Cluster(1, replicas: 0).Silent("orders-0-0")
                .Pod("orders-0-0", pod => pod with { WhyNoAnswer = "ERR max number of clients reached" }),
            "refuses: TooManyClients"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given WithClients(string count) => Given.Cluster(1, replicas: 0).Server("orders-0-0", server =>
    {
        server.Info["maxclients"] = "100";
        server.Info["connected_clients"] = count;
    });
}
