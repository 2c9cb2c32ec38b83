using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Simulation.Kubernetes.Control;

namespace Slotwise.Simulation.Reconciles.Scaling;

/// <summary>More and fewer replicas of each master.</summary>
public sealed class ReplicaTests
{
    [Theory]
    [InlineData(1, 2)]
    [InlineData(0, 1)]
    [InlineData(2, 1)]
    [InlineData(1, 0)]
    [InlineData(3, 0)]
    public void Ends_with_as_many_as_asked_for(int before, int after)
    {
        var world = ClusterCase.Formed(replicas: before);

        world.Change(spec => spec with { ReplicasPerShard = after });
        world.Settle();

        world.AssertShape(3, after);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_master_among_those_that_go_hands_over_first(int after)
    {
        var world = Elected("orders-1-2");

        world.Change(spec => spec with { ReplicasPerShard = after });
        world.Settle();

        world.AssertShape(3, after);
        Assert.Contains(world.Events, line => line.StartsWith("Normal HandedOver: asked orders-1-", StringComparison.Ordinal));
        Assert.Single(world.Failovers);
    }

    /// <summary>Law 13: what was noted outlives the operator, so no election is asked for twice.</summary>
    [Fact]
    public void Whom_to_hand_over_to_is_noted_before_it_is_asked()
    {
        var world = Elected("orders-1-2");
        var noted = new List<string>();
        world.Writing = () =>
        {
            if (world.Commands.LastOrDefault() is { Command.Name: "CLUSTER FAILOVER" } seen)
            {
                noted.Add(world.Note("orders-1", FailoverHistory.Annotation.Name)!.Split(", ")[^1].Split(' ')[0]);
                Assert.Equal(seen.Process.View.Id.ToString(), noted[^1]);
            }
        };

        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.Settle();

        Assert.NotEmpty(noted);
    }

    /// <summary>Its shard waits for itself, and keeps no other one waiting.</summary>
    [Fact]
    public void A_handover_that_did_not_succeed_is_not_asked_for_again_too_soon()
    {
        var world = Elected("orders-1-2");
        var master = world.Server("orders-1-2");
        world.Writing = () =>
        {
            if (world.Commands.LastOrDefault() is { Command.Name: "CLUSTER FAILOVER" } seen)
            {
                world.Network.Cut(seen.Process.Address, master.Address);
            }
        };
        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.RunUntil(() => world.Failovers.Any());
        world.Writing = null;
        world.Wait(6);
        world.Network.MendAll();

        world.Run(20);

        Assert.True(master.View.IsMaster);
        Assert.Single(world.Failovers);
        Assert.Equal(["orders-1-2"], world.Caches.Pods.List().Select(pod => pod.Metadata.Name).Where(pod => pod is "orders-0-2" or "orders-1-2" or "orders-2-2"));
        Assert.Contains("orders-1-2 may hand over in", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Settle();
        world.AssertShape(3, 1);
    }

    [Theory]
    [InlineData("orders-1-1")]
    [InlineData("orders-1-0")]
    public void No_replica_goes_while_one_that_stays_is_not_in_sync(string lagging)
    {
        var world = Elected("orders-1-2");
        world.HoldSync(world.Server(lagging));
        world.Change(spec => spec with { ReplicasPerShard = 1 });

        world.Run(10);

        Assert.True(world.Server("orders-1-2").View.IsMaster);
        Assert.Contains(lagging, world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.HoldSync(world.Server(lagging), isHeld: false);
        world.Settle();
        world.AssertShape(3, 1);
    }

    [Fact]
    public void One_shard_hands_over_at_a_time()
    {
        var world = Elected("orders-0-2", "orders-1-2", "orders-2-2");

        world.Change(spec => spec with { ReplicasPerShard = 0 });
        while (world.Caches.Pods.List().Count > 3)
        {
            var before = world.Failovers.Count();
            world.Run(0.01);
            Assert.InRange(world.Failovers.Count() - before, 0, 1);
        }

        world.Settle();
        world.AssertShape(3, 0);
    }

    /// <summary>Three hosts of which one is gone for good, and no two pods of a shard may share one: those that stay wait for the places of those that go.</summary>
    [Fact]
    public void Replicas_that_are_to_go_make_room_for_those_that_stay()
    {
        var world = ClusterCase.Formed(replicas: 2, change: spec => spec with { Scheduling = new RedisClusterScheduling { Hosts = Spread.Required } });
        var host = world.HostOf("orders-0-1");
        host.TurnOff();
        world.Wait(50);
        world.Vouch(host);
        world.RunUntil(() => world.Condition("Ready").Message?.Contains("anti-affinity", StringComparison.Ordinal) == true);

        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.Run(10);
        Assert.Equal(9, world.Caches.Pods.List().Count); // a host may come back
        world.Settle();

        world.AssertShape(3, 1);
    }

    /// <summary>Its volume was on the lost host: it will never have a place, and the other replica is the only copy.</summary>
    [Fact]
    public void No_replica_makes_room_for_a_pod_whose_volume_is_lost()
    {
        var local = new RedisClusterStorage { Size = "1Gi", StorageClassName = ClaimBinder.LocalClass };
        var world = ClusterCase.Formed(replicas: 2, change: spec => spec with { Storage = local });
        var lost = world.Replica(0).Name;
        var other = world.Servers.Last(server => server.Name.StartsWith("orders-0-", StringComparison.Ordinal) && server.Name != lost && !server.View.IsMaster).Name;
        world.Patch<V1Node>(world.HostOf(lost).Name, """{"spec":{"unschedulable":true}}""");
        world.HostOf(lost).TurnOff();
        world.Wait(50);
        world.Delete<V1Pod>(lost, grace: 0);
        world.Run(20);
        Assert.Contains($"kubectl annotate pod {lost}", world.Condition("Reconciling").Message);

        world.Change(spec => spec with { ReplicasPerShard = 1 });
        world.Run(5);
        world.Wait(120);
        world.Run(5);

        Assert.Contains(world.Servers, server => server.Name == other);
    }

    [Theory]
    [InlineData(VolumeRetention.Delete)]
    [InlineData(VolumeRetention.Retain)]
    public void Volumes_of_removed_replicas_go_or_stay_as_asked(VolumeRetention retention)
    {
        var world = ClusterCase.Formed(shards: 2, change: spec => spec with { Storage = new RedisClusterStorage { Size = "1Gi", WhenScaled = retention } });

        world.Change(spec => spec with { ReplicasPerShard = 0 });
        world.Settle();
        world.Wait(5);

        Assert.Equal(retention == VolumeRetention.Delete ? 2 : 4, world.Caches.Claims.List().Count);
        Assert.All(world.Caches.Pods.List(), pod => Assert.Contains(world.Caches.Claims.List(), claim => claim.Metadata.Name == $"data-{pod.Metadata.Name}"));
        world.AssertShape(2, 0);
    }

    [Fact]
    public void Replicas_and_shards_change_together()
    {
        var world = ClusterCase.Formed(replicas: 2);

        world.Change(spec => spec with { Shards = 5, ReplicasPerShard = 1 });
        world.Settle();

        world.AssertShape(5, 1);
    }

    /// <summary>A cluster with two replicas, and by default patient servers, in which these pods became masters some time ago.</summary>
    static ClusterCase Elected(params string[] pods)
    {
        var world = ClusterCase.Formed(replicas: 2, change: spec => spec with { Config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal) });
        foreach (var pod in pods.Where(pod => !world.Server(pod).View.IsMaster))
        {
            world.Tell(world.Server(pod), "CLUSTER", "FAILOVER");
            world.WaitUntil(() => world.Server(pod).View.IsMaster);
        }

        world.Settle();
        world.Wait(70);
        world.Settle();
        return world;
    }
}
