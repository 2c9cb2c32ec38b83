using Slotwise.Entities;
using Slotwise.Entities.Validation;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;

namespace Slotwise.Simulation.Reconciles.Capacity;

public sealed class AutoscalingTests
{
    static readonly RedisClusterAutoscaling Range = new() { MinShards = 2, MaxShards = 4, ShrinkAfterSeconds = 60 };

    [Theory]
    [InlineData(RebalanceMeasure.Slots)]
    [InlineData(RebalanceMeasure.Memory)]
    public void A_cluster_grows_before_it_is_full_and_shrinks_when_it_is_emptied(RebalanceMeasure by)
    {
        var tenants = Scaled(spec => spec with { Rebalance = new() { By = by } });
        var (world, slots) = (tenants.World, tenants.Draw(1, 1, 1));

        for (var tenths = 1; tenths <= 120; tenths++)
        {
            slots.ForEach(slot => tenants.Set(slot, tenths * Tenants.Mega / 10));
            world.Run(3);
        }

        world.Run(100);
        world.AssertShape(4, 0);
        tenants.AssertRests();
        slots.ForEach(slot => tenants.Set(slot, Tenants.Mega));
        Assert.Contains(tenants.Foresee().Remarks, remark => remark.Contains("Next: 3 shards"));
        world.Run(50);
        Assert.Equal(4, world.Servers.Count);
        world.Run(200);

        world.AssertShape(2, 0);
        Assert.Equal((4, 1L), (Decisions(world).Count, world.Cluster.Metadata.Generation));
    }

    [Theory]
    [InlineData(RebalanceMeasure.Slots)]
    [InlineData(RebalanceMeasure.Memory)]
    public void A_new_shard_gets_its_share_of_keys_that_came_after_the_last_survey(RebalanceMeasure by)
    {
        var tenants = Scaled(spec =>
            spec with { Rebalance = new() { By = by }, Autoscaling = Range with { MaxShards = 3 } });
        tenants.Draw(1, 15, 15);
        tenants.World.Run(6);

        tenants.Draw(2, 145, 145);
        tenants.World.Run(30);

        tenants.World.AssertShape(3, 0);
        Tenants.AssertEven(tenants.Bytes);
    }

    [Fact]
    public void A_new_shard_gets_its_slots_before_more_shards_are_added()
    {
        var tenants = Scaled(spec => spec with { Autoscaling = Range with { TargetMemoryPercent = 30 } });
        var world = tenants.World;
        tenants.Draw(1, 85, 85);
        world.RunUntil(() => world.Servers.Count == 3);
        world.Cordon();

        tenants.Draw(2, 50, 50);
        world.Run(100);

        Assert.Equal(3, tenants.Layout.Count(slots => !slots.IsEmpty));
        world.Cordon(false);
        world.Run(100);
        world.AssertShape(4, 0);
    }

    [Fact]
    public void More_shards_are_added_after_a_quarter_of_an_hour_if_the_last_one_gets_no_slots()
    {
        var tenants = Scaled(spec => spec with { Autoscaling = Range with { TargetMemoryPercent = 30 } });
        var world = tenants.World;
        tenants.Draw(1, 85, 85);
        world.RunUntil(() => world.Servers.Count == 3);
        world.Isolate(world.Servers[2]);

        tenants.Draw(2, 50, 50);
        world.Run(14 * 60);
        Assert.Equal(3, world.Servers.Count);
        world.Run(2 * 60);

        Assert.Equal(4, world.Servers.Count);
    }

    [Fact]
    public void Load_adds_all_needed_shards_at_once_and_they_outlast_autoscaling_and_its_note()
    {
        var tenants = Scaled();
        var world = tenants.World;
        world.Change(spec => spec with { Autoscaling = Range with { TargetCpuPercent = 30 } });
        tenants.Draw(1, 9, 9).ForEach(slot => world.Redis.Traffic[slot] = 0.04);
        world.Run(50);
        Assert.Empty(Decisions(world));
        world.Run(150);
        Assert.Contains("from 2 to 4 shards", Assert.Single(Decisions(world)));
        Assert.Equal("AtMaxShards", world.Condition("Autoscaled").Reason);

        world.Delete<V1ConfigMap>(ClusterNames.ConfigMap("orders"));
        world.Run(20);
        world.Change(spec => spec with { Autoscaling = null });
        world.Run(60);
        Assert.Equal((4, "ShardsKept"), (world.Servers.Count, world.Condition("SpecWarning").Reason));

        world.Change(spec => spec with { Shards = 3 });
        world.Settle();
        world.AssertShape(3, 0);
    }

