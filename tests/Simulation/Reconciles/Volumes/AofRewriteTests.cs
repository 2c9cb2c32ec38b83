using Slotwise.Redis;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.Redis.Data;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>A full volume damages the append-only file of a server that runs on.</summary>
public sealed class AofRewriteTests
{
    [Fact]
    public void The_file_is_rewritten_once_there_is_room_and_no_pod_is_replaced_before()
    {
        var roll = new Roll(1, 1, hasVolumes: true);
        var (world, master) = (roll.World, roll.World.Master(0));
        world.Run(120);
        Fill(world, master);
        roll.SetImage(Roll.New);
        world.Run(30);
        Assert.Contains($"do not delete {master.Name}", world.Condition("Reconciling").Message);

        master.Setup.Volume.IsFull = false;
        world.RunUntil(() => roll.Ended.Count > 0 || !HasHole(master), within: 30);

        Assert.Empty(roll.Ended);
        world.Settle();
        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void A_volume_that_was_full_between_two_passes_gets_one_rewrite_each_time()
    {
        var world = ClusterCase.Formed(1, 0, ClusterCase.WithVolumes);
        var master = world.Master(0);
        foreach (var times in (int[])[1, 2])
        {
            Fill(world, master);
            master.Setup.Volume.IsFull = false;
            world.Run(180);

            Assert.False(HasHole(master));
            Assert.Equal(times, world.Commands.Count(seen => seen.Command.Name == "BGREWRITEAOF"));
            Assert.True(world.IsSettled);
        }
    }

    static bool HasHole(ServerProcess server) => AppendOnlyFile.Read(server.Setup.Volume)!.HasHole;

    static void Fill(ClusterCase world, ServerProcess master)
    {
        master.Setup.Volume.IsFull = true;
        Assert.Equal("MISCONF", world.Ask(master, new RedisCommand("SET", world.NewKey(0), "v"))[0].ErrorCode);
    }
}
