using Slotwise.Entities;
using Slotwise.Redis;
using Slotwise.Simulation.Laws;
using Slotwise.Simulation.Mutants;
using Slotwise.Simulation.Redis.Commands;
using Slotwise.Simulation.Redis.Server;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Slots move while an upgrade is halfway (law 21), and neither change blocks the other (law 20).</summary>
public sealed class MixedVersionTests
{
    const string Old = "redis:7.0";
    const string New = "redis:8.0";

    /// <summary>Redis 8.4 and 8.12 move slots in migration jobs, and the other pairs key by key.</summary>
    [Theory]
    [InlineData(Old, New)]
    [InlineData(Old, "valkey:9.1")]
    [InlineData("valkey:8.1", "valkey:9.1")]
    [InlineData("redis:8.4", "redis:8.12")]
    public void A_scale_in_towards_older_masters_is_stalled_until_the_update_is_resumed(string from, string to)
    {
        var world = PausedAfterFirstShard(from, to);
        AddShard(world);

        world.Change(spec => spec with { Shards = 2 });
        world.Run(10);

        AssertStalled(world, "set spec.update.paused to false");
        Assert.All(Masters(world), master => Assert.True(master.View.OpenSlots.Importing.IsEmpty));
        Pause(world, false);
        world.Pass();
        Finish(world, shards: 2, to);
    }

    [Fact]
    public void Slots_move_from_older_to_newer_servers_while_the_update_is_paused()
    {
        var world = PausedAfterFirstShard(Old, New);

        world.Change(spec => spec with { Shards = 1 });

        Finish(world, shards: 1, New);
    }

    [Fact]
    public void No_slot_moves_to_a_newer_master_whose_replica_is_older()
    {
        var world = Watched(shards: 2, Old, replicas: 2);
        world.Change(spec => spec with { Image = New });
        world.RunUntil(() => IsNew(world.Master(0)), within: 200);
        Pause(world, true);
        world.Change(spec => spec with { Shards = 3 });
        world.RunUntil(() => world.Condition("Balanced").Status == "True" && Masters(world).Count == 3, within: 200);
        var slots = world.Master(0).View.Slots;

        world.Change(spec => spec with { Shards = 2 });
        world.Run(10);

        AssertStalled(world, "set spec.update.paused to false");
        Assert.Equal(slots, world.Master(0).View.Slots);
        Pause(world, false);
        world.Settle();
        world.AssertShape(2, 2);
    }

    /// <summary>Only the added shard runs the new version when both changes are reverted.</summary>
    [Fact]
    public void A_revert_that_would_be_a_downgrade_is_stalled_until_the_image_is_back()
    {
        var world = Watched(shards: 2, Old);
        world.Change(spec => spec with { Image = New });
        world.RunUntil(() => world.Servers.Any(server => IsNew(server) && server.View.IsInSync));
        Pause(world, true);
        world.Run(15);
        AddShard(world);

        world.Change(spec => spec with { Image = Old, Shards = 2, Update = new() });
        world.Run(10);

        Assert.Contains("set spec.image to Redis 8.0 or newer", world.Condition("Stalled").Message);
        Assert.Contains("cannot read the keys of Redis 8.0", world.Condition("Stalled").Message);
        world.Change(spec => spec with { Image = New });
        world.Pass();
        Finish(world, shards: 2, New);
    }

    [Theory]
    [InlineData(Old, New, 2, 1, false)]
    [InlineData(Old, New, 2, 1, true)]
    [InlineData(Old, New, 1, 1, false)]
    [InlineData(Old, New, 2, 0, false)]
    [InlineData("valkey:8.1", "valkey:9.1", 2, 1, false)]
    [InlineData("redis:8.4", "redis:8.12", 2, 1, false)]
    public void Slots_that_are_open_towards_an_older_master_move_after_its_update(
        string from, string to, int shards, int replicas, bool dies)
    {
        var world = PausedAfterFirstShard(from, to, replicas);
        var (source, target) = (world.Master(0), world.Master(1));
        var slots = SlotSet.Of([.. source.View.Slots.Where(slot => source.View.Keys.KeysIn(slot, 1).Any()).Take(4)]);
        Open(world, source, target, slots);
        world.Write(target, world.NewKey(slots.First()));
        world.Change(spec => spec with { Shards = shards });
        world.Run(5);

        AssertStalled(world, "set spec.update.paused to false");
        Assert.Equal(from == "redis:8.4" ? slots : slots.Take(1), source.View.OpenSlots.Migrating);
        if (dies)
        {
            world.CrashAtEveryWrite();
        }

        Pause(world, false);
        world.Settle();
        world.AssertShape(shards, replicas);
    }

