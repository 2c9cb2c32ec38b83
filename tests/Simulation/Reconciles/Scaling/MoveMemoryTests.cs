using System.Text.RegularExpressions;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>Laws 22 and 26: no move exhausts a server's memory, and one that may have is not repeated.</summary>
public sealed class MoveMemoryTests
{
    const long MiB = 1 << 20;

    [Theory]
    [InlineData("redis:7.0", "hash", 360, false)]
    [InlineData("redis:7.0", "string", 250, true)]
    [InlineData("redis:8.4", "string", 360, false)]
    public void A_key_that_does_not_fit_is_refused_before_anything_moves_and_moves_with_the_named_limit(
        string image, string type, int size, bool hasVolumes)
    {
        var world = Formed(image, hasVolumes);
        var key = AddKey(world, type, size);

        world.Change(spec => spec with { Shards = 1 });
        world.RunUntil(() => world.Condition("Stalled").Status == "True");
        world.Run(20);

        var stalled = world.Condition("Stalled");
        Assert.Equal(("KeyTooLarge", 8192), (stalled.Reason, world.Master(1).View.Slots.Count));
        Assert.DoesNotContain(world.Commands, IsMove);
        Assert.Contains($"\"{key}\"", stalled.Message, StringComparison.Ordinal);

        world.Change(spec => WithLimit(spec, Regex.Match(stalled.Message!, @"memory to (\d+Mi)").Groups[1].Value));
        world.Settle();

        AssertMoved(world, key, kills: 0);
    }

    [Theory]
    [InlineData("redis:7.0", "hash", 250)]
    [InlineData("redis:8.4", "hash", 600)]
    [InlineData("valkey:9.0", "hash", 600)]
    public void A_large_key_moves_by_a_method_that_fits(string image, string type, int size)
    {
        var world = Formed(image);
        var key = AddKey(world, type, size);

        world.Change(spec => spec with { Shards = 1 });
        world.Settle();

        AssertMoved(world, key, kills: 0);
        Assert.DoesNotContain(world.Events, one => one.Contains("KeyTooLarge", StringComparison.Ordinal));
    }

    [Fact]
    public void A_key_that_fits_only_into_a_job_does_not_move_key_by_key_after_failed_jobs()
    {
        var world = Formed("valkey:9.0");
        var key = AddKey(world, "hash", 400);
        world.Redis.BreaksTransfers = true;

        world.Change(spec => spec with { Shards = 1 });
        world.Run(60);
        world.Redis.BreaksTransfers = false;
        world.Settle();

        AssertMoved(world, key, kills: 0);
    }

    /// <summary>The survey is older than the key, so only the search for unexplained memory finds it.</summary>
    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.4")]
    public void A_key_that_the_survey_has_missed_is_refused_before_anything_moves(string image)
    {
        var world = Formed(image);
        AddKey(world, "string", 10, slot: 9000);
        var replica = world.Replica(0);
        world.Hang(replica);
        world.Change(spec => spec with { Shards = 1 });
        world.Pass();
        AddKey(world, "string", 360);
        world.Hang(replica, isHanging: false);

        world.RunUntil(() => world.Condition("Stalled").Reason == "KeyTooLarge", within: 20);

        Assert.DoesNotContain(world.Commands, IsMove);
    }

    [Fact]
    public void A_key_that_grows_after_it_was_measured_stays()
    {
        var world = Formed("redis:7.0");
        var key = AddKey(world, "string", 0);
        world.Writing = () =>
        {
            if (world.Commands.LastOrDefault().Command is { Name: "CLUSTER SETSLOT" } command
                && (command.ArgumentText(2), command.ArgumentText(3)) == ($"{SlotHash.Of(key)}", "IMPORTING"))
            {
                world.Writing = null;
                Resize(world, key, 400);
            }
        };

        world.Change(spec => spec with { Shards = 1 });
        world.RunUntil(() => world.Condition("Stalled").Reason == "KeyTooLarge");
        world.Run(20);

        Assert.Empty(world.Redis.KilledForMemory);
        Assert.True(world.Master(1).View.Keys.TryGet(key, out _));
        Assert.DoesNotContain(SlotHash.Of(key), world.Master(1).View.OpenSlots.Migrating);
    }

    [Fact]
    public void A_scale_out_leaves_keys_that_cannot_move_where_they_are()
    {
        var world = Formed("redis:7.0");
        string[] keys = [AddKey(world, "hash", 280), AddKey(world, "hash", 280, slot: 16001)];

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();

        Assert.Empty(world.Redis.KilledForMemory);
        Assert.NotEmpty(world.Master(2).View.Slots);
        Assert.All(keys, key => Assert.True(world.Master(1).View.Keys.TryGet(key, out _)));
    }

