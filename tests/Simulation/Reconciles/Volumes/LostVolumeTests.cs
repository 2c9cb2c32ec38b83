using Slotwise.Entities;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>Disks that stay behind with their host or their zone.</summary>
public sealed class LostVolumeTests
{
    [Theory]
    [InlineData("local", 30, false)]
    [InlineData("local", 30, true)]
    [InlineData("zonal", 600, false)]
    public void A_volume_that_no_node_can_mount_is_replaced(string kind, int notBefore, bool dies)
    {
        var volumes = new VolumeCase($"1Gi {kind}", shards: 1);
        var (world, lost) = (volumes.World, volumes.World.Master(0).Name);
        if (dies)
        {
            world.CrashAtEveryWrite();
        }

        world.HostOf(lost).Remove();
        world.Run(notBefore);
        Assert.Empty(volumes.Deleted);
        Assert.Equal("False", world.Condition("Stalled").Status);

        volumes.AssertSettles();
        Assert.Equal([lost], volumes.Deleted);
    }

    [Fact]
    public void A_drained_node_that_registers_anew_keeps_its_disk()
    {
        var volumes = new VolumeCase("1Gi local", shards: 1);
        var (world, pod) = (volumes.World, volumes.World.Replica(0).Name);
        var host = world.HostOf(pod);
        world.Patch<V1Node>(host.Name, """{"spec":{"unschedulable":true}}""");
        world.Delete<V1Pod>(pod);
        world.Run(120);

        host.Remove();
        world.Run(20);
        host.TurnOn(atOnce: true);

        volumes.AssertSettles();
        Assert.Empty(volumes.Deleted);
    }

    [Fact]
    public void The_last_copy_stays_even_on_request()
    {
        var volumes = new VolumeCase("1Gi local", shards: 1);
        var world = volumes.World;
        var hosts = world.Servers.Select(server => world.HostOf(server.Name)).ToList();
        hosts.ForEach(host => host.Remove());
        world.Run(150);
        volumes.Request("orders-0-0");
        world.Run(30);
        Assert.Empty(volumes.Deleted);

        hosts.ForEach(host => host.TurnOn());

        volumes.AssertSettles();
    }

    [Fact]
    public void A_shard_whose_disks_are_all_gone_starts_empty_once_the_user_deletes_its_claims()
    {
        var volumes = new VolumeCase("1Gi local", shards: 3, replicas: 0);
        var (world, lost) = (volumes.World, volumes.World.Master(2));
        world.Forget(lost.View.Slots);
        world.HostOf(lost.Name).Remove();
        world.Run(150);
        Assert.Empty(volumes.Deleted);

        world.Delete<V1PersistentVolumeClaim>($"data-{lost.Name}");
        world.Delete<V1Pod>(lost.Name);
        volumes.AwaitStall("SlotsLost");
        world.Change(spec => spec with { Recovery = new() { LostSlots = LostSlotsPolicy.Reassign } });

        world.Settle();
        world.AssertShape(3, 0);
    }

    [Fact]
    public void After_a_loss_of_keys_the_user_decides()
    {
        var volumes = new VolumeCase("1Gi local", shards: 1);
        var (world, lost) = (volumes.World, volumes.World.Replica(0).Name);
        volumes.NoteLoss();

        world.HostOf(lost).Remove();
        volumes.AwaitStall("VolumeKept");
        Assert.Empty(volumes.Deleted);
        volumes.Request(lost);
        world.Run(30);
        Assert.Empty(volumes.Deleted);
        Assert.Contains($"annotate pvc data-{lost} -n default", world.Condition("Stalled").Message);

        volumes.Allow(lost);

        volumes.AssertSettles();
    }

    [Theory]
    [InlineData("1Gi local", "silent")]
    [InlineData(null, "silent")]
    [InlineData("1Gi local", "drained")]
    [InlineData("1Gi local", "cordoned")]
    public void A_node_that_still_exists_needs_one_request(string? storage, string fate)
    {
        var volumes = new VolumeCase(storage, shards: 1);
        var world = volumes.World;
        var pod = (fate == "silent" ? world.Replica(0) : world.Master(0)).Name;
        var host = world.HostOf(pod);
        world.Patch<V1Node>(host.Name, """{"spec":{"unschedulable":true}}""");
        if (fate == "silent")
        {
            host.TurnOff();
        }
        else if (fate == "drained")
        {
            world.Delete<V1Pod>(pod);
        }

        world.Run(120);
        Assert.Empty(volumes.Deleted);
        volumes.Request(pod);

        volumes.AssertSettles();
        Assert.NotEqual(host, world.HostOf(pod));
        Assert.Equal(storage is null ? [] : [pod], volumes.Deleted);
    }

    [Fact]
    public void The_keys_move_off_claims_that_somebody_has_deleted()
    {
        var volumes = new VolumeCase("1Gi");
        var world = volumes.World;

        world.Caches.Claims.List().ToList().ForEach(one => world.Delete<V1PersistentVolumeClaim>(one.Metadata.Name!));
        world.Pass();
        Assert.Contains("is being deleted", world.Condition("Ready").Message);
        world.Settle();

        volumes.Roll.AssertLaws();
        world.AssertShape(2, 1);
        Assert.Equal(4, world.Caches.Claims.List().Count(claim => claim.Metadata.DeletionTimestamp is null));
    }
}