    /// <summary>The spec also changes the source's pods again, which must wait for the target's.</summary>
    [Fact]
    public void The_older_target_of_open_slots_is_updated_before_their_source()
    {
        var world = PausedAfterFirstShard(Old, New);
        var slots = world.Master(0).View.Slots.Take(1);
        Open(world, world.Master(0), world.Master(1), slots);
        world.Write(world.Master(1), world.NewKey(slots.First()));

        world.Change(spec => spec with { Image = "redis:8.0.3", Update = new() });

        Finish(world, shards: 2, "redis:8.0.3");
    }

    [Theory]
    [InlineData(New, false)]
    [InlineData("valkey:9.1", true)]
    public void Keys_that_no_replica_can_take_over_are_moved_back_as_the_manual_says(string image, bool ownsSlots)
    {
        var world = PausedAfterFirstShard(Old, image);
        var (source, target) = (world.Master(0), world.Master(1));
        if (!ownsSlots)
        {
            world.Change(spec => spec with { Shards = 1 });
            world.RunUntil(() => target.View.Slots.IsEmpty);
        }

        var slots = source.View.Slots.Take(1);
        var key = world.NewKey(slots.First());
        Open(world, source, target, slots);
        world.Write(target, key);
        world.Change(spec => spec with { Shards = 2, Update = new() });
        world.Run(40);
        AssertStalled(world, "see TargetTooOld in docs/conditions.md");

        world.Change(spec => spec with { Paused = true });
        world.Tell(source, "CLUSTER", "SETSLOT", slots.First(), "STABLE");
        world.Run(1);
        world.Tell(target, "MIGRATE", source.Address, source.ClientEndpoint.Port, "", 0, 5000, "KEYS", key);
        world.Change(spec => spec with { Paused = false });

        world.Settle();
        world.AssertShape(2, 1);
    }

    [Fact]
    public void A_master_that_is_removed_does_not_hand_over_to_an_older_replica()
    {
        var world = Watched(shards: 1, Old, change: ClusterCase.WithVolumes);
        world.Change(spec => spec with { Image = New });
        world.RunUntil(() => IsNew(world.Master(0)), within: 200);
        var master = world.Master(0);
        Assert.Equal("orders-0-1", master.Name);

        world.Change(spec => spec with { ReplicasPerShard = 0, Update = new() { Paused = true } });
        world.Run(60);

        Assert.Equal("UpdatePaused", world.Condition("Stalled").Reason);
        Assert.Equal(master, world.Master(0));
        Pause(world, false);
        world.Settle();
        world.AssertShape(1, 0);
    }

    [Fact]
    public void Simulated_servers_do_not_take_the_keys_of_newer_ones()
    {
        var world = PausedAfterFirstShard("redis:8.4", "redis:8.12");
        var (source, target) = (world.Master(0), world.Master(1));
        var slot = source.View.Slots.First(one => source.View.Keys.KeysIn(one, 1).Any());
        var key = source.View.Keys.KeysIn(slot, 1).Single();

        world.Tell(target, "CLUSTER", "MIGRATION", "IMPORT", slot, slot);
        world.Wait(10);
        Assert.True(source.View.Slots.Contains(slot));

        world.Tell(target, "CLUSTER", "MIGRATION", "CANCEL", "ALL");
        world.Wait(1);
        Open(world, source, target, SlotSet.Of([slot]));
        var migrate = new RedisCommand("MIGRATE", target.Address, target.ClientEndpoint.Port, "", 0, 5000, "KEYS", key);
        Assert.Contains("DUMP payload version or checksum are wrong", world.Ask(source, migrate)[0].ErrorText);
    }

