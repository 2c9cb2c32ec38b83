using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;
using Slotwise.Redis.SlotMoves;
using static Slotwise.Reconcilers.Tests.Rollout.GivenUpdate;

namespace Slotwise.Reconcilers.Tests.Rollout;

public sealed class ReplaceOutdatedPodsTests
{
    const string Waits = "waits: Updating";
    const string HandsOver = "have orders-0-1 take over from orders-0-0";

    static readonly RuleTable Table = new(ReplaceOutdatedPods.Plan)
    {
        { "nothing is outdated", Given.Cluster(3) },
        { "updates are paused", NewImage(3, spec => spec with { Update = new() { Paused = true } }) },
        { "the new server could not read the masters' data", NewImage(3, spec => spec with { Image = "redis:6.2" }) },
        { "masters use more memory than new pods would have", NewImage(3, LessMemory).Servers(UsesMuchMemory) },

        // Which shard
        { "the lowest shard comes first", NewImage(3), Changes(0) },
        { "a shard that has begun is finished first", NewImage(3).Rolled(1), Replaces("orders-1-1") },
        { "a shard that is not whole comes first", NewImage(3).Server("orders-2-1", Unready), Changes(2) },
        { "a finished shard is not whole", NewImage(3).Rolled(0, 0, 1).Server("orders-0-0", Unready), Waits },
        {
            "neither a finished shard nor the lowest one is whole",
            NewImage(3).Rolled(1, 0, 1).Server("orders-1-1", Unready).Server("orders-0-1", Unready),
            Waits
        },
        {
            "a replica that is to be removed is not ready",
            NewImage(3, spec => spec with { ReplicasPerShard = 0 }).Server("orders-2-1", Unready),
            Changes(0)
        },
        { "a pod of the old template has just started", NewImage(3).Server("orders-2-1", Young), Changes(0) },
        { "a finished shard is whole", NewImage(3).Rolled(0, 0, 1), Changes(1) },
        { "the first pods of the template have just started", NewImage(3).Rolled(0, 0, 1).Servers(Young), Waits },
        {
            "a later pod has just started from a template that has worked for a while",
            NewImage(3).Rolled(0, 0, 1).Server("orders-0-0", Young),
            Changes(1)
        },
        {
            "a pod of the new template has crashed within the last minute",
            NewImage(3).Rolled(0, 0, 1).Server("orders-0-0", pod => pod.Container = Restarted(secondsAgo: 50)),
            Waits
        },
        {
            "a pod of the new template has crashed earlier",
            NewImage(3).Rolled(0, 0, 1).Server("orders-0-0", pod => pod.Container = Restarted(secondsAgo: 70)),
            Changes(1)
        },
        {
            "the clock of a host is far ahead",
            NewImage(3).Rolled(0, 0, 1).Server("orders-0-0", pod => pod.Container = Restarted(secondsAgo: -600)),
            Changes(1)
        },

        // How many shards
        { "two shards are allowed, and the template is new", NewImage(5, TwoShards), Changes(0) },
        {
            "two shards are allowed, and the template works",
            NewImage(5, TwoShards).Rolled(0, 0, 1),
            Changes(1), Changes(2)
        },
        { "two shards are allowed and would leave no majority", NewImage(4, TwoShards).Rolled(0, 0, 1), Changes(1) },
        { "there are two masters, so that one alone is no majority", NewImage(2).Rolled(0, 0, 1), Changes(1) },

        // Full volumes
        {
            "a volume is full before the shard has begun",
            NewImage(3, storage: "1Gi").Server("orders-0-1", server => server.Volume = VolumeLevel.Full),
            Changes(1), "waits: VolumeFull"
        },
        {
            "a volume is full after the shard has begun",
            NewImage(3, storage: "1Gi").Rolled(0).Server("orders-0-1", server => server.Volume = VolumeLevel.Full),
            "waits: VolumeFull"
        },

        // Which pod
        {
            "the StatefulSet controller has not seen the template",
            NewImage(3).Rolled(0).StatefulSet(0, set => set with { Metadata = set.Metadata with { Generation = 2 } }),
            Waits
        },
        { "a replica goes before its master", NewImage(3).Rolled(0), Replaces("orders-0-1") },
        {
            "the master has no memory to copy its keys to the next replica",
            NewImage(3).Rolled(0).NearsLimit("orders-0-0"),
            "refuses: NoMemoryForFork"
        },
        {
            "the update brings the memory that the master lacks",
            NewImage(3, MoreMemory).Rolled(0).NearsLimit("orders-0-0"),
            "raise the memory limit of orders-0-0 in place"
        },
        { "of two replicas the last goes first", NewImage(3, replicas: 2).Rolled(0), Replaces("orders-0-2") },
        {
            "a replica that is not ready goes first",
            NewImage(3, replicas: 2).Rolled(0).Server("orders-0-1", Unready),
            Replaces("orders-0-1")
        },
        { "only the master is outdated", NewImage(3).Rolled(0, 1), HandsOver },
        {
            "the old master has handed over",
            NewImage(3).Rolled(0, 1).Server("orders-0-0", HasHandedOver).Server("orders-0-1", HasTakenOver),
            Replaces("orders-0-0")
        },
        { "the only outdated pod does not answer", NewImage(3).Rolled(0, 0).Silent("orders-0-1"), Waits },
        { "the shard has no master", NewImage(3).Rolled(0).Silent("orders-0-0"), Waits },

        // Moving slots
        {
            "the master has an open slot",
            NewImage(3).Rolled(0).Server("orders-0-0", master => master.Migrating = [(0, "orders-1-0")]),
            Waits
        },
        {
            "the master receives a slot",
            NewImage(3).Rolled(0).Server("orders-0-0", master => master.Importing = [(16383, "orders-2-0")]),
            Waits
        },
        {
            "a replica has never heard that a slot was closed",
            NewImage(3).Rolled(0).Server("orders-0-1", replica => replica.Migrating = [(0, "orders-1-0")]),
            Replaces("orders-0-1")
        },
        {
            "a server moves slots in a job",
            NewImage(3).Rolled(0).Server("orders-0-0", Job(SlotMoveJobState.InProgress)),
            Waits
        },
        {
            "a job has ended",
            NewImage(3).Rolled(0).Server("orders-0-0", Job(SlotMoveJobState.Done)),
            Replaces("orders-0-1")
        },

        // What the other pods of the shard must have
        { "the new replica is not ready", NewImage(3).Rolled(0, 1).Server("orders-0-1", Unready), Waits },
        {
            "the new replica is still writing its append-only file",
            NewImage(3).Rolled(0, 1).Server("orders-0-1", WritesFile),
            Waits
        },
        {
            "an old replica is still writing its append-only file",
            NewImage(3, replicas: 2).Rolled(0).Server("orders-0-1", WritesFile),
            Replaces("orders-0-2")
        },
        {
            "the other replica is more than 1 MiB behind",
            NewImage(3, replicas: 2).Rolled(0).Server("orders-0-0", HasMovedOn),
            Waits
        },
        {
            "the old template keeps the master from being ready",
            NewImage(3).Rolled(0).Server("orders-0-0", Unready),
            HandsOver
        },
        {
            "the new master is not ready, and the old replica is",
            NewImage(3).Rolled(0, 0).Server("orders-0-0", Unready),
            Waits
        },
        {
            "neither the old nor the new replica is ready",
            NewImage(3, replicas: 2).Rolled(0, 1).Server("orders-0-1", Unready).Server("orders-0-2", Unready),
            Waits
        },
        {
            "one replica is not ready, and another is ready and out of sync",
            NewImage(3, replicas: 2).Rolled(0).Server("orders-0-1", Unready).Server("orders-0-2", IsOutOfSync),
            Waits
        },
        {
            "the old template keeps all pods from being ready",
            NewImage(3).Rolled(0).Servers(Unready),
            Replaces("orders-0-1")
        },
        {
            "neither pod is ready, and the master does not serve",
            NewImage(3).Rolled(0).Servers(Unready).Server("orders-0-0", server => server.IsOk = false),
            Waits
        },

        // A master that cannot hand over
        {
            "a master has slots and no keys yet",
            NewImage(3).Rolled(0, 1).Server("orders-0-0", master => master.Keys = 0),
            HandsOver
        },
        {
            "a master has neither slots nor keys",
            NewImage(3).Rolled(2, 1).Servers(WithoutShard2),
            Replaces("orders-2-0")
        },
        {
            "a master has no slots and still has keys",
            NewImage(3).Rolled(2, 1).Servers(WithoutShard2).Server("orders-2-0", master => master.Keys = 1),
            "waits: HandingOver"
        },
        {
            "a replica that is not wanted any more is removed first",
            NewImage(3, spec => spec with { ReplicasPerShard = 0 }).Rolled(0)
        },
        { "a master has no replica and no volume", NewImage(3, replicas: 0).Rolled(0), "refuses: WouldLoseKeys" },
        {
            "a master has no replica, and an append-only file without volume",
            NewImage(3, replicas: 0).Rolled(0).Server("orders-0-0", HasFile),
            "refuses: WouldLoseKeys"
        },
        {
            "a master has no replica and a volume without append-only file",
            NewImage(3, replicas: 0, storage: "1Gi").Rolled(0),
            "refuses: WouldLoseKeys"
        },
        {
            "a master has no replica, and could not write to its append-only file",
            NewImage(3, replicas: 0, storage: "1Gi").Rolled(0).Server("orders-0-0", HasFile)
                .Server("orders-0-0", master => master.Info["aof_last_write_status"] = "err"),
            "refuses: WouldLoseKeys"
        },
        {
            "a master has no replica, and all of its keys on a volume",
            NewImage(3, replicas: 0, storage: "1Gi").Rolled(0).Server("orders-0-0", HasFile),
            Replaces("orders-0-0")
        },
        {
            "a master has no replica, and not yet all of its keys on a volume",
            NewImage(3, replicas: 0, storage: "1Gi").Rolled(0).Server("orders-0-0", WritesFile),
            Waits
        },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static RedisClusterSpec TwoShards(RedisClusterSpec spec) => spec with { Update = new() { MaxParallelShards = 2 } };

    static void Unready(GivenServer server) => server.IsReady = false;

    static void Young(GivenServer server) => server.CreatedSecondsAgo = 5;

    static V1ContainerStatus Restarted(double secondsAgo) => new()
    {
        Name = ClusterNames.RedisContainer,
        Started = true,
        RestartCount = 1,
        State = new V1ContainerState
        {
            Running = new V1ContainerStateRunning { StartedAt = Given.Now.AddSeconds(-secondsAgo) },
        },
    };

    static void HasHandedOver(GivenServer server)
    {
        server.Follows = "orders-0-1";
        server.Slots = SlotSet.Empty;
    }

    static void HasTakenOver(GivenServer server)
    {
        server.Follows = null;
        server.Slots = SlotPartition.Split(3)[0];
    }

    static Action<GivenServer> Job(SlotMoveJobState state) => server => server.Jobs =
    [
        new("1", SlotMoveMethod.ValkeyJob, true, SlotSet.Of(0), Source: null, Target: null, state, "", UpdatedAt: null),
    ];

    static void IsOutOfSync(GivenServer server) => server.Info["master_link_status"] = "down";

    static void HasMovedOn(GivenServer server) => server.Info["master_repl_offset"] = "2000000";

    static void HasFile(GivenServer server) => server.Info["aof_enabled"] = "1";

    static void WritesFile(GivenServer server)
    {
        HasFile(server);
        server.Info["aof_rewrite_in_progress"] = "1";
    }

    static void WithoutShard2(GivenServer server)
    {
        var shares = SlotPartition.Split(3);
        if (server.Shard == 2)
        {
            server.Slots = SlotSet.Empty;
            server.Keys = 0;
        }
        else if (server.Pod == "orders-0-0")
        {
            server.Slots = shares[0].Union(shares[2]);
        }
    }
}
