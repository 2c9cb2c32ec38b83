using System.Net;
using Slotwise.Simulation.Redis.Server;
using static Slotwise.Simulation.Reconciles.Fencing.FencedRun;

namespace Slotwise.Simulation.Reconciles.Fencing;

/// <summary>The promises of spec.recovery.nodeLoss: Fast, in simulated time.</summary>
public sealed class NodeLossTests
{
    readonly FencedRun _run = new();

    [Theory]
    [InlineData(1, 1, true, true)]
    [InlineData(1, 1, false, true)]
    [InlineData(1, 2, true, true)]
    [InlineData(2, 1, true, true)]
    [InlineData(3, 1, true, true)]
    public void A_cut_off_master_stops_within_3_s_and_is_replaced_within_5_s(
        int shards, int replicas, bool inward, bool outward) => _run.Run(shards, replicas, async () =>
    {
        var (master, _) = _run.Shard(0);
        var siblings = _run.World.Redis.Running.Where(server => server.View.Master == master).ToList();

        _run.Cut([master.Address], inward, outward);
        await _run.WatchAsync(3);
        _run.Expect(!Writes(master), "the master still takes writes");
        await _run.WatchAsync(2);

        var successor = Assert.Single(siblings, Writes);
        await _run.HealAsync();
        Assert.Same(successor, master.View.Master);
    });

