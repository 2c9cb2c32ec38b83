using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>After one fault a move finishes by itself. What looks the same, but is a person's doing, is left to them.</summary>
public sealed class MoveFaultTests
{
    const string Departures = "slotwise.dev/departures";

    static readonly string[] Questions = ["KeyConflict", "StrayKeys", "UnexpectedKeys", "SlotConflict"];

    /// <summary>
    /// After five minutes the successor gets further slots, so that Redis does not demote the returning master.
    /// </summary>
    [Theory]
    [InlineData("redis:7.0", 2, "cut")]
    [InlineData("redis:7.0", 4, "freeze")]
    [InlineData("redis:7.0", 4, "fence")]
    [InlineData("redis:7.0", 4, "outlast")]
    [InlineData("valkey:8.1", 4, "cut")]
    public void A_target_returns_after_clients_have_changed_the_keys_that_it_was_importing(
        string image, int shards, string fault)
    {
        var world = Formed(image);
        var move = Interrupt(world, shards, move => Strike(world, move.Target, fault));
        var arrived = KeysIn(move.Target, move.Open);
        OutlastPatience(world, move.Target);
        var changes = Change(world, arrived, away: move.Target);
        if (fault == "fence")
        {
            move.Target.Config.Set([("min-replicas-to-write", "1")]);
            move.Target.Replication.DropReplicas();
        }
        else if (fault == "outlast")
        {
            // After an hour without replicas, a master takes a new replication ID.
            move.Target.Replication.Follow(move.Source.Address, 0);
            move.Target.Replication.Unfollow();
        }

        world.Network.MendAll();
        world.Wait(3);
        world.RestartOperator();

        AssertFinishes(world, shards, changes);
        Assert.True(image != "redis:7.0" || fault == "freeze" || world.Events.Exists(IsDeletion));
    }

    /// <summary>No other server learns that the target has taken the slots, until it returns and claims them.</summary>
    [Theory]
    [InlineData(2, "cut", 1)]
    [InlineData(2, "cut", 2)]
    [InlineData(2, "cut", 3)]
    [InlineData(2, "freeze", 1)]
    [InlineData(2, "freeze", 2)]
    [InlineData(2, "freeze", 3)]
    [InlineData(4, "cut", 2)]
    [InlineData(4, "cut", 3)]
    [InlineData(4, "freeze", 2)]
    [InlineData(4, "freeze", 3)]
    public void A_target_returns_that_failed_just_as_it_took_its_slots(int shards, string fault, int group)
    {
        var world = Formed("redis:7.0");
        var (groups, arrived) = (new List<SlotSet>(), new List<string>());
        ServerProcess? target = null;
        world.Writing = () =>
        {
            if (target is null && world.Commands is [.., var seen] && seen.Command.ArgumentText(3) == "NODE"
                && seen.Process.View.OpenSlots.Importing is var open && !groups.Exists(open.Overlaps)
                && (arrived = KeysIn(seen.Process, open)).Count > 2)
            {
                groups.Add(open);
                if (groups.Count == group)
                {
                    Strike(world, target = seen.Process, fault);
                }
            }
        };
        world.Change(spec => spec with { Shards = shards });
        world.RunUntil(() => target is not null, within: 120);
        world.Run(30);
        var changes = Change(world, arrived, away: target!);

        world.Hang(target!, false);
        world.Network.MendAll();

        AssertFinishes(world, shards, changes);
    }