    /// <summary>Something else takes memory in the containers. Each reconcile is run by a new operator.</summary>
    [Fact]
    public void A_move_that_killed_its_source_is_repeated_only_with_more_memory()
    {
        var world = Formed("redis:7.0");
        var key = AddKey(world, "hash", 250);
        var limitOf = world.Redis.MemoryLimitOf;
        world.Redis.MemoryLimitOf = server => limitOf(server) - (400 * MiB);

        world.Change(spec => spec with { Shards = 1 });
        world.RunUntil(() => world.Redis.KilledForMemory.Count > 0);
        world.CrashAtEveryWrite();
        world.RunUntil(() => world.Note("orders-1", MoveKill.Annotation.Name) is not null);
        world.Delete<V1Pod>(world.Redis.KilledForMemory[0].Name);
        world.Run(120);

        Assert.Single(world.Redis.KilledForMemory);
        Assert.Equal("KeyTooLarge", world.Condition("Stalled").Reason);
        Assert.Contains("ran out of memory", world.Condition("Stalled").Message, StringComparison.Ordinal);

        world.Change(spec => WithLimit(spec, "2Gi"));
        world.Settle();

        AssertMoved(world, key, kills: 1);
    }

    /// <summary>A kill for another reason looks the same, and must not stop a move of small keys.</summary>
    [Theory]
    [InlineData("revert")]
    [InlineData("image")]
    [InlineData("no limit")]
    public void Small_keys_move_after_one_kill_once_the_replica_is_in_sync_and_not_after_two(string remedy)
    {
        var world = Formed("redis:7.0");
        var (kills, wasAlone) = (0, false);
        world.Writing = () =>
        {
            if (world.Commands.LastOrDefault() is { Command.Name: "MIGRATE", Process: { IsRunning: true } source })
            {
                wasAlone |= source.Replication.Replicas.Count == 0;
                if (kills < 2)
                {
                    kills++;
                    world.Simulator.After(TimeSpan.Zero, source.KillForMemory);
                    world.Commands.Clear();
                }
            }
        };

        world.Change(spec => spec with { Shards = 1 });
        world.RunUntil(() => world.Condition("Stalled").Reason == "MoveKilledServer", within: 200);
        world.Run(60);

        Assert.Equal((2, false), (kills, wasAlone));
        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "MIGRATE");

        world.Change(spec => remedy switch
        {
            "revert" => spec with { Shards = 2 },
            "image" => spec with { Image = "redis:7.2" },
            _ => spec with { Resources = new() { Requests = spec.Resources!.Limits } },
        });
        world.Settle();

        world.AssertWhole(remedy == "revert" ? 2 : 1, 1);
        Assert.True(remedy != "revert" || world.Note("orders-1", MoveKill.Annotation.Name) is null);
    }

    static ClusterCase Formed(string image, bool hasVolumes = false) => ClusterCase.Formed(2, keys: 40, change: spec =>
        WithLimit(spec with { Image = image, Storage = hasVolumes ? new() { Size = "16Gi" } : null }, "1Gi"));

    static RedisClusterSpec WithLimit(RedisClusterSpec spec, string memory) => spec with
    {
        Resources = new() { Limits = new SortedDictionary<string, Quantity> { ["memory"] = memory } },
    };

    static string AddKey(ClusterCase world, string type, int mebibytes, int slot = 16000)
    {
        var key = $"{SlotTags.Of(slot)}:{type}";
        Resize(world, key, mebibytes);
        world.Wait(0.1);
        return key;
    }

    static void Resize(ClusterCase world, string key, int mebibytes) => world.OwnerOf(SlotHash.Of(key)).Data
        .Write(new WriteOperation(WriteKind.Set, key, new StoredValue("large", mebibytes * MiB)));

    static bool IsMove(CommandSeen seen) => seen.Command.Name is "CLUSTER SETSLOT" or "CLUSTER MIGRATION" or "MIGRATE";

    static void AssertMoved(ClusterCase world, string key, int kills)
    {
        Assert.Equal(kills, world.Redis.KilledForMemory.Count);
        Assert.True(world.Master(0).View.Slots.IsFull);
        Assert.All(world.Servers, server => Assert.True(server.View.Keys.TryGet(key, out _)));
        world.AssertNoKeyLost();
    }
}
