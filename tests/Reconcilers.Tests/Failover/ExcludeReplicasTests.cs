using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Failover;

/// <summary>Whether orders-0-1, a replica of orders-0-0, may be elected.</summary>
public sealed class ExcludeReplicasTests
{
    const string Excluded = "exclude orders-0-1 from elections, as it is older than its master";
    const string GivesWay = "exclude orders-0-1 from elections, as it has less data than orders-0-2";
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
        { "the master of an older replica does not answer", NotElected(Older(Given.Cluster(3))).Silent("orders-0-0") },
        { "an older replica has restarted without its master", Older(Given.Cluster(3)).Silent("orders-0-0"), Excluded },
        { "a silent master was never noted as master", Upgrading(Unnoted(note => note with { IsMaster = false })) },
        { "a silent master was noted in its former pod", Upgrading(Unnoted(note => note with { PodUid = "former" })) },
        { "a newer master fell silent before any note said so", SilentWithImage("redis:7.2"), Excluded },
        {
            "the same, and only another server tells the image's version",
            SilentWithImage("own:new").Server("orders-1-1", other =>
            {
                other.Image = "own:new";
                other.Info["redis_version"] = "7.2.4";
            }),
            Excluded
        },
        { "a silent master has another image of the same version", SilentWithImage("redis:7.0-alpine") },
        { "the notes are old, and no image changes", Unnoted(note => note with { PodUid = "former" }), Admitted },
        { "a replica that was older has been upgraded", NotElected(Older(Given.Cluster(3))), Admitted },
        {
            "an excluded replica is being deleted, and its hook excluded it",
            NotElected(Given.Cluster(3)).Server("orders-0-1", replica => replica.IsTerminating = true)
        },
        { "a sibling with more data will ask for votes again", AfterFailedElection(), GivesWay },
        { "a sibling has more data during an upgrade", Upgrading(AfterFailedElection()), GivesWay },
        {
            "the sibling with more data is gone during an upgrade",
            NotElected(Upgrading(AfterFailedElection())).Silent("orders-0-2"),
            Admitted
        },
        { "the sibling of an older replica is gone", NotElected(Older(AfterFailedElection())).Silent("orders-0-2") },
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

    static Given Unnoted(Func<MemberAnnotation, MemberAnnotation> change) => NotElected(Given.Cluster(3, replicas: 2))
        .Servers(server => server.Image = "redis:7.0")
        .Silent("orders-0-0")
        .Server("orders-0-0", master => master.Noted = change);

    static Given SilentWithImage(string image) => Versions(master: "", replica: "7.0.15")
        .Silent("orders-0-0")
        .Server("orders-0-0", master =>
        {
            master.Image = image;
            master.Noted = note => note with { IsMaster = false };
        });

    static Given Upgrading(Given given) => given.Server("orders-0-2", replica => replica.Image = "redis:7.2");

    static Given Older(Given given) =>
        given.Server("orders-0-1", replica => replica.Noted = note => note with { IsOlder = true });

    static Given NotElected(Given given) =>
        given.Server("orders-0-1", replica => replica.Flags = ClusterNodeFlags.NoFailover);
}