    /// <summary>Which of two masters wins a tie depends on their IDs, so the test rules out the tie itself.</summary>
    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("valkey:8.1")]
    public void A_successor_outranks_a_target_that_raised_its_epoch_unseen(string image)
    {
        var world = Formed(image);
        var move = Interrupt(world, shards: 4, move => world.CutOff(move.Target));
        var successor = world.Servers.Single(one => one != move.Target && one.Name[..^1] == move.Target.Name[..^1]);
        var arrived = KeysIn(move.Target, move.Open);
        world.WaitUntil(() => successor.View.IsMaster);
        var elected = successor.View.ConfigEpoch;

        world.Run(15);

        var raised = successor.View.ConfigEpoch;
        Assert.True(raised > elected + 1, $"elected with epoch {elected}, and has {raised}");
        world.Run(30);
        Assert.Equal(raised, successor.View.ConfigEpoch);
        var changes = Change(world, arrived, away: move.Target);
        world.Network.MendAll();
        AssertFinishes(world, 4, changes);
    }

    [Fact]
    public void A_failover_without_a_move_raises_no_epoch()
    {
        var world = Formed("redis:7.0");
        var successor = world.Replica(1);
        world.CutOff(world.Master(1));
        world.WaitUntil(() => successor.View.IsMaster);
        var elected = successor.View.ConfigEpoch;

        world.Run(15);

        Assert.Equal(elected, successor.View.ConfigEpoch);
    }

    [Fact]
    public void A_revert_does_not_keep_the_copies_on_a_promoted_replica_from_being_deleted()
    {
        var world = Formed("redis:7.0");
        var (source, replica) = (world.Master(2), world.Replica(2));
        var (owned, keys) = (source.View.Slots, KeysIn(source, source.View.Slots));
        world.Network.Cut(source.Address, replica.Address);
        world.Change(spec => spec with { Shards = 4 });
        world.RunUntil(() => source.View.Slots.Count < owned.Count - 1000);
        world.Wait(0.5);
        var changes = Change(world, keys.FindAll(key => !source.View.Slots.Contains(SlotHash.Of(key))), away: source);

        world.Change(spec => spec with { Shards = 3 });
        source.Kill();
        world.WaitUntil(() => replica.View.IsMaster);
        world.Network.MendAll();

        AssertFinishes(world, 3, changes);
    }

    [Theory]
    [InlineData("redis:7.0", 2)]
    [InlineData("valkey:8.1", 4)]
    public void A_source_returns_after_clients_have_changed_the_keys_that_it_was_sending(string image, int shards)
    {
        var world = Formed(image);
        var move = Interrupt(world, shards, move => world.CutOff(move.Source));
        var keys = KeysIn(move.Source, move.Open);
        OutlastPatience(world, move.Source);
        var changes = Change(world, keys, away: move.Source);

        world.Network.MendAll();

        AssertFinishes(world, shards, changes);
    }

    /// <summary>An importing master ignores gossip about the open slots, and would send their clients there.</summary>
    [Fact]
    public void The_target_soon_stops_naming_a_source_that_stays_cut_off()
    {
        var world = Formed("redis:7.0");
        var move = Interrupt(world, shards: 4, move => world.CutOff(move.Source));

        world.RunUntil(() => move.Target.View.OpenSlots.Importing.IsEmpty, within: 40);

        world.AssertNoKeyLost();
    }

    /// <summary>In the last case the move is over, and the operator has reported that, before the source dies.</summary>
    [Theory]
    [InlineData("redis:7.0", 4, false)]
    [InlineData("redis:8.8", 2, false)]
    [InlineData("valkey:9.0", 4, false)]
    [InlineData("redis:7.0", 4, true)]
    public void A_replica_that_has_not_replicated_the_end_of_a_move_takes_over(string image, int shards, bool isOver)
    {
        var world = Formed(image);
        var (source, replica) = (world.Master(2), world.Replica(2));
        var (owned, keys) = (source.View.Slots, KeysIn(source, source.View.Slots));
        world.Network.Cut(source.Address, replica.Address);
        world.Change(spec => spec with { Shards = shards });
        world.RunUntil(() => isOver ? world.Condition("Ready").Status == "True" && source.View.Slots.Count == 4096
            : source.View.Slots.Count < owned.Count);
        if (isOver)
        {
            world.Run(10);
        }

        world.Wait(0.5);
        var changes = Change(world, keys.FindAll(key => !source.View.Slots.Contains(SlotHash.Of(key))), away: source);
        Assert.True(replica.View.Keys.TryGet(changes.Deleted, out _));

        source.Kill();
        world.RunUntil(() => replica.View.IsMaster);
        world.Network.MendAll();
        world.RestartOperator();

        AssertFinishes(world, shards, changes);
        Assert.Contains(world.Events, IsDeletion);
    }

    [Theory]
    [InlineData("the operator restarts")]
    [InlineData("the spec changes")]
    [InlineData("the source fails over")]
    public void A_key_that_has_changed_since_its_interrupted_transfer_keeps_the_value_that_clients_see(string next)
    {
        var world = Formed("redis:7.0");
        var (move, key) = InterruptTransfer(world);
        if (next == "the operator restarts")
        {
            world.RestartOperator();
        }
        else if (next == "the spec changes")
        {
            world.Change(spec => spec with { Rebalance = spec.Rebalance with { MaxParallelMoves = 1 } });
        }
        else
        {
            move.Source.Kill();
        }

        AssertFinishes(world, 4, new(Deleted: "never written", Changed: key));
        Assert.Contains(world.Events, line => IsDeletion(line) && line.Contains("1 key that", StringComparison.Ordinal));
    }

    [Fact]
    public void A_key_that_a_client_deletes_after_its_interrupted_transfer_stays_deleted_when_the_target_fails_over()
    {
        var world = Formed("redis:7.0");
        var (move, key) = InterruptTransfer(world);
        var other = KeysIn(move.Source, move.Open).First(one => one != key);
        move.Target.Kill();

        AssertFinishes(world, 4, Change(world, [key, other], away: move.Target));
        Assert.Contains(world.Events, IsDeletion);
    }

    [Fact]
    public void A_key_that_a_client_creates_anew_after_its_interrupted_transfer_is_kept_when_the_target_fails_over()
    {
        var world = Formed("redis:7.0");
        var (move, key) = InterruptTransfer(world);

        // The operator sees that the target is back, and the slot stays open while the source's replica is away.
        var replica = world.Servers.Single(server => server.View.Master == move.Source);
        world.HoldSync(replica);
        world.Run(1);
        Assert.Equal(RespValue.Integer(1), world.Ask(move.Source, new RedisCommand("DEL", key))[0]);
        world.Ask(move.Target, new("ASKING"), new("SET", key, "changed"));
        world.Wait(0.1);
        move.Target.Kill();
        world.HoldSync(replica, false);

        AssertFinishes(world, 4, new(Deleted: "never written", Changed: key));
    }

    /// <summary>Clients may have created the key anew, so that only the target has its earlier contents.</summary>
    [Fact]
    public void A_conflict_stays_if_somebody_closed_the_slot_on_the_source_even_after_the_operator_restarts()
    {
        var world = Formed("redis:7.0");
        var (move, key) = InterruptTransfer(world);
        world.Tell(move.Source, "CLUSTER", "SETSLOT", SlotHash.Of(key), "STABLE");

        world.RunUntil(() => world.Condition("Stalled").Reason == "KeyConflict");
        world.RestartOperator();
        world.Run(70);

        AssertConflict(world, move.Source, move.Target, key);
    }

    [Fact]
    public void A_conflict_stays_if_somebody_opened_a_slot_that_was_to_move_even_after_the_operator_restarts()
    {
        var world = Formed("redis:7.0");
        var source = world.Master(2);
        var (key, target) = (KeysIn(source, source.View.Slots)[^1], world.Master(1));
        world.Change(spec => spec with { Shards = 2 });
        world.RunUntil(() => world.Note("orders-0", Departures) is not null);
        world.Tell(target, "CLUSTER", "SETSLOT", SlotHash.Of(key), "IMPORTING", source.View.Id);
        world.Tell(source, "CLUSTER", "SETSLOT", SlotHash.Of(key), "MIGRATING", target.View.Id);
        world.Ask(target, new("ASKING"), new("SET", key, "by hand"));

        world.RunUntil(() => world.Condition("Stalled").Reason == "KeyConflict");
        world.RestartOperator();
        world.Run(70);

        AssertConflict(world, source, target, key);
    }

    /// <summary>The slot has left this shard in an earlier move, whose record is gone.</summary>
    [Fact]
    public void Keys_that_somebody_has_imported_into_a_former_source_are_kept_after_its_failover()
    {
        var world = Formed("redis:7.0");
        var (source, owned) = (world.Master(2), world.Master(2).View.Slots);
        world.Change(spec => spec with { Shards = 4 });
        world.Settle();
        var slot = owned.Except(source.View.Slots).First();
        var key = $"{SlotTags.Of(slot)}:by hand";
        world.Tell(source, "CLUSTER", "SETSLOT", slot, "IMPORTING", world.Master(3).View.Id);
        world.Write(source, key);
        world.Wait(0.1);

        source.Kill();
        world.Run(40);

        Assert.Equal("StrayKeys", world.Condition("Stalled").Reason);
        Assert.True(world.Master(2).View.Keys.TryGet(key, out _));
    }

    /// <summary>The former source then holds the only copies of keys in slots that have left it before.</summary>
    [Fact]
    public void Keys_that_return_after_a_revert_are_kept_when_both_masters_fail()
    {
        var world = Formed("redis:7.0");
        world.Change(spec => spec with { Shards = 4 });
        world.RunUntil(() => world.Servers.Any(server => server.Name.StartsWith("orders-3", StringComparison.Ordinal)
            && server.View.Slots.Count > 1000));

        Interrupt(world, shards: 3, move => world.Simulator.After(TimeSpan.Zero, () =>
        {
            move.Source.Kill();
            move.Target.Kill();
        }));
        world.Run(40);

        Assert.DoesNotContain(world.Events, IsDeletion);
        world.AssertNoKeyLost();
    }

    static ClusterCase Formed(string image) => ClusterCase.Formed(change: spec => spec with { Image = image }, keys: 3000);

    /// <summary>Scales until the target has got slots, and some keys of further ones. Then the fault strikes.</summary>
    static Move Interrupt(ClusterCase world, int shards, Action<Move> strike)
    {
        var before = world.Servers.ToDictionary(server => server.Name, server => server.View.Slots.Count);
        Move? move = null;
        world.Writing = () =>
        {
            if (move is null && world.Commands is [.., { Command.Name: "MIGRATE" } seen]
                && world.Redis.Find(seen.Command.ArgumentText(1)) is { } target
                && target.View.Slots.Count > before.GetValueOrDefault(target.Name)
                && KeysIn(target, seen.Process.View.OpenSlots.Migrating).Count > 10
                && KeysIn(seen.Process, seen.Process.View.OpenSlots.Migrating).Count > 20)
            {
                strike(move = new(seen.Process, target, seen.Process.View.OpenSlots.Migrating));
            }
        };
        world.Change(spec => spec with { Shards = shards });
        world.RunUntil(() => move is not null, within: 120);
        return move!;
    }

    static void Strike(ClusterCase world, ServerProcess server, string fault)
    {
        if (fault == "freeze")
        {
            world.Hang(server);
        }
        else
        {
            world.CutOff(server);
        }
    }

    /// <summary>A key arrives, but the source does not learn that. A client then changes it there.</summary>
    static (Move Move, string Key) InterruptTransfer(ClusterCase world)
    {
        var move = Interrupt(world, shards: 4, move => world.Hang(move.Target));
        world.Hang(move.Target, false);
        world.Wait(0.5);
        var key = KeysIn(move.Source, move.Open).First(key => move.Target.View.Keys.TryGet(key, out _));
        world.Tell(move.Source, "SET", key, "changed");
        world.Forget(key);
        world.Wait(0.1);
        return (move, key);
    }

    /// <summary>Runs until the operator has replaced a server that is away, and has stopped waiting for it.</summary>
    static void OutlastPatience(ClusterCase world, ServerProcess away)
    {
        // Only a pod that fails its probes counts as unready.
        world.Hang(away);
        world.Run(20);
        world.ClockError = TimeSpan.FromMinutes(6);
        world.Run(8);
        world.Hang(away, false);
    }

    /// <summary>Clients delete one of these keys and change another, on the master that serves each.</summary>
    static Changes Change(ClusterCase world, List<string> keys, ServerProcess away)
    {
        var masters = world.Servers.Where(server => server != away && server.View.IsMaster).ToList();
        var changes = new Changes(keys[0], keys[1]);
        Send(changes.Deleted, new("DEL", changes.Deleted));
        Send(changes.Changed, new("SET", changes.Changed, "changed"));
        world.Wait(0.1);
        return changes;

        void Send(string key, RedisCommand command)
        {
            var server = masters.Single(master => master.View.Keys.TryGet(key, out _));
            Assert.DoesNotContain(world.Ask(server, new("ASKING"), command), reply => reply.IsError);
            world.Forget(key);
        }
    }

    static void AssertFinishes(ClusterCase world, int shards, Changes changes)
    {
        world.Settle(within: 200);

        world.AssertShape(shards, 1);
        Assert.DoesNotContain(world.Servers, server => server.View.Keys.TryGet(changes.Deleted, out _));
        var owner = world.OwnerOf(SlotHash.Of(changes.Changed));
        Assert.Equal(RespValue.Text("changed"), world.Ask(owner, new RedisCommand("GET", changes.Changed))[0]);
        Assert.DoesNotContain(world.Events, line => Questions.Any(reason => line.Contains(reason, StringComparison.Ordinal)));
    }

    static void AssertConflict(ClusterCase world, ServerProcess source, ServerProcess target, string key)
    {
        Assert.Equal("KeyConflict", world.Condition("Stalled").Reason);
        Assert.True(source.View.Keys.TryGet(key, out var one) && target.View.Keys.TryGet(key, out var other) && one != other);
    }

    static List<string> KeysIn(ServerProcess server, SlotSet slots) =>
        [.. slots.SelectMany(slot => server.View.Keys.KeysIn(slot, int.MaxValue))];

    static bool IsDeletion(string line) => line.Contains("StaleKeysDeleted", StringComparison.Ordinal);

    sealed record Move(ServerProcess Source, ServerProcess Target, SlotSet Open);

    sealed record Changes(string Deleted, string Changed);
}