    [Fact]
    public void A_simulated_replica_skips_a_newer_payload_and_stays_in_sync()
    {
        var world = Watched(shards: 1, Old);
        world.Change(spec => spec with { Image = New });
        world.RunUntil(() => IsNew(world.Master(0)), within: 200);
        world.WaitUntil(() => world.Servers.Any(server => server.View.IsInSync));

        world.Tell(world.Master(0), "RESTORE", "newer", 0, KeyDump.Of(new("value", 5), ServerProfile.Redis80.Format));
        world.Wait(1);

        Assert.True(world.Replica(0).View.IsInSync);
        Assert.False(world.Replica(0).View.Keys.TryGet("newer", out _));
    }

    [Fact]
    public void An_operator_that_overlooks_versions_breaks_the_law()
    {
        var mutant = VersionMutants.All.Single();

        Assert.Equal($"{new TargetsReadTheKeys()}", SimulatedRun.Of(mutant.Case!, mutant).Violation?.Law);
    }

    /// <summary>A cluster in which every command of the operator is checked against the law.</summary>
    internal static ClusterCase Watched(
        int shards, string image, int replicas = 1, Func<RedisClusterSpec, RedisClusterSpec>? change = null)
    {
        var world = ClusterCase.Formed(shards, replicas, spec => (change?.Invoke(spec) ?? spec) with { Image = image });
        var checkedCommands = world.Commands.Count;
        world.Writing = () =>
        {
            for (; checkedCommands < world.Commands.Count; checkedCommands++)
            {
                var command = world.Commands[checkedCommands];
                if (command.Command.Name != "CLUSTER SETSLOT" || command.Command.ArgumentText(2).EndsWith('0'))
                {
                    Assert.Null(TargetsReadTheKeys.FindFault(command, world.Servers));
                }
            }
        };
        return world;
    }

    /// <summary>Shard 0 runs the newer image, and the master of shard 1 the older one.</summary>
    static ClusterCase PausedAfterFirstShard(string from, string to, int replicas = 1)
    {
        var world = Watched(shards: 2, from, replicas, replicas == 0 ? ClusterCase.WithVolumes : null);
        var old = world.Master(1).Profile;
        world.Change(spec => spec with { Image = to });
        world.RunUntil(() => world.Servers.Count(server => server.Profile != old) == 1 + replicas, within: 200);
        Pause(world, true);
        world.Settle();
        Assert.Equal(old, world.Master(1).Profile);
        return world;
    }

    static void AddShard(ClusterCase world)
    {
        world.Change(spec => spec with { Shards = 3 });
        world.Settle();
        Assert.NotEqual(world.Master(1).Profile, world.Master(2).Profile);
    }

    static void Open(ClusterCase world, ServerProcess source, ServerProcess target, SlotSet slots)
    {
        foreach (var slot in slots)
        {
            world.Tell(target, "CLUSTER", "SETSLOT", slot, "IMPORTING", source.View.Id);
            world.Tell(source, "CLUSTER", "SETSLOT", slot, "MIGRATING", target.View.Id);
        }
    }

    /// <summary>Waits for the end of all changes, which must not be reported as stalled meanwhile.</summary>
    static void Finish(ClusterCase world, int shards, string image)
    {
        world.RunUntil(() => world.Condition("Stalled").Status == "True" || world.IsSettled, within: 600);
        Assert.False(world.Condition("Stalled").Status == "True", world.Condition("Stalled").Message);
        world.Settle();
        world.AssertShape(shards, 1);
        Assert.All(world.Caches.Pods.List(), pod => Assert.Equal(image, Rolling.Roll.ImageOf(pod)));
    }

    static void AssertStalled(ClusterCase world, string remedy)
    {
        Assert.Equal("TargetTooOld", world.Condition("Stalled").Reason);
        Assert.Contains(remedy, world.Condition("Stalled").Message);
        world.AssertNoKeyLost();
    }

    static void Pause(ClusterCase world, bool isPaused) =>
        world.Change(spec => spec with { Update = new() { Paused = isPaused } });

    static bool IsNew(ServerProcess server) => server.Profile == ServerProfile.Redis80;

    static List<ServerProcess> Masters(ClusterCase world) =>
        [.. world.Servers.Where(server => server.View is { IsMaster: true, Slots.IsEmpty: false })];
}
