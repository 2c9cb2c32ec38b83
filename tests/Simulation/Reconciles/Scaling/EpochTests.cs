namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>
/// Of two masters with one epoch Redis raises one's. If that one is giving a slot away, and has not heard yet that the target took it, it claims the slot with an epoch above the
/// target's, which then deletes the keys that it just got.
/// </summary>
public sealed class EpochTests
{
    [Fact]
    public void No_slot_leaves_a_master_whose_epoch_another_one_has_too()
    {
        var world = ClusterCase.Formed(shards: 7, replicas: 0);
        var (leaving, other) = (world.Master(6), world.Master(0));
        Assert.True(leaving.View.Id < other.View.Id, "the one with the smaller id raises its epoch");

        // Neither has the newest epoch, and they do not hear of each other's next one.
        world.Tell(world.Master(1), "CLUSTER", "BUMPEPOCH");
        world.Wait(3);
        world.Isolate(other);
        world.Wait(0.2);
        world.Tell(leaving, "CLUSTER", "BUMPEPOCH");
        world.Tell(other, "CLUSTER", "BUMPEPOCH");
        Assert.Equal(leaving.View.ConfigEpoch, other.View.ConfigEpoch);

        // They do as soon as a slot with keys is taken, and before the one who gives it away hears of that.
        var isTaken = false;
        world.Writing = () =>
        {
            if (!isTaken && world.Commands is [.., { Command.Name: "CLUSTER SETSLOT" } taking] && taking.Command.ArgumentText(3) == "NODE"
                && world.Commands.Exists(seen => seen.Command.Name == "MIGRATE" && seen.Command.ArgumentText(1) == taking.Process.Address))
            {
                isTaken = true;
                world.Network.MendAll();
                world.Network.CutOneWay(taking.Process.Address, leaving.Address);
                world.Simulator.After(TimeSpan.FromSeconds(2), world.Network.MendAll);
            }
        };
        world.Change(spec => spec with { Shards = 6 });
        world.Run(3);
        world.Network.MendAll();
        world.Settle();

        world.AssertShape(6, 0);
    }
}
