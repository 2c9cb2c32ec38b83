using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Failover;

/// <summary>
/// How a lost master is replaced, waited for or refused. In most rows the process of orders-0-0 is proven to have
/// ended; <see cref="ProofOfEndTests"/> has what proves that.
/// </summary>
public sealed class PromoteReplicasTests
{
    const string ByVotes = "promote orders-0-1 in place of orders-0-0 by votes";
    const string WithoutVotes = "promote orders-0-1 in place of orders-0-0 without votes";
    const string DespiteLoss = "promote orders-0-1 in place of orders-0-0 without votes, although it may lack writes";
    const string Promoting = "waits: Promoting";

    static readonly RuleTable Table = new(Plan)
    {
        // who is lost
        { "all masters answer", Given.Cluster(3) },
        { "a lost master had no replica", Given.Cluster(3, replicas: 0).Ended("orders-0-0") },
        { "a master ended", Lost(), ByVotes, Promoting },
        {
            "a master ended, and its only replica is kept out of elections",
            Lost().Server("orders-0-1", replica => replica.Flags = ClusterNodeFlags.NoFailover),
            ByVotes,
            Promoting
        },
        {
            "another server has taken over the slots of a lost master",
            Lost(replicas: 2).Server("orders-0-1", elected => (elected.Follows, elected.Slots) = (null, FirstThird))
        },
        { "the StatefulSet that failovers are noted on is missing", Lost().Observed(WithoutStatefulSets) },

        // a master that answers without its keys
        { "a master restarted without its keys", Emptied(), ByVotes, Promoting },
        { "a master restarted with its keys", Emptied().Server("orders-0-0", master => master.Keys = 100) },
        {
            "a user emptied a master that has run for over a minute",
            Emptied().Server("orders-0-0", master => master.Info["uptime_in_seconds"] = "61")
        },
        {
            "a replica has copied the empty master already",
            Emptied().Server("orders-0-1", replica => replica.Info["master_link_status"] = "up")
        },
        {
            "the replica of an empty master has no keys either",
            Emptied().Server("orders-0-1", replica => replica.Keys = 0)
        },
        {
            "the replica of an empty master restarted after it",
            Emptied().Server("orders-0-1", replica => replica.Info["uptime_in_seconds"] = "4")
        },

        // nothing says that the process ended
        { "a silent master may live", Given.Cluster(3).Silent("orders-0-0"), "waits: AwaitingElection" },
        {
            "a silent master may live, and without it there is no majority",
            Given.Cluster(2).Silent("orders-0-0"),
            "waits: AwaitingProof"
        },

        // one failover at a time
        {
            "two masters ended, and the others are a majority",
            Given.Cluster(5).Ended("orders-0-0").Ended("orders-1-0"),
            ByVotes,
            Promoting,
            Promoting
        },
        {
            "a replica of another shard was asked within the last second",
            Lost().Failover("orders-1-1", "orders-1-0", secondsAgo: 0.9),
            Promoting
        },
        {
            "a replica of another shard was asked over a second ago",
            Lost().Failover("orders-1-1", "orders-1-0", secondsAgo: 1.1),
            ByVotes,
            Promoting
        },

        // which replica
        {
            "the second replica has more of the data",
            Lost(replicas: 2).Server("orders-0-2", replica => replica.Info["slave_repl_offset"] = "1001"),
            "promote orders-0-2 in place of orders-0-0 by votes",
            Promoting
        },
        {
            "the first of two replicas is being deleted",
            Lost(replicas: 2).Server("orders-0-1", replica => replica.IsTerminating = true),
            "promote orders-0-2 in place of orders-0-0 by votes",
            Promoting
        },
        {
            "the replica with more of the data is being deleted",
            Lost(replicas: 2).Server(
                "orders-0-1", replica => (replica.IsTerminating, replica.Info["slave_repl_offset"]) = (true, "2000")),
            ByVotes,
            Promoting
        },
        { "the last copy is being deleted", Candidate(replica => replica.IsTerminating = true), ByVotes, Promoting },
        {
            "the only replica is being deleted, and has a volume",
            Lost(storage: "1Gi").Server("orders-0-1", replica => replica.IsTerminating = true),
            ByVotes,
            Promoting
        },
        {
            "the only replica is being deleted, and has no keys",
            Candidate(replica => (replica.IsTerminating, replica.Keys) = (true, 0)),
            Promoting
        },
        { "the only replica is loading", Candidate(replica => replica.Info["loading"] = "1"), Promoting },
        {
            "a replica that just started claims slots that have moved to another master",
            Candidate(replica =>
            {
                replica.Info["uptime_in_seconds"] = "14";
                replica.Believes["orders-0-0"] = master => master with { Slots = SlotSet.Full };
            }),
            Promoting
        },
        {
            "a replica that has run for long takes slots of another master for its master's",
            Candidate(replica => replica.Believes["orders-0-0"] = master => master with { Slots = SlotSet.Full }),
            ByVotes,
            Promoting
        },
        {
            "a replica that just started knows which slots its master had",
            Candidate(replica => replica.Info["uptime_in_seconds"] = "14"),
            ByVotes,
            Promoting
        },

        // whether the replica still hears from the master
        { "a port refuses connections", Refusing(), ByVotes, Promoting },
        {
            "a port refuses connections, and the replica still hears from the master",
            StillHeard(Refusing()),
            Promoting
        },
        {
            "a replica still hears from a master that the others have marked as failed",
            StillHeard(Refusing()).Server("orders-0-0", master => master.HasFailed = true),
            ByVotes,
            Promoting
        },
        { "a replica has not noticed yet that its master ended", StillHeard(Lost()), ByVotes, Promoting },
        { "the master's container has started anew", StartedAnew(), ByVotes, Promoting },
        { "the master's container has started anew, and its replica hears it", StillHeard(StartedAnew()), Promoting },

        // how much of the data the replica has
        {
            "a replica lost its master long ago, and was not in sync when that last answered",
            OutOfTouch(Lost()),
            DespiteLoss,
            Promoting
        },
        {
            "a replica lost its master long ago, and was in sync when that last answered",
            Candidate(replica => replica.Info["master_link_down_since_seconds"] = "1000"),
            ByVotes,
            Promoting
        },
        {
            "a replica lost its master long ago, which is when that ended",
            OutOfTouch(Given.Cluster(3).Ended("orders-0-0", secondsAgo: 985)),
            ByVotes,
            Promoting
        },
        {
            "a replica lost its master as long ago as Redis allows",
            OutOfTouch(Lost(), seconds: 160),
            ByVotes,
            Promoting
        },
        {
            "the replica with most of the data was never in sync, and another one was",
            NeverInSync(Lost(replicas: 2)).Server("orders-0-1", replica => replica.Info["slave_repl_offset"] = "2000"),
            "promote orders-0-2 in place of orders-0-0 by votes",
            Promoting
        },

        // no server has more, and there are no volumes
        { "the only replica was never in sync", NeverInSync(Lost()), DespiteLoss, Promoting },
        {
            "the only replica was never in sync, and the end of the master is not proven",
            NeverInSync(Refusing()),
            "waits: AwaitingProof"
        },
        {
            "the only replica was never in sync, and the user decides about lost majorities",
            NeverInSync(Lost()).MadeFrom(WithManualRecovery),
            "waits: AwaitingProof"
        },
        {
            "the only replica was never in sync, and was asked a moment ago",
            NeverInSync(Lost()).Failover("orders-0-1", "orders-0-0", secondsAgo: 4),
            Promoting
        },
        {
            "the only replica was never in sync, and the master is restarting with its append-only file",
            NeverInSync(Lost().MadeFrom(WithAppendOnlyFile)),
            "waits: AwaitingMaster"
        },

        // the volume of the master has more
        {
            "the only replica was never in sync, and the master is restarting on its volume",
            NeverInSync(Lost(storage: "1Gi")),
            "waits: AwaitingMaster"
        },
        {
            "the only replica was never in sync, and the master does not start on its volume",
            NeverInSync(Lost(storage: "1Gi")).Server("orders-0-0", master => master.Container = Crashing),
            "refuses: StaleReplica"
        },
        {
            "a replica lacks writes of a master that is restarting on its volume",
            Lost(storage: "1Gi").Observed(WithMissingBytes),
            "waits: AwaitingMaster"
        },
        {
            "a replica lacks writes of a master without a volume",
            Lost().Observed(WithMissingBytes),
            ByVotes,
            Promoting
        },

        // votes cannot be had yet
        {
            "only one master of three knows the replica",
            Lost().Server("orders-1-0", voter => voter.Believes["orders-0-1"] = _ => null),
            Promoting
        },
        {
            "a replica has not heard of the last epoch",
            Candidate(replica => replica.CurrentEpoch = 2),
            Promoting
        },
        { "a replica asks for votes on its own", StandsOnItsOwn(Lost(), silentFor: 35), Promoting },
        {
            "a replica asked for votes on its own, and was not elected in time",
            StandsOnItsOwn(Lost(), silentFor: 36),
            WithoutVotes,
            Promoting
        },
        {
            "a replica asked for votes on its own, was not elected in time, and the master may live",
            StandsOnItsOwn(Refusing(), silentFor: 36),
            Promoting
        },
        {
            "a replica asked for votes on its own, was not elected in time, and the user decides about lost majorities",
            StandsOnItsOwn(Lost(), silentFor: 36).MadeFrom(WithManualRecovery),
            Promoting
        },
        {
            "a replica has asked for votes before, and must not do so on its own",
            StandsOnItsOwn(Lost(), silentFor: 35)
                .Server("orders-0-1", replica => replica.Flags = ClusterNodeFlags.NoFailover),
            WithoutVotes,
            Promoting
        },
        {
            "a replica stood in an election a minute ago",
            Candidate(replica => StoodBefore(replica, secondsAgo: 60)),
            WithoutVotes,
            Promoting
        },
        {
            "a replica stood in an election over a minute ago",
            Candidate(replica => StoodBefore(replica, secondsAgo: 62)),
            ByVotes,
            Promoting
        },
        {
            "a replica stood in an election a minute ago, and the end of the master is not proven",
            Refusing().Server("orders-0-1", replica => StoodBefore(replica, secondsAgo: 60)),
            Promoting
        },
        {
            "a replica was asked four seconds ago",
            Lost().Failover("orders-0-1", "orders-0-0", secondsAgo: 4),
            Promoting
        },
        {
            "a replica was asked six seconds ago, and never asked for votes",
            Lost().Failover("orders-0-1", "orders-0-0", secondsAgo: 6),
            ByVotes,
            Promoting
        },
        {
            "a replica was asked six seconds ago, and has restarted since, so it may have got votes",
            Candidate(replica => replica.Info["uptime_in_seconds"] = "4")
                .Failover("orders-0-1", "orders-0-0", secondsAgo: 6),
            WithoutVotes,
            Promoting
        },
        {
            "a replica was asked six seconds ago, and asked for votes in vain",
            Candidate(replica => replica.VoteRequests = 1).Failover("orders-0-1", "orders-0-0", secondsAgo: 6),
            WithoutVotes,
            Promoting
        },

        // no majority is left
        { "one master of two ended", Lost(shards: 2), WithoutVotes, Promoting },
        { "the only master ended", Lost(shards: 1), WithoutVotes, Promoting },
        { "one master of two may have ended", Refusing(shards: 2), "waits: AwaitingProof" },
        {
            "one master of two ended, and the user decides about lost majorities",
            Lost(shards: 2).MadeFrom(WithManualRecovery),
            "refuses: QuorumLost"
        },
        {
            "one master of two ended, and a silent replica of it may have more of the data",
            Lost(shards: 2, replicas: 2).Silent("orders-0-2"),
            "waits: AwaitingProof"
        },
        {
            "one master of two ended, and so did another replica of it",
            Lost(shards: 2, replicas: 2).Ended("orders-0-2"),
            WithoutVotes,
            Promoting
        },
        {
            "one master of two ended, and a replica was asked a moment ago",
            Lost(shards: 2).Failover("orders-0-1", "orders-0-0", secondsAgo: 4),
            Promoting
        },
    };

