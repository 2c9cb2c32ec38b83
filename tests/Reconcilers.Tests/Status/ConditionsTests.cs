using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Tests.Status;

/// <summary>What the conditions say after a pass in which no step was refused or failed.</summary>
public sealed class ConditionsTests
{
    static readonly string[] Healthy =
    [
        "Ready is True: Ready",
        "Reconciling is False: Settled",
        "Stalled is False: NotStalled",
        "SlotsCovered is True: Covered",
        "ReplicasInSync is True: InSync",
        "Balanced is True: Balanced",
        "QuorumSafe is True: Spread",
    ];

    /// <summary>The conditions that differ from those of a healthy cluster.</summary>
    static readonly RuleTable Table = new(view => Report(view).Except(Healthy))
    {
        { "all is well", Given.Cluster(3) },

        // ---- Ready, Reconciling, Stalled
        {
            "the cluster is new",
            Given.Cluster(3).NeverFormed().Servers(server =>
                (server.Slots, server.Follows, server.Keys) = (SlotSet.Empty, null, 0)),
            "Ready is False: Forming",
            "Reconciling is True: Working",
            "SlotsCovered is False: Uncovered",
            "ReplicasInSync is False: OutOfSync",
            "Balanced is False: Unbalanced",
            "QuorumSafe is False: TooFewMasters"
        },
        {
            "a replica does not answer",
            Given.Cluster(3).Silent("orders-1-1"),
            "Ready is False: WaitingForPods",
            "Reconciling is True: WaitingForPods",
            "ReplicasInSync is False: OutOfSync",
            "QuorumSafe is False: NoReplicaElsewhere"
        },
        {
            "the spec is invalid, and the cluster serves",
            Given.Cluster(3).Wants(Configured("port", 7000)),
            "Stalled is True: InvalidSpec"
        },
        {
            "the spec is invalid, and a replica does not answer",
            Given.Cluster(3).Wants(Configured("port", 7000)).Silent("orders-1-1"),
            "Ready is False: InvalidSpec",
            "Stalled is True: InvalidSpec",
            "Reconciling is True: WaitingForPods",
            "ReplicasInSync is False: OutOfSync",
            "QuorumSafe is False: NoReplicaElsewhere"
        },
        {
            "a healthy cluster is paused",
            Given.Cluster(3).Wants(spec => spec with { Paused = true }),
            "Reconciling is False: Paused"
        },
        {
            "a cluster is paused, and a replica does not answer",
            Given.Cluster(3).Wants(spec => spec with { Paused = true }).Silent("orders-1-1"),
            "Ready is False: Paused",
            "Reconciling is False: Paused",
            "ReplicasInSync is False: OutOfSync",
            "QuorumSafe is False: NoReplicaElsewhere"
        },
        {
            "pods are to be replaced",
            Given.Cluster(3).Wants(spec => spec with { Image = "redis:7.2" }),
            "Ready is False: Updating",
            "Reconciling is True: Updating"
        },
        {
            "pods are to be replaced, and updates are paused",
            Given.Cluster(3).Wants(spec => spec with
            {
                Image = "redis:7.2",
                Update = new RedisClusterUpdate { Paused = true },
            }),
            "Reconciling is False: UpdatePaused"
        },
        {
            "replicas are to be removed",
            Given.Cluster(3, replicas: 2).Wants(spec => spec with { ReplicasPerShard = 1 }),
            "Ready is False: FewerReplicas",
            "Reconciling is True: FewerReplicas"
        },

        // ---- SlotsCovered
        {
            "a master does not know the owner of a slot",
            Given.Cluster(3).Server("orders-0-0", master =>
                master.Believes["orders-1-0"] = other => other with { Slots = SlotSet.Empty }),
            "Ready is False: Agreeing",
            "Reconciling is True: Agreeing",
            "SlotsCovered is False: Disagreement"
        },

        {
            "a node does not know which master a replica follows",
            Given.Cluster(3).Server("orders-0-0", master =>
                master.Believes["orders-1-1"] = replica => replica with { MasterId = null }),
            "Ready is False: Agreeing",
            "Reconciling is True: Agreeing"
        },

        // ---- ReplicasInSync
        {
            "no replicas are wanted",
            Given.Cluster(3, replicas: 0),
            "ReplicasInSync is True: NoReplicas",
            "QuorumSafe is False: NoReplicaElsewhere"
        },
        {
            "a replica copies its master",
            Given.Cluster(3).Server("orders-1-1", replica => replica.Info["master_sync_in_progress"] = "1"),
            "Ready is False: Synchronizing",
            "Reconciling is True: Synchronizing",
            "ReplicasInSync is False: OutOfSync",
            "QuorumSafe is False: NoReplicaElsewhere"
        },

        {
            "a replica does not answer, and one that is to be removed is in sync",
            Given.Cluster(3, replicas: 2).Wants(spec => spec with { ReplicasPerShard = 1 }).Silent("orders-1-1"),
            "Ready is False: WaitingForPods",
            "Reconciling is True: WaitingForPods",
            "ReplicasInSync is False: OutOfSync"
        },

        // ---- Balanced
        {
            "a shard owns 300 slots too many",
            Given.Cluster(3).Server("orders-0-0", Owns("0-5760")).Server("orders-1-0", Owns("5761-10922")),
            "Ready is False: Rebalancing",
            "Reconciling is True: Rebalancing",
            "Balanced is False: Unbalanced"
        },
        {
            "a shard owns 100 slots too many, which is tolerated",
            Given.Cluster(3).Server("orders-0-0", Owns("0-5560")).Server("orders-1-0", Owns("5561-10922"))
        },
        {
            "servers are moving the last slots that are in the wrong place",
            Given.Cluster(3)
                .Server("orders-0-0", Owns("0-5760"))
                .Server("orders-1-0", Owns("5761-10922"))
                .Server("orders-0-0", master => master.Jobs = [Job("5461-5760", master.Id, NodeOf(1))]),
            "Ready is False: Rebalancing",
            "Reconciling is True: Moving",
            "Balanced is False: Unbalanced"
        },
        {
            "a shard that is to be removed still owns its last slots",
            Given.Cluster(4)
                .Wants(spec => spec with { Shards = 3 })
                .Server("orders-0-0", Owns("0-5460"))
                .Server("orders-1-0", Owns("5461-10922"))
                .Server("orders-2-0", Owns("10923-16373"))
                .Server("orders-3-0", Owns("16374-16383")),
            "Ready is False: ScalingIn",
            "Reconciling is True: ScalingIn"
        },
        {
            "slots are to move, and the user has to approve it",
            Given.Cluster(3)
                .MadeFrom(spec => spec with { Rebalance = new RedisClusterRebalance { Mode = RebalanceMode.Manual } })
                .Server("orders-0-0", Owns("0-5760"))
                .Server("orders-1-0", Owns("5761-10922")),
            "Balanced is False: AwaitingApproval"
        },

        // ---- QuorumSafe
        {
            "there are 2 shards",
            Given.Cluster(2),
            "QuorumSafe is False: TooFewShards"
        },
        {
            "a host runs 2 of 3 masters",
            Given.Cluster(3, replicas: 0).Server("orders-1-0", master => master.Host = "host-0"),
            "ReplicasInSync is True: NoReplicas",
            "QuorumSafe is False: OneHost"
        },
        {
            "a zone runs 2 of 3 masters",
            Given.Cluster(3, replicas: 0)
                .Host("host-0", host => host with { Zone = "a" })
                .Host("host-1", host => host with { Zone = "a" })
                .Host("host-2", host => host with { Zone = "b" }),
            "ReplicasInSync is True: NoReplicas",
            "QuorumSafe is False: OneZone"
        },
        {
            "there is only one zone",
            Given.Cluster(3)
                .Host("host-0", host => host with { Zone = "a" })
                .Host("host-1", host => host with { Zone = "a" })
                .Host("host-2", host => host with { Zone = "a" })
        },

        // ---- VolumeNearlyFull
        {
            "volumes have room",
            Given.Cluster(3, storage: "1Gi"),
            "VolumeNearlyFull is False: HasRoom"
        },
        {
            "a volume is nearly full",
            Given.Cluster(3, storage: "1Gi").Server("orders-1-0", server => server.Volume = VolumeLevel.NearlyFull),
            "VolumeNearlyFull is True: NearlyFull"
        },
        {
            "a volume is full, and another one nearly",
            Given.Cluster(3, storage: "1Gi")
                .Server("orders-0-0", server => server.Volume = VolumeLevel.NearlyFull)
                .Server("orders-1-0", server => server.Volume = VolumeLevel.Full),
            "VolumeNearlyFull is True: Full"
        },
        {
            "the server with the full volume does not answer any more",
            Given.Cluster(3, storage: "1Gi").Silent("orders-1-1").Observed(VolumeWasFull),
            "Ready is False: WaitingForPods",
            "Reconciling is True: WaitingForPods",
            "ReplicasInSync is False: OutOfSync",
            "QuorumSafe is False: NoReplicaElsewhere",
            "VolumeNearlyFull is True: Full"
        },
        {
            "a volume was full, and all servers answer",
            Given.Cluster(3, storage: "1Gi").Observed(VolumeWasFull),
            "VolumeNearlyFull is False: HasRoom"
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Say(string situation) => Table.Check(situation);

    [Fact]
    public void Of_a_healthy_cluster() => Assert.Equal(Healthy, Report(Given.Cluster(3).Build()));

    [Fact]
    public void Messages_say_what_is_the_case()
    {
        var full = Given.Cluster(3, storage: "1Gi").Server("orders-1-0", server => server.Volume = VolumeLevel.Full);
        var silent = Given.Cluster(1, 0).Silent("orders-0-0").Wants(spec => spec with { Tls = new() { SecretName = "tls" } });
        var cutOff = Given.Cluster(3).Server("orders-1-1", replica => replica.Info["master_link_status"] = "down");
        var copying = Given.Cluster(3).Server("orders-1-1", replica => replica.Info["master_sync_in_progress"] = "1");

        Assert.Contains("the volume of orders-1-0 is full (", Message(full, "VolumeNearlyFull"));
        Assert.DoesNotContain("nearly", Message(full, "VolumeNearlyFull"));
        Assert.Equal("no server answers", Message(silent, "Encrypted"));
        Assert.StartsWith("orders-1-1 is not connected to its master orders-1-0", Message(cutOff, "Reconciling"));
        Assert.StartsWith("orders-1-1 is copying the keys of orders-1-0", Message(copying, "Reconciling"));

        static string Message(Given given, string type)
        {
            var view = given.Build();
            return StatusBuilder.Build(view, Rules.Plan(view), []).Conditions.Single(condition => condition.Type == type).Message!;
        }
    }

    [Fact]
    public void Name_the_reason_of_a_refused_step() => Assert.Equal(
        ["Ready is False: BadConfig", "Stalled is True: BadConfig"],
        ReportAfter(StepOutcome.Refused("no", "BadConfig")));

    [Fact]
    public void Say_that_a_failed_step_is_tried_again() => Assert.Equal(
        ["Ready is False: NotReady", "Reconciling is True: Working"],
        ReportAfter(StepOutcome.Failed("no answer")));

    [Fact]
    public void Say_that_the_cluster_is_not_ready_while_clients_miss_keys()
    {
        var refusal = new Reconcilers.Planning.Refusal("KeysElsewhere", "no") { HidesKeys = true };
        var plan = Reconcilers.Planning.Plan.Empty with { Refusals = [refusal] };
        Assert.Equal(
            ["Ready is False: KeysElsewhere", "Stalled is True: KeysElsewhere"],
            StatusBuilder.Build(Given.Cluster(3).Build(), plan, []).Conditions.Select(Describe).Except(Healthy));
    }

    [Fact]
    public void Keep_the_time_of_their_last_transition()
    {
        var earlier = Given.Now.AddDays(-1);
        var view = Given.Cluster(3).Silent("orders-1-1").Observed(observation => WithStatus(
            observation,
            new V1Condition { Type = "Ready", Status = "True", LastTransitionTime = earlier },
            new V1Condition { Type = "SlotsCovered", Status = "True", LastTransitionTime = earlier })).Build();

        var conditions = StatusBuilder.Build(view, Rules.Plan(view), []).Conditions;

        Assert.Equal(Given.Now, conditions.Single(condition => condition.Type == "Ready").LastTransitionTime);
        Assert.Equal(earlier, conditions.Single(condition => condition.Type == "SlotsCovered").LastTransitionTime);
    }

    static IEnumerable<string> Report(ClusterView view) =>
        StatusBuilder.Build(view, Rules.Plan(view), []).Conditions.Select(Describe);

    /// <summary>After a pass in which only this step was left to do, while one master does not serve.</summary>
    static IEnumerable<string> ReportAfter(StepOutcome outcome)
    {
        var view = Given.Cluster(3).Server("orders-0-0", master => master.IsOk = false).Build();
        var step = new DeleteObject<V1PodDisruptionBudget>("default", "orders-0", "uid");
        var status = StatusBuilder.Build(view, Reconcilers.Planning.Plan.Empty, [(step, outcome)]);
        return status.Conditions.Select(Describe).Except(Healthy);
    }

    static string Describe(V1Condition condition) => $"{condition.Type} is {condition.Status}: {condition.Reason}";

    static Func<RedisClusterSpec, RedisClusterSpec> Configured(string name, IntOrString value) =>
        spec => spec with { Config = new Dictionary<string, IntOrString> { [name] = value } };

    static Action<GivenServer> Owns(string slots) => server => server.Slots = SlotSet.Parse(slots);

    static NodeId NodeOf(int shard) => new GivenServer(shard, 0).Id;

    static SlotMoveJob Job(string slots, NodeId source, NodeId target) => new(
        "job",
        SlotMoveMethod.ValkeyJob,
        IsExport: true,
        SlotSet.Parse(slots),
        source,
        target,
        SlotMoveJobState.InProgress,
        Message: "",
        UpdatedAt: null);

    static ClusterObservation VolumeWasFull(ClusterObservation observation) => WithStatus(
        observation,
        new V1Condition { Type = "VolumeNearlyFull", Status = "True", Reason = "Full", Message = "full" });

    static ClusterObservation WithStatus(ClusterObservation observation, params V1Condition[] conditions)
    {
        var status = new RedisClusterStatus { Conditions = conditions };
        return observation with { Cluster = observation.Cluster with { Status = status } };
    }
}
