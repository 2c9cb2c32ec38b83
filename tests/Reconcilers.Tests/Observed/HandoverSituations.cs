using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Redis.Tests;

namespace Slotwise.Reconcilers.Tests.Observed;

/// <summary>
/// Which replica of orders-0-0 may take over from it. Three decide that: the operator, prestop.sh when the pod ends,
/// and the simulation's copy of prestop.sh. A row names who takes over if the operator decides, and if the script does.
/// </summary>
static class HandoverSituations
{
    public const string Nobody = "nobody";

    const string First = "orders-0-1";
    const string Second = "orders-0-2";

    public static readonly SortedDictionary<string, (Given Given, string Operator, string Script)> All =
        new(StringComparer.Ordinal)
        {
            ["a replica is in sync"] = (Given.Cluster(3), First, First),
            ["the master has no replica"] = (Given.Cluster(3, replicas: 0), Nobody, Nobody),

            // While a pod of the shard ends, the script acts, and the operator does not.
            ["another pod of the shard is being deleted, whose script may hand over as well"] = (
                Given.Cluster(3, replicas: 2).Server(Second, replica => replica.IsTerminating = true), Nobody, First),

            // The operator first notes what others did. The script has no notes, and watches for a second before.
            ["the master took over from another one since the last pass"] = (
                Given.Cluster(3)
                    .Server("orders-0-0", master => master.Noted = note => note with { IsMaster = false })
                    .Server(First, replica => replica.Noted = note => note with { IsMaster = true }),
                Nobody,
                First),

            // ---- what voters remember
            ["the voters remember the last attempt to replace the master"] = (
                Given.Cluster(3).Failover(First, "orders-0-0", secondsAgo: 30), Nobody, Nobody),
            ["the voters have forgotten the last attempt to replace the master"] = (
                Given.Cluster(3).Failover(First, "orders-0-0", secondsAgo: 32), First, First),

            // ---- what the replica remembers
            ["the replica stood in an election a minute ago"] = (
                Candidate(replica => Stood(replica, secondsAgo: 60)), Nobody, Nobody),
            ["the replica stood in an election over a minute ago"] = (
                Candidate(replica => Stood(replica, secondsAgo: 62)), First, First),

            // The script goes by how long its server has been the master. It does not see elections that failed since.
            ["the replica has asked for votes again since that was noted"] = (
                Candidate(replica =>
                {
                    Stood(replica, secondsAgo: 62);
                    replica.VoteRequests = 2;
                }),
                Nobody,
                First),

            // Only the operator knows whom it asked, before that replica has asked for votes.
            ["the replica was asked to replace another master four seconds ago"] = (
                Given.Cluster(3, replicas: 2).Failover(First, Second, secondsAgo: 4), Second, First),

            // The script takes a server that does not count its messages for one that never stood.
            ["the replica does not count its messages, and the operator has just started"] = (
                Candidate(replica => replica.VoteRequests = null).Observed(JustStarted), Nobody, First),
            ["the replica does not count its messages, and the operator has seen no election for long"] = (
                Candidate(replica => replica.VoteRequests = null), First, First),

            // ---- what the replica lacks
            ["the replica is copying the master"] = (
                Candidate(replica => replica.Info["master_sync_in_progress"] = "1"), Nobody, Nobody),
            ["the replica follows another master"] = (
                Candidate(replica => replica.Follows = "orders-1-0"), Nobody, Nobody),
            ["the first replica is not in sync, and the second is"] = (
                Given.Cluster(3, replicas: 2).Server(First, replica => replica.Info["master_link_status"] = "down"),
                Second,
                Second),

            // The script trusts what the replica says of its connection.
            ["the replica takes a connection for alive that the master does not have"] = (
                Given.Cluster(3).Server("orders-0-0", master => master.Info["connected_slaves"] = "0"), Nobody, First),
            ["the master heard from the replica three seconds ago"] = (Heard(secondsAgo: 3), First, First),
            ["the master heard from the replica four seconds ago"] = (Heard(secondsAgo: 4), Nobody, First),

            // A master that ends anyway accepts a larger lag than one that could hand over later.
            ["the replica is 1 MiB behind"] = (Behind(1 << 20), First, First),
            ["the replica is more than 1 MiB behind"] = (Behind((1 << 20) + 1), Nobody, First),
            ["the replica is 16 MiB behind"] = (Behind(16 << 20), Nobody, First),
            ["the replica is more than 16 MiB behind"] = (Behind((16 << 20) + 1), Nobody, Nobody),

            // The operator's master stays if the handover fails, so only the script looks at this.
            ["the replica lacks a byte, and its link stands still"] = (Quiet(Behind(1)), First, Nobody),
            ["the replica lacks nothing, and nobody writes"] = (Quiet(Behind(0)), First, First),

            // ---- who would vote
            ["one of three masters does not know the replica"] = (Unknown("orders-1-0"), First, First),
            ["two of three masters do not know the replica"] = (Unknown("orders-1-0", "orders-2-0"), Nobody, Nobody),
            ["the master itself does not know the replica"] = (Unknown("orders-0-0"), Nobody, Nobody),
            ["the master takes the replica for failed"] = (
                Believed(replica => replica with { Flags = replica.Flags | ClusterNodeFlags.Failed }), Nobody, Nobody),
            ["the master takes the replica for one of another master"] = (
                Believed(replica => replica with { MasterId = new GivenServer(1, 0).Id }), Nobody, Nobody),
            ["the master knows the replica at an earlier address"] = (
                Believed(replica => replica with { Ip = "10.0.9.9" }), Nobody, Nobody),
            ["the master knows the replica at an address that another replica has now"] = (
                Believed(replica => replica with { Ip = new GivenServer(1, 1).Address }), Nobody, Nobody),
            ["the replica has only begun to greet the master"] = (
                Candidate(replica => replica.Believes["orders-0-0"] = Greeted), Nobody, Nobody),
            ["the replica has not heard of the epoch in which all have voted"] = (
                Candidate(replica => replica.CurrentEpoch = 2), Nobody, Nobody),

            // The script does not ask whether the nodes are connected with each other.
            ["the master has no connection to the replica for its vote"] = (
                Believed(replica => replica with { IsLinkUp = false }), Nobody, First),
            ["the replica has no connection to the master to ask for its vote"] = (
                Candidate(replica => replica.Believes["orders-0-0"] = master => master with { IsLinkUp = false }),
                Nobody,
                First),

            // ---- what the operator's other rules see to before it plans a handover
            ["the master takes the cluster for failed"] = (
                Given.Cluster(3).Server("orders-0-0", master => master.IsOk = false), First, Nobody),
            ["the replica has not heard which slots the master gave away"] = (
                Candidate(replica => replica.Believes["orders-0-0"] = master => master with { Slots = SlotSet.Full }),
                First,
                Nobody),
            ["a slot of the master is half-way to another one"] = (
                Given.Cluster(3).Server("orders-0-0", master => master.Migrating = [(0, "orders-1-0")]), First, Nobody),
            ["the replica is excluded from elections"] = (
                Candidate(replica => replica.Flags = ClusterNodeFlags.NoFailover), First, Nobody),
        };

