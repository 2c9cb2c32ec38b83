using Slotwise.Redis;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Every damage alone, with operators that die, and together with damage that cannot be healed.</summary>
public sealed class DamageTests
{
    const int Contested = 16000;

    public static TheoryData<string> Damages => [.. Damage.All.Select(damage => damage.Name)];

    /// <summary>Law 8: the operator may die before and after every single write.</summary>
    [Theory]
    [MemberData(nameof(Damages))]
    public void Every_damage_is_healed_also_by_operators_that_die_and_every_key_is_there(string damage)
    {
        foreach (var dies in (bool[])[false, true])
        {
            var world = ClusterCase.Formed();
            Do(world, damage);
            if (dies)
            {
                world.CrashAtEveryWrite();
            }

            world.Settle();

            Assert.Equal(dies, world.Deaths > 0);

            // Whoever greets us and is not answered gives up.
            world.Wait(10);
            world.AssertWhole(3, 1);
        }
    }

    /// <summary>A rule that cannot succeed never starves another: two masters hold different keys of a slot, which only the user can settle.</summary>
    [Theory]
    [MemberData(nameof(Damages))]
    public void What_cannot_be_healed_keeps_nothing_else_from_being_healed(string damage)
    {
        var world = ClusterCase.Formed();
        var owner = world.Master(2);
        foreach (var other in new[] { world.Master(0), world.Master(1) })
        {
            world.Tell(other, "CLUSTER", "SETSLOT", Contested, "IMPORTING", owner.View.Id);
            world.Write(other, world.NewKey(Contested));
        }

        world.Wait(0.1);
        Do(world, damage);

        world.Run(60);

        Assert.Equal("True", world.Condition("Stalled").Status);
        Assert.Equal("False", world.Condition("Ready").Status);
        Assert.Contains("slots 16000", world.Condition("Stalled").Message, StringComparison.Ordinal);
        world.AssertNoKeyLost();

        // The user deletes the keys of one of the two. Everything else is healed already: only the slot is left.
        var commands = world.Commands.Count;
        var loser = world.Servers.First(server => server.View.IsMaster && server != owner && server.View.Keys.HasKeysIn(Contested));
        world.Ask(loser, [.. loser.View.Keys.KeysIn(Contested, 10).SelectMany(key => (RedisCommand[])[new RedisCommand("ASKING"), new RedisCommand("DEL", key)])]);
        world.Forget(SlotSet.Of(Contested));
        world.Settle();
        Assert.All(world.Commands.Skip(commands), seen => Assert.True(seen.Command.Name == "MIGRATE" || seen.Command.ArgumentText(2) == "16000", seen.Text));
        world.AssertWhole(3, 1);
    }

    /// <summary>A server that does not answer stops only what it matters for.</summary>
    [Fact]
    public void Other_shards_are_healed_while_one_is_silent()
    {
        var world = ClusterCase.Formed();
        var (source, target, replica) = (world.Master(0), world.Master(1), world.Replica(1));
        world.Hide(world.Replica(2));
        Do(world, "a slot in the middle of a move");
        world.Tell(replica, "CLUSTER", "REPLICATE", source.View.Id);

        world.Run(10);

        Assert.True(target.View.Slots.Contains(102) && target.View.OpenSlots.Importing.IsEmpty && source.View.OpenSlots.Migrating.IsEmpty);
        Assert.Equal(target.View.Id, replica.View.MasterId);
        world.AssertNoKeyLost();
    }

    static void Do(ClusterCase world, string damage) => Damage.All.Single(one => one.Name == damage).Do(world);
}