    static SlotSet FirstThird => SlotPartition.Split(3)[0];

    static V1ContainerStatus Crashing => new()
    {
        Name = ClusterNames.RedisContainer,
        State = new V1ContainerState { Waiting = new V1ContainerStateWaiting { Reason = "CrashLoopBackOff" } },
        LastState = new V1ContainerState { Terminated = new V1ContainerStateTerminated() },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    /// <summary>Without the password, <c>redis-cli</c> alone would be refused.</summary>
    [Fact]
    public void The_command_for_users_logs_in_where_clients_have_to()
    {
        var lost = Given.Cluster(2).Silent("orders-0-0");
        Assert.Contains("-- redis-cli CLUSTER FAILOVER TAKEOVER", Message(lost), StringComparison.Ordinal);
        lost.MadeFrom(spec => spec with { Auth = new RedisClusterAuth { Enabled = true } });
        Assert.Contains("| query $POD_IP $data_port'", Message(lost), StringComparison.Ordinal);

        static string Message(Given given) => PromoteReplicas.Plan(given.Build()).Waits[0].Message;
    }

    /// <summary>The rule, with steps that also tell whether they take votes.</summary>
    static RuleResult Plan(ClusterView view)
    {
        var result = PromoteReplicas.Plan(view);
        return result with { Steps = [.. result.Steps.Cast<PromoteReplica>().Select(AddMode)] };

        static PromoteReplica AddMode(PromoteReplica step) => step with
        {
            MasterName = step.MasterName
                + (step.Mode == FailoverMode.Force ? " by votes" : " without votes")
                + (step.DataLossRisk is null ? "" : ", although it may lack writes"),
        };
    }

    /// <summary>The process of orders-0-0 has ended.</summary>
    static Given Lost(int shards = 3, int replicas = 1, string? storage = null) =>
        Given.Cluster(shards, replicas, storage).Ended("orders-0-0");

    static Given StartedAnew() => Lost().Server("orders-0-0", master => master.Container = new V1ContainerStatus
    {
        Name = ClusterNames.RedisContainer,
        RestartCount = 1,
        Started = false,
        State = new V1ContainerState { Running = new V1ContainerStateRunning() },
    });

    static Given Candidate(Action<GivenServer> change) => Lost().Server("orders-0-1", change);

    /// <summary>Nothing listens on the port of orders-0-0: a sign that it ended, and no proof.</summary>
    static Given Refusing(int shards = 3) =>
        Given.Cluster(shards).Silent("orders-0-0").Pod("orders-0-0", pod => pod with { RefusesConnections = true });

    /// <summary>orders-0-0 restarted without its keys, and its replica has not copied that yet.</summary>
    static Given Emptied() => Given.Cluster(3)
        .Server("orders-0-0", master =>
        {
            master.Keys = 0;
            master.Info["uptime_in_seconds"] = "5";
        })
        .Server("orders-0-1", replica =>
        {
            replica.Info["master_link_status"] = "down";
            replica.Info["master_link_down_since_seconds"] = "5";
        });

    static Given StillHeard(Given given) =>
        given.Server("orders-0-1", replica => replica.Info["master_link_status"] = "up");

    static Given NeverInSync(Given given) =>
        given.Server("orders-0-1", replica => replica.Info["master_link_down_since_seconds"] = "-1");

    static Given OutOfTouch(Given given, int seconds = 1000) => given.Server("orders-0-1", replica =>
    {
        replica.Info["master_link_down_since_seconds"] = $"{seconds}";
        replica.Noted = note => note with { IsInSync = false };
    });

    static Given StandsOnItsOwn(Given given, int silentFor) => given
        .Server("orders-0-0", master => master.HasFailed = true)
        .Server("orders-0-1", replica =>
        {
            replica.VoteRequests = 1;
            replica.Info["master_link_down_since_seconds"] = $"{silentFor}";
        });

    static void StoodBefore(GivenServer replica, double secondsAgo)
    {
        replica.VoteRequests = 1;
        replica.Noted = note => note with { LastElection = (1, Given.Now.AddSeconds(-secondsAgo)) };
    }

    static RedisClusterSpec WithManualRecovery(RedisClusterSpec spec) =>
        spec with { Recovery = new RedisClusterRecovery { QuorumLoss = QuorumLossPolicy.Manual } };

    static RedisClusterSpec WithAppendOnlyFile(RedisClusterSpec spec) => spec with
    {
        Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) { ["appendonly"] = "yes" },
    };

    static ClusterObservation WithoutStatefulSets(ClusterObservation observation) =>
        observation with { Objects = observation.Objects with { StatefulSets = [] } };

    static ClusterObservation WithMissingBytes(ClusterObservation observation) =>
        observation with { MissingBytes = new SortedDictionary<NodeId, long> { [new GivenServer(0, 1).Id] = 10 } };
}
