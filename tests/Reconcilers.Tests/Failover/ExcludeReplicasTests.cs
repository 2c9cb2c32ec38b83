using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Failover;

/// <summary>Whether orders-0-1, a replica of orders-0-0, may be elected.</summary>
public sealed class ExcludeReplicasTests
{
    const string Excluded = "have orders-0-1 not be elected, as it is older than its master";
    const string Admitted = "let orders-0-1 be elected again";

    static readonly RuleTable Table = new(ExcludeReplicas.Plan)
    {
        { "all servers have the same version", Given.Cluster(3) },
        { "a replica is older than its master", Versions(master: "7.2.4", replica: "7.0.15"), Excluded },
        { "a replica is newer than its master", Versions(master: "7.0.15", replica: "7.2.4") },
        {
            "an older replica is being deleted",
            Versions(master: "7.2.4", replica: "7.0.15").Server("orders-0-1", replica => replica.IsTerminating = true)
        },
        { "a replica does not tell its version", Versions(master: "7.2.4", replica: "") },
        { "an older replica is excluded already", NotElected(Versions(master: "7.2.4", replica: "7.0.15")) },
        { "an excluded replica is as new as its master", NotElected(Given.Cluster(3)), Admitted },
        {
            "an excluded replica has become a master",
            NotElected(Given.Cluster(3)).Server("orders-0-1", server => server.Follows = null),
            Admitted
        },
        { "the master of an excluded replica does not answer", NotElected(Given.Cluster(3)).Silent("orders-0-0") },
        {
            "an excluded replica is being deleted, and its hook excluded it",
            NotElected(Given.Cluster(3)).Server("orders-0-1", replica => replica.IsTerminating = true)
        },
        {
            "a sibling with more data will ask for votes again",
            AfterFailedElection(),
            "have orders-0-1 not be elected, as it has less data than orders-0-2"
        },
        {
            "a sibling has more data during an upgrade, when no exclusion could be taken back",
            AfterFailedElection().Server("orders-0-0", master => master.Image = "redis:7.2")
        },
        { "a replica has given way to its sibling", NotElected(AfterFailedElection()) },
        { "the sibling with more data is gone too", NotElected(AfterFailedElection()).Silent("orders-0-2"), Admitted },
        {
            "the sibling with more data cannot get the votes",
            NotElected(AfterFailedElection()).Server("orders-1-0", voter => voter.Believes["orders-0-2"] = _ => null),
            Admitted
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given Versions(string master, string replica) => Given.Cluster(3)
        .Server("orders-0-0", server => server.Info["redis_version"] = master)
        .Server("orders-0-1", server => server.Info["redis_version"] = replica);

    static Given AfterFailedElection() => Given.Cluster(3, replicas: 2)
        .Silent("orders-0-0")
        .Server("orders-0-0", master => master.HasFailed = true)
        .Server("orders-0-2", replica =>
        {
            replica.VoteRequests = 1;
            replica.Info["slave_repl_offset"] = "2000";
            replica.Info["master_last_io_seconds_ago"] = "20";
        });

    static Given NotElected(Given given) =>
        given.Server("orders-0-1", replica => replica.Flags = ClusterNodeFlags.NoFailover);
}