    [Fact]
    public void A_full_cache_does_not_grow_and_one_that_evicts_does_not_shrink()
    {
        var policy = new Dictionary<string, IntOrString> { ["maxmemory-policy"] = "allkeys-lru" };
        var tenants = Scaled(spec => spec with { Shards = 3, Config = policy });
        tenants.Draw(1, 190, 190, 190);
        tenants.AssertRests();

        tenants.Draw(1, 10, 10, 10);

        tenants.AssertRests(() => tenants.World.Master(0).Counters.Evicted++);
        Assert.Equal("Cache", tenants.World.Condition("Autoscaled").Reason);
    }

    [Fact]
    public void One_full_shard_adds_a_shard_though_the_mean_is_low_and_that_shard_stays()
    {
        var tenants = Scaled();
        tenants.Draw(1, 170, 10);
        Assert.Contains(tenants.Foresee().Actions, action => action.Text == "scale from 2 to 3 shards");
        tenants.World.CrashAtEveryWrite();

        tenants.World.Run(400);

        Assert.InRange(tenants.Bytes.Max(), 0, 135 * Tenants.Mega);
        tenants.AssertRests();
    }

    [Fact]
    public void The_shards_that_a_quota_admits_are_filled_and_no_slot_swings()
    {
        var tenants = Scaled(spec => spec with { Autoscaling = Range with { TargetMemoryPercent = 30 } });
        var world = tenants.World;
        world.Add(new V1ResourceQuota
        {
            Metadata = new() { Name = "pods", NamespaceProperty = "default" },
            Status = new(new Dictionary<string, Quantity> { ["pods"] = "3" }),
        });
        tenants.Draw(1, 140, 140);

        world.Run(180);
        var layout = tenants.Layout;
        world.AssertShape(3, 0);
        Assert.Equal("NoRoomForPods", world.Condition("Autoscaled").Reason);
        world.Run(350);
        Assert.Equal(layout, tenants.Layout);

        world.Delete<V1ResourceQuota>("pods");
        world.Run(350);
        world.AssertShape(4, 0);
    }

    [Fact]
    public void An_HPA_is_reported_and_has_no_effect()
    {
        var world = Scaled().World;
        world.Add(new V1HorizontalPodAutoscaler
        {
            Metadata = new() { Name = "old", NamespaceProperty = "default" },
            Spec = new(new("RedisCluster", "orders")),
        });

        world.Change(spec => spec with { Shards = 4 });
        world.Run(70);

        Assert.Contains("HorizontalPodAutoscaler old", world.Condition("SpecWarning").Message);
        Assert.Equal(2, world.Servers.Count);
    }

    [Fact]
    public void Bad_input_names_its_fields()
    {
        var cluster = ClusterCase.NewCluster(change: spec => spec with
        {
            Autoscaling = Range with { MinShards = 5, TargetMemoryPercent = 80 },
            Storage = new() { Size = "2Gi", MaxSize = "1Gi" },
        });

        RedisClusterValidation.TryValidate(cluster, out var errors);

        Assert.Equal(
            ["maxSize 1Gi", "minShards 5", "targetMemoryPercent 80", "memory "],
            errors.Select(error => $"{error.Field.Split('.')[^1]} {error.Value}"));
    }

    [Fact]
    public void Volumes_grow_by_half_up_to_their_limit_and_later_ones_follow()
    {
        var world = ClusterCase.Formed(1, 1, spec => spec with { Storage = new() { Size = "1Gi", MaxSize = "2Gi" } });
        world.Tell(world.Replica(0), "CONFIG", "SET", VolumeReport.Directive, "{title} volume 80% full");

        world.Run(50);
        Assert.Equal(["1536Mi", "1536Mi"], Sizes());
        world.Run(60);
        world.Change(spec => spec with { ReplicasPerShard = 2 });
        world.Settle();

        Assert.Equal(["2Gi", "2Gi", "2Gi"], Sizes());

        IEnumerable<string> Sizes() => world.Caches.Claims.List().Select(claim => $"{VolumeClaims.CapacityOf(claim)}");
    }

    static Tenants Scaled(Func<RedisClusterSpec, RedisClusterSpec>? change = null) =>
        new(spec => (change ?? (same => same))(spec with { Autoscaling = Range }), "valkey:9.1", shards: 2);

    static List<string> Decisions(ClusterCase world) => world.Events.FindAll(line => line.Contains("ShardsChosen:"));
}