    /// <summary>Commands of 300 ms can make ten ticks last 4 s. The cut comes shortly before a count.</summary>
    [Fact]
    public void A_saturated_master_is_replaced_only_when_its_fence_has_closed() => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);
        master.Replication.CronPeriod = TimeSpan.FromSeconds(4);
        await RunCommandsAsync(25);

        _run.Cut([master.Address]);
        await RunCommandsAsync(40);

        _run.Expect(Writes(replica), "the replica takes no writes");

        async Task RunCommandsAsync(int count)
        {
            for (var command = 0; command < count; command++)
            {
                master.IsPaused = true;
                await _run.WatchAsync(0.295);
                master.IsPaused = false;
                await _run.WatchAsync(0.005);
            }
        }
    });

    [Fact]
    [Trait("Suite", "Long")]
    public void A_cut_that_heals_around_the_promotion_makes_no_second_writer()
    {
        var replaced = Enumerable.Range(0, 10).Count(index =>
        {
            var (run, isReplaced) = (new FencedRun((ulong)index), false);
            run.Run(1, 1, async () =>
            {
                var (master, replica) = run.Shard(0);
                run.Cut([master.Address]);
                await run.WatchAsync(3.8 + (index * 0.1));
                await run.HealAsync();
                isReplaced = Writes(replica);
            });
            return isReplaced;
        });

        Assert.InRange(replaced, 1, 9);
    }

    [Theory]
    [InlineData(0.7, 0.3)]
    [InlineData(2, 0.5)]
    [InlineData(3.5, 1.5)]
    [Trait("Suite", "Long")]
    public void A_link_that_flaps_and_then_fails_keeps_its_fence(double down, double up) => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);
        for (var round = 0; round < 5; round++)
        {
            _run.Cut([master.Address]);
            await _run.WatchAsync(down);
            _run.World.Network.MendAll();
            await _run.WatchAsync(up);
        }

        // A server that has missed its majority for cluster-node-timeout waits 5 s before it serves.
        _run.Cut([master.Address]);
        await _run.WatchAsync(11);

        _run.Expect(Writes(replica), "the replica takes no writes");
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_majority_of_masters_is_replaced_and_a_replica_among_them_keeps_its_master_fenced(bool hasReplica) =>
        _run.Run(3, 1, async () =>
        {
            var (first, second, third) = (_run.Shard(0), _run.Shard(1), _run.Shard(2));

            _run.Cut([first.Master.Address, second.Master.Address, hasReplica ? third.Replica.Address : "nobody"]);
            await _run.WatchAsync(5);
            _run.Expect(Writes(first.Replica) && Writes(second.Replica), "a master is not replaced");
            await _run.WatchAsync(40);

            Assert.Equal((!hasReplica, hasReplica), (Writes(third.Master), Writes(third.Replica)));
            Assert.Equal(hasReplica ? "RefusingWrites" : "Unprotected", _run.World.ConditionOf("Fenced")!.Reason);
            await _run.HealAsync();
            _run.Expect(
                Writes(first.Replica) && Writes(second.Replica) && Writes(third.Replica) == hasReplica,
                "a master that took writes during the cut has lost its slots");
        });

    [Fact]
    [Trait("Suite", "Long")]
    public void A_majority_that_can_go_on_writing_is_not_replaced() => _run.Run(3, 2, async () =>
    {
        var (first, second) = (_run.Shard(0), _run.Shard(1));

        _run.Cut([first.Master.Address, second.Master.Address, second.Replica.Address]);
        await _run.WatchAsync(30);

        Assert.Equal(3, _run.World.Redis.Running.Count(server => server.View.IsMaster));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_frozen_master_is_left_alone_even_if_its_node_then_falls_silent(bool isCut) =>
        _run.Run(1, 1, async () =>
        {
            var (master, replica) = _run.Shard(0);

            master.IsPaused = true;
            await _run.WatchAsync(2);
            _run.Cut(isCut ? [master.Address] : []);
            await _run.WatchAsync(8);
            master.IsPaused = false;
            await _run.HealAsync();

            Assert.Same(master, replica.View.Master);
        });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_operator_that_is_cut_off_neither_promotes_nor_lifts(bool isWithMaster) => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);

        _run.Cut([_run.Operator, isWithMaster ? master.Address : replica.Address]);
        await _run.WatchAsync(20);

        _run.Expect(!Writes(master) && !Writes(replica), "a server takes writes");
    });

    [Fact]
    public void A_master_that_only_the_operator_misses_serves_on() => _run.Run(1, 1, async () =>
    {
        var (master, _) = _run.Shard(0);

        _run.World.Network.Cut(_run.Operator, master.Address);
        await _run.WatchAsync(20);

        Assert.Equal((true, 0), (Writes(master), _run.RefusedFor));
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Long")]
    public void Of_two_servers_that_the_operator_reaches_the_one_with_the_majority_writes(bool isMasterAlone) =>
        _run.Run(3, 1, async () =>
        {
            var (master, replica) = _run.Shard(0);
            var alone = isMasterAlone ? master : replica;

            _run.Cut([alone.Address]);
            _run.World.Network.Mend(_run.Operator, alone.Address);
            await _run.WatchAsync(12);
            Assert.Equal(!isMasterAlone, Writes(master));
            await _run.WatchAsync(20);

            Assert.Equal(isMasterAlone, Writes(replica));
        });

    [Fact]
    public void The_next_operator_promotes_by_the_note() => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);

        _run.World.Operator.Crash();
        _run.Cut([master.Address]);
        await _run.WatchAsync(7);
        _run.Expect(!Writes(replica), "the master may be saturated, and is replaced too early");
        await _run.WatchAsync(3);

        _run.Expect(Writes(replica), "the replica takes no writes");
    });

    [Fact]
    public void An_operator_that_stops_before_the_fence_has_closed_promotes_nobody() => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);
        _run.Cut([master.Address]);
        await _run.WatchAsync(2.5);

        _run.World.Operator.Stop();
        await _run.WatchAsync(10);
        _run.Expect(!Writes(replica), "the replica was promoted without an operator");

        // The replica has counted the cluster as down by then, and so waits 5 s after its promotion.
        _run.World.Operator.Start();
        await _run.WatchAsync(15);
        _run.Expect(Writes(replica), "the next operator has not promoted the replica");
    });

    [Theory]
    [InlineData("killed", 1)]
    [InlineData("frozen", 0)]
    [InlineData("cut off", 0)]
    [Trait("Suite", "Long")]
    public void A_lost_replica_costs_at_most_a_second(string fate, double most) => _run.Run(3, 1, async () =>
    {
        var (_, replica) = _run.Shard(0);

        replica.IsPaused = fate == "frozen";
        _run.Cut(fate == "cut off" ? [replica.Address] : []);
        if (fate == "killed")
        {
            replica.Kill();
        }

        await _run.WatchAsync(10);

        Assert.InRange(_run.RefusedFor, 0, most);
    });

    [Theory]
    [InlineData("""{"spec":{"terminationGracePeriodSeconds":99}}""")]
    [InlineData("""{"spec":{"announce":"ServiceAddresses"}}""")]
    [InlineData("""{"spec":{"replicasPerShard":2}}""")]
    [Trait("Suite", "Long")]
    public void A_planned_change_refuses_no_write(string patch) => _run.Run(1, 1, async () =>
    {
        await _run.ChangeAsync(patch);
        await _run.WatchAsync(90);

        _run.Expect(_run.RefusedFor == 0, "writes were refused");
        _run.Expect(_run.IsFenced, $"{_run.World.ConditionOf("Fenced")}");
    });

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_pod_that_is_deleted_without_an_operator_refuses_no_write(bool isMaster) => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);

        _run.World.Operator.Stop();
        await _run.DeleteAsync(isMaster ? master : replica);
        await _run.WatchAsync(15);

        Assert.Equal((true, 0), (Writes(isMaster ? replica : master), _run.RefusedFor));
    });

    [Fact]
    public void A_planned_change_waits_while_its_fence_cannot_be_lifted() => _run.Run(1, 1, async () =>
    {
        var api = _run.World.Kubernetes.Api;
        api.Choose = request => request is { Kind: "statefulsets", Verb: "get" or "patch" }
            ? new() { Code = HttpStatusCode.InternalServerError }
            : null;

        await _run.ChangeAsync("""{"spec":{"announce":"ServiceAddresses"}}""");
        await _run.WatchAsync(30);
        _run.Expect(!_run.World.Redis.Running.Any(AnnouncesService), "a server has changed its address");
        api.Choose = null;
        await _run.World.UntilAsync(() => _run.World.Redis.Running.All(AnnouncesService), within: 200);

        static bool AnnouncesService(ServerProcess server) =>
            server.Config.Find("cluster-announce-ip") != server.Address;
    });

    [Fact]
    public void A_mistake_elsewhere_in_the_spec_lifts_no_fence() => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);
        await _run.ChangeAsync("""{"spec":{"config":{"Max Memory":1}}}""");
        await _run.WatchAsync(3);
        Assert.Equal("True", _run.World.ConditionOf("Stalled")!.Status);

        _run.Cut([master.Address]);
        await _run.WatchAsync(5);

        _run.Expect(Writes(replica), "the replica takes no writes");
    });

    [Fact]
    public void The_mode_is_switched_off_and_on_without_a_restart() => _run.Run(1, 1, async () =>
    {
        var (master, replica) = _run.Shard(0);

        await _run.ChangeAsync("""{"spec":{"recovery":{"nodeLoss":null}}}""");
        await _run.WatchAsync(40);
        Assert.Equal((0, 10), (master.Config.MinReplicasToWrite, master.Config.MinReplicasMaxLag));
        Assert.Null(_run.World.ConditionOf("Fenced"));
        await _run.ChangeAsync("""{"spec":{"recovery":{"nodeLoss":"Fast"}}}""");
        await _run.WatchAsync(40);

        Assert.Equal((true, 0, (master, replica)), (_run.IsFenced, _run.RefusedFor, _run.Shard(0)));
    });
}
