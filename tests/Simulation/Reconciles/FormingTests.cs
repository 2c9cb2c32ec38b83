using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles;

public sealed class FormingTests
{
    [Theory]
    [InlineData(1, 0)]
    [InlineData(1, 1)]
    [InlineData(2, 2)]
    [InlineData(3, 1)]
    [InlineData(5, 2)]
    public void Forms_a_cluster_of_any_shape(int shards, int replicas)
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster(shards, replicas));

        world.Settle();

        world.AssertShape(shards, replicas);
    }

    /// <summary>Law 8.</summary>
    [Fact]
    public void Forms_a_cluster_although_the_operator_dies_at_every_write()
    {
        var world = new ClusterCase();
        world.CrashAtEveryWrite();
        world.Create(ClusterCase.NewCluster(shards: 2));

        world.Settle();

        Assert.InRange(world.Deaths, 20, 100);
        world.AssertShape(2, 1);
    }

    [Fact]
    public void Masters_get_their_slots_while_another_pod_is_not_there_yet()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster());
        world.Pass();
        world.WaitUntil(() => world.Caches.Pods.List().Count(pod => pod.Spec!.NodeName is not null) == 6);
        world.Cordon();
        world.Delete<V1Pod>("orders-2-1", grace: 0);

        world.RunUntil(() => world.Servers.Count(server => server.Name != "orders-2-1") == 5);
        world.Run(2);

        Assert.DoesNotContain(world.Servers, server => server.Name == "orders-2-1");
        Assert.Equal(["0-5460", "5461-10922", "10923-16383"], Enumerable.Range(0, 3).Select(shard => world.Master(shard).View.Slots.ToString()));
    }

    [Fact]
    public void A_StatefulSet_that_somebody_deleted_is_made_again()
    {
        var world = ClusterCase.Formed();

        world.Delete<V1StatefulSet>("orders-2", "Orphan");
        world.WaitUntil(() => world.Caches.StatefulSets.List().Count == 2);
        world.Pass();

        Assert.NotNull(world.Set("orders-2"));
        Assert.Equal("False", world.Condition("Stalled").Status);
    }

    [Fact]
    public void Status_says_what_is_there()
    {
        var world = ClusterCase.Formed();

        var status = world.Status;
        Assert.Equal("6/6", status.Ready);
        Assert.Equal("16384/16384", status.Slots);
        Assert.Equal(3, status.ShardCount);
        Assert.Equal(Enumerable.Range(0, 3).Select(shard => world.Master(shard).Name), status.Shards.Select(shard => shard.Master));
        Assert.Equal(Enumerable.Range(0, 3).Select(shard => world.Replica(shard).Name), status.Shards.SelectMany(shard => shard.Replicas));
        Assert.Equal(["0-5460", "5461-10922", "10923-16383"], status.Shards.Select(shard => shard.Slots));
        Assert.Null(status.Operation);
        Assert.Equal("False", world.Condition("Stalled").Status);
        Assert.Equal("True", world.Condition("SlotsCovered").Status);
        Assert.Equal("True", world.Condition("ReplicasInSync").Status);
        Assert.Equal("True", world.Condition("Balanced").Status);
    }

    [Fact]
    public void A_settled_pass_writes_nothing_and_looks_again_after_a_minute()
    {
        var world = ClusterCase.Formed();
        var (writes, events) = (world.Writes, world.Events.Count);

        for (var pass = 0; pass < 3; pass++)
        {
            world.Wait(60);
            Assert.InRange(world.Pass()!.Value, TimeSpan.FromSeconds(60), TimeSpan.FromSeconds(66));
        }

        Assert.Equal((writes, events), (world.Writes, world.Events.Count));
    }

    /// <summary>A master that was started a moment ago serves only after two seconds.</summary>
    [Fact]
    public void A_server_that_hesitates_to_serve_is_looked_at_again_soon()
    {
        var world = ClusterCase.Formed(replicas: 0, change: ClusterCase.WithVolumes);
        var name = world.Master(1).Name;
        world.Master(1).Kill();
        world.WaitUntil(() => world.Servers.Any(server => server.Name == name && server.View is { IsServing: false, IsLoading: false }));
        world.WaitUntil(() =>
            world.Pod(name).Status!.ContainerStatuses![0] is { RestartCount: 1, State.Running: not null });

        var again = world.Pass();

        Assert.InRange(again!.Value, TimeSpan.Zero, TimeSpan.FromSeconds(2));
        Assert.Equal("Starting", world.Condition("Ready").Reason);
        Assert.Contains(name, world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Settle();
    }

    [Fact]
    public void A_refused_write_becomes_a_condition_and_stops_nothing_else()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster());
        world.Add(new V1Service { Metadata = new V1ObjectMeta { Name = "orders-nodes", NamespaceProperty = "default" }, Spec = new V1ServiceSpec { Ports = [new V1ServicePort { Port = 80 }] } });

        world.Run(30);

        Assert.Equal("True", world.Condition("Stalled").Status);
        Assert.Contains("Service orders-nodes exists and has no owner", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("16384/16384", world.Status.Slots);
        Assert.Equal(3, world.Status.Shards.Count(shard => shard.Replicas.Count == 1));
    }

    [Fact]
    public void A_pod_that_cannot_start_is_named_with_its_reason()
    {
        var world = new ClusterCase();
        world.Kubernetes.SetMissing("redis:7.0", isMissing: true);
        world.Create(ClusterCase.NewCluster());

        world.RunUntil(() => world.Condition("Reconciling").Reason == "ErrImagePull");

        Assert.Contains("orders-0-0: ErrImagePull: failed to resolve reference \"redis:7.0\": not found", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        Assert.Equal("ErrImagePull", world.Condition("Ready").Reason);
    }

    [Fact]
    public void A_paused_cluster_is_reported_on_and_left_alone()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster(change: spec => spec with { Paused = true }));

        world.Pass();

        Assert.Empty(world.Caches.StatefulSets.List());
        Assert.Equal("Paused", world.Condition("Ready").Reason);
    }

    [Fact]
    public void A_replaced_replica_joins_again()
    {
        var world = ClusterCase.Formed();
        var before = world.Replica(1);

        world.Delete<V1Pod>(before.Name);
        world.RunUntil(() => world.Condition("Ready").Status == "False");
        world.Settle();

        Assert.NotEqual(before.View.Id, world.Replica(1).View.Id);
        world.AssertShape(3, 1);
    }
}
