using Slotwise.Simulation.Redis.Bus;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>A server replicates another one, although CLUSTER NODES calls it a master.</summary>
public sealed class RoleMismatchTests
{
    [Theory]
    [InlineData(1, false, false)]
    [InlineData(3, true, false)]
    [InlineData(3, true, true)]
    public void A_replica_that_takes_itself_for_a_master_is_replaced(int shards, bool hasVolumes, bool dies)
    {
        var world = ClusterCase.Formed(shards, change: hasVolumes ? ClusterCase.WithVolumes : null);
        var (master, replica) = (world.Master(0), world.Replica(0));
        if (dies)
        {
            world.CrashAtEveryWrite();
        }

        Confuse(replica);
        world.Run(1);
        world.Settle(within: 180);

        world.AssertShape(shards, 1);
        Assert.Same(master, world.Master(0));
        Assert.NotSame(replica, world.Replica(0));
        Assert.True(dies || world.Events.Count(IsRepair) == 1);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_that_has_also_stopped_replicating_is_replaced_unless_it_has_writes_of_its_own(bool hasOwnWrites)
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes);
        var (master, replica) = (world.Master(0), world.Replica(0));
        Confuse(replica);
        replica.Replication.Unfollow();
        if (hasOwnWrites)
        {
            world.Tell(replica, "CLUSTER", "SETSLOT", 0, "IMPORTING", master.View.Id);
            world.Ask(replica, new("ASKING"), new("SET", world.NewKey(slot: 0), "only here"));
            world.Tell(replica, "CLUSTER", "SETSLOT", 0, "STABLE");
        }

        world.Run(60);

        Assert.Equal(hasOwnWrites, world.Servers.Contains(replica));
        Assert.Equal(hasOwnWrites ? "UnexpectedKeys" : "NotStalled", world.Condition("Stalled").Reason);
    }

    [Fact]
    public void One_is_kept_while_updates_are_paused()
    {
        var world = ClusterCase.Formed(change: spec => spec with { Update = new() { Paused = true } });
        var replica = world.Replica(0);
        Confuse(replica);

        world.Run(20);
        Assert.Contains(replica, world.Servers);
        Assert.Equal("UpdatePaused", world.Condition("Stalled").Reason);

        world.Change(spec => spec with { Update = new() });
        world.Settle(within: 180);
        world.AssertShape(3, 1);
    }

    [Fact]
    public void One_without_keys_is_only_attached_again()
    {
        var world = ClusterCase.Formed(keys: 0);
        var replica = world.Replica(0);

        Confuse(replica);
        world.Run(1);
        world.Settle();

        Assert.Same(replica, world.Replica(0));
        world.AssertShape(3, 1);
    }

    [Fact]
    public void One_whose_roles_agree_again_before_the_step_keeps_its_pod()
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes);
        var replica = world.Replica(0);
        var myself = replica.Cluster.Myself;
        var (flags, master) = (myself.Flags, myself.Master);
        Confuse(replica);

        world.Pass(planned: () => (myself.Flags, myself.Master) = (flags, master));
        world.Settle();

        Assert.Same(replica, world.Replica(0));
        Assert.DoesNotContain(world.Events, IsRepair);
    }

    [Fact]
    public void One_that_may_have_the_last_copy_is_kept()
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes);
        var replica = world.Replica(0);
        Confuse(replica);
        world.CutOff(world.Master(0));

        world.Run(20);

        Assert.Contains(replica, world.Servers);
        Assert.Equal("RoleMismatch", world.Condition("Stalled").Reason);

        world.Network.MendAll();
        world.Settle(within: 180);
        world.AssertShape(3, 1);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_master_that_replicates_is_restarted_only_if_its_volume_has_its_keys(bool hasVolumes)
    {
        var world = ClusterCase.Formed(replicas: 0, change: hasVolumes ? ClusterCase.WithVolumes : null);
        var master = world.Master(0);
        world.Wait(2);

        master.Replication.Follow("10.9.9.9", 6379);
        world.Run(90);

        Assert.Equal(hasVolumes, master != world.Master(0));
        Assert.Equal(hasVolumes ? "NotStalled" : "RoleMismatch", world.Condition("Stalled").Reason);
        world.AssertNoKeyLost();
    }

    static bool IsRepair(string line) => line.StartsWith("Warning RoleRepaired", StringComparison.Ordinal);

    /// <summary>What a real server does with a packet that it sent as a master.</summary>
    static void Confuse(ServerProcess replica)
    {
        var myself = replica.Cluster.Myself;
        myself.Flags = (myself.Flags & ~NodeFlags.Replica) | NodeFlags.Master;
        myself.Master = null;
    }
}
