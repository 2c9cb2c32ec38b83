using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>Somebody told a replica to follow the master of another shard, and that master ends.</summary>
public sealed class GuestMasterTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(1, 0)]
    public void A_replica_of_the_masters_own_shard_is_preferred(int from, int to)
    {
        var world = ClusterCase.Formed();
        var (master, own) = (world.Master(to), world.Replica(to));
        Mislead(world, world.Replica(from), master);

        master.Kill();
        world.Settle();

        Assert.Equal(own, world.Master(to));
        world.AssertWhole(3, 1);
    }

    [Theory]
    [InlineData("redis:7.0", false, false)]
    [InlineData("redis:7.0", false, true)]
    [InlineData("redis:7.0", true, false)]
    [InlineData("valkey:9.0", true, true)]
    public void A_guest_with_most_of_the_data_is_promoted_and_hands_back(string image, bool hasVolumes, bool isDeleted)
    {
        var world = ClusterCase.Formed(
            change: spec => (hasVolumes ? ClusterCase.WithVolumes(spec) : spec) with { Image = image });
        var (master, guest, slots) = (world.Master(1), world.Replica(0), world.Master(1).View.Slots);
        Mislead(world, guest, master);
        world.Network.Cut(master.Address, world.Replica(1).Address);
        world.Write(master, world.NewKey(slots.First()));
        world.Wait(0.1);

        master.Kill();
        if (isDeleted)
        {
            world.Delete<V1Pod>(master.Name, grace: 0);
        }

        world.RunUntil(() => guest.View.IsMaster);
        world.Network.MendAll();
        world.Settle(within: 120);

        Assert.Equal(slots, world.Master(1).View.Slots);
        world.AssertWhole(3, 1);
    }

    [Fact]
    public void A_guest_that_the_servers_elected_hands_back_though_the_operator_dies_at_every_write()
    {
        var world = ClusterCase.Formed(replicas: 2);
        var (guest, sibling) = (world.Server(world.Replica(0).Name), world.Master(0));
        var copy = world.Servers.Single(server => server != guest && server.View.MasterId == sibling.View.Id);
        var slots = world.Master(1).View.Slots;
        Mislead(world, guest, world.Master(1));
        world.Tell(guest, "CLUSTER", "FAILOVER");
        world.WaitUntil(() => guest.View.IsMaster);

        world.CrashAtEveryWrite();
        world.RunUntil(() => copy.View.MasterId != sibling.View.Id || !guest.View.IsMaster);

        Assert.Equal(sibling.View.Id, copy.View.MasterId);
        world.Settle(within: 120);
        Assert.Equal(slots, world.Master(1).View.Slots);
        world.AssertWhole(3, 2);
    }

    /// <summary>Its offset counts the writes of another shard, and is the higher one.</summary>
    [Fact]
    public void A_replica_that_has_not_copied_its_new_master_is_not_promoted()
    {
        var world = ClusterCase.Formed();
        var (master, own, guest) = (world.Master(1), world.Replica(1), world.Replica(0));
        world.Write(world.Master(0), [.. Enumerable.Range(0, 200).Select(number => $"{{b}}{number}")]);
        world.Wait(0.1);
        master.Kill();
        world.Tell(guest, "CLUSTER", "REPLICATE", master.View.Id);

        world.Settle();

        Assert.Equal(own, world.Master(1));
        world.AssertWhole(3, 1);
    }

    [Fact]
    public void A_shard_whose_pods_all_follow_other_shards_is_stalled_until_the_remedy_is_applied()
    {
        var world = ClusterCase.Formed(replicas: 0);
        var (emptied, other) = (world.Master(1), world.Master(0));
        world.GiveAway(emptied, other, emptied.View.Slots);
        Mislead(world, emptied, other);

        world.Run(20);

        Assert.Equal("ShardWithoutMaster", world.Condition("Stalled").Reason);
        Assert.Contains($"RESET SOFT on {emptied.Name}", world.Condition("Stalled").Message, StringComparison.Ordinal);
        world.Tell(emptied, "CLUSTER", "RESET", "SOFT");
        world.Settle();
        world.AssertWhole(3, 0);
    }

    static void Mislead(ClusterCase world, ServerProcess replica, ServerProcess master)
    {
        world.Tell(replica, "CLUSTER", "REPLICATE", master.View.Id);
        world.Wait(10);
        Assert.Equal(master.View.Keys.Digest, replica.View.Keys.Digest);
    }
}