    /// <summary>The situations in which the script ends at once without a handover, as no wait would help.</summary>
    public static readonly string[] Final =
    [
        "the master has no replica",
        "the master takes the cluster for failed",
        "the replica stood in an election a minute ago",
    ];

    /// <summary>What the script asks servers.</summary>
    public static readonly string[] Questions = ["CLUSTER INFO", "CLUSTER MYID", "CLUSTER NODES", "CONFIG GET", "INFO"];

    public static IEnumerable<TheoryDataRow<string>> Rows => All.Keys.Select(name => new TheoryDataRow<string>(name));

    /// <summary>What a server answers to a question of the script.</summary>
    public static string Ask(Member server, string question) => question switch
    {
        "CLUSTER MYID" => $"{server.Id}",
        "CLUSTER NODES" => string.Join('\n', NodeLine.AllOf(server.Server.NodeTable)),
        "CONFIG GET" =>
            $"{VolumeReport.Directive}\n{server.Server.Config.GetValueOrDefault(VolumeReport.Directive, "{title}")}",
        "CLUSTER INFO" => Print(
            name => server.Server.Cluster[name],
            "cluster_state",
            "cluster_size",
            "cluster_current_epoch",
            "cluster_stats_messages_auth-req_sent",
            "cluster_stats_messages_sent"),
        _ => Print(
            name => server.Server.Info[name] ?? (name == "master_replid2" ? new string('0', 40) : null),
            "config_file",
            "master_host",
            "master_link_status",
            "master_last_io_seconds_ago",
            "master_sync_in_progress",
            "slave_repl_offset",
            "master_replid2",
            "master_repl_offset",
            "db0"),
    };

    /// <summary>
    /// For how many seconds the master has not given its slots away, nor tried to; null if it never did. The script
    /// notes that on the volume.
    /// </summary>
    public static double? SecondsSinceItStoodDown(ClusterView view)
    {
        var master = view.MasterOf(0)!.Id;
        var attempts = FailoverHistory.Of(view.StatefulSet(0)).Entries.Where(note => note.Master == master);
        return attempts.Min(note => (double?)(view.Observation.At - note.At).TotalSeconds);
    }

    /// <summary>
    /// For how many seconds it has been the master, if a replica was that before; else null. The readiness probe notes
    /// it.
    /// </summary>
    public static double? SecondsAsMaster(ClusterView view) =>
        view.MemberAnnotations.Min(note => (view.Observation.At - note.LastElection?.At)?.TotalSeconds);

    static string Print(Func<string, string?> read, params string[] names) =>
        string.Concat(names.Where(name => read(name) is not null).Select(name => $"{name}:{read(name)}\n"));

    static Given Candidate(Action<GivenServer> change) => Given.Cluster(3).Server(First, change);

    static void Stood(GivenServer replica, double secondsAgo)
    {
        replica.VoteRequests = 1;
        replica.Noted = note => note with { LastElection = (1, Given.Now.AddSeconds(-secondsAgo)) };
    }

    static Given Behind(long bytes) =>
        Given.Cluster(3).Server("orders-0-0", master => master.Info["master_repl_offset"] = $"{1000 + bytes}");

    static Given Quiet(Given given) => given.Server(First, replica => replica.Info["master_last_io_seconds_ago"] = "2");

    static Given Heard(int secondsAgo) => Given.Cluster(3).Server("orders-0-0", master =>
        master.Info["slave0"] = $"ip=10.0.0.1,port=6379,state=online,offset=1000,lag={secondsAgo}");

    static Given Unknown(params string[] masters) => masters.Aggregate(Given.Cluster(3), (given, name) =>
        given.Server(name, master => master.Believes[First] = _ => null));

    /// <summary>What the master believes of its replica.</summary>
    static Given Believed(Func<ClusterNode, ClusterNode> change) =>
        Given.Cluster(3).Server("orders-0-0", master => master.Believes[First] = change);

    /// <summary>Of a node in handshake nobody knows the slots.</summary>
    static ClusterNode Greeted(ClusterNode master) =>
        master with { Flags = master.Flags | ClusterNodeFlags.Handshake, Slots = SlotSet.Empty };

    static ClusterObservation JustStarted(ClusterObservation observation) =>
        observation with { ObservedSince = observation.At };
}
