using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles.Healing;

/// <summary>Pods come back with their nodes.conf and other addresses, and no server finds another (valkey-operator #275).</summary>
public sealed class AddressTests
{
    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)]
    [InlineData(3, 1)]
    public void A_cluster_with_volumes_of_which_all_pods_were_deleted_has_every_key(int shards, int replicas)
    {
        var world = ClusterCase.Formed(shards, replicas, ClusterCase.WithVolumes);
        for (var time = 0; time < 2; time++)
        {
            var before = world.Servers.Select(server => server.Address).ToList();
            foreach (var pod in world.Caches.Pods.List())
            {
                world.Delete<V1Pod>(pod.Metadata.Name!);
            }

            world.RunUntil(() => world.Condition("Ready").Status == "False");
            world.Settle();

            world.AssertWhole(shards, replicas);
            Assert.Empty(before.Intersect(world.Servers.Select(server => server.Address)));
        }

        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "CLUSTER FORGET");
    }

    /// <summary>Those that are back meet; nobody forgets those that are not.</summary>
    [Fact]
    public void Pods_that_come_back_one_by_one_find_each_other()
    {
        var world = ClusterCase.Formed(change: ClusterCase.WithVolumes, hosts: 6);

        // What is written in the last second is not on the disk yet.
        world.Wait(2);
        foreach (var host in world.Kubernetes.Hosts)
        {
            host.TurnOff();
        }

        world.Run(10);
        foreach (var host in world.Kubernetes.Hosts)
        {
            host.TurnOn();
            world.Run(15);
        }

        world.Settle();
        world.AssertWhole(3, 1);
        Assert.DoesNotContain(world.Commands, seen => seen.Command.Name == "CLUSTER FORGET");
    }

    [Fact]
    public void Without_volumes_pods_that_are_replaced_one_by_one_keep_every_key()
    {
        var world = ClusterCase.Formed(replicas: 2);
        foreach (var pod in (string[])[world.Replica(0).Name, world.Replica(1).Name, world.Master(2).Name, world.Master(0).Name])
        {
            world.Delete<V1Pod>(pod);
            world.RunUntil(() => world.Condition("Ready").Status == "False");
            world.Settle();
        }

        world.AssertWhole(3, 2);
    }
}
