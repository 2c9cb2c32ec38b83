using System.Net;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>Larger volumes, without a pod noticing.</summary>
public sealed class GrowthTests
{
    [Theory]
    [InlineData(3, 1, "1Gi", false)]
    [InlineData(2, 0, "1Gi", false)]
    [InlineData(1, 1, "1024Mi", false)]
    [InlineData(2, 1, "1Gi", true)]
    public void Volumes_grow_and_no_pod_is_touched_also_by_operators_that_die_at_every_write(int shards, int replicas, string size, bool dies)
    {
        var world = Stored(shards, replicas, size);
        var (pods, commands) = (Pods(world), world.Commands.Count);
        if (dies)
        {
            world.CrashAtEveryWrite();
        }

        Grow(world, "2Gi");
        world.Settle();

        AssertGrown(world, shards, replicas, "2Gi");
        Assert.Equal(pods, Pods(world));
        Assert.Equal(commands, world.Commands.Count);
        Assert.Equal(dies, world.Deaths > 5);
        Assert.True(dies || world.Events.Any(line => line.StartsWith("Normal VolumesGrown: asked for volumes of 2Gi instead of 1", StringComparison.Ordinal)));
    }

    /// <summary>Law 13: what was noted on a StatefulSet is noted on the one that takes its place; what others wrote there was theirs.</summary>
    [Fact]
    public void Notes_are_kept()
    {
        var world = Stored(2, 1, "1Gi");
        var replica = world.Replica(1);
        world.Tell(replica, "CLUSTER", "FAILOVER");
        world.WaitUntil(() => replica.View.IsMaster);
        world.Settle();
        var note = world.Note("orders-1", FailoverHistory.Annotation.Name);
        Assert.NotNull(note);
        world.Patch<V1StatefulSet>("orders-1", """{"metadata":{"annotations":{"argocd.argoproj.io/tracking-id":"somebody's"}}}""");

        Grow(world, "2Gi");
        world.Settle();

        Assert.Null(world.Note("orders-1", "argocd.argoproj.io/tracking-id"));
        Assert.Equal("2Gi", VolumeClaims.SizeOf(world.Set("orders-1")).ToString());
        Assert.Equal(note, world.Note("orders-1", FailoverHistory.Annotation.Name));
        Assert.Equal("true", world.Note("orders-1", ShardAnnotations.Formed.Name));
    }

    /// <summary>Law 13: for the moment in which the new one has no notes, a failover that servers remember would be forgotten.</summary>
    [Fact]
    public void A_StatefulSet_is_not_made_again_while_a_failover_is_young()
    {
        var world = Stored(2, 1, "1Gi");
        world.Tell(world.Replica(1), "CLUSTER", "FAILOVER");
        world.Settle();

        Grow(world, "2Gi");
        world.Run(8);
        Assert.Contains("StatefulSet orders-1 is recreated with volumes of 2Gi", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        Assert.Equal("2Gi", VolumeClaims.RequestOf(Claim(world, "orders-1-0")).ToString());
        Assert.Equal("1Gi", VolumeClaims.SizeOf(world.Set("orders-1")).ToString());

        world.Settle();
        Assert.Equal("2Gi", VolumeClaims.SizeOf(world.Set("orders-1")).ToString());
    }

    [Fact]
    public void What_comes_back_is_made_from_the_template_that_its_pods_came_from()
    {
        var world = Stored(1, 1, "1Gi");
        var pods = Pods(world);
        Grow(world, "2Gi");
        world.RunUntil(() => world.Caches.StatefulSets.List().Count == 0);

        world.Change(spec => spec with { Image = "redis:7.2" });
        world.RunUntil(() => world.Caches.StatefulSets.List().Count > 0);

        Assert.Equal("redis:7.0", PodTemplates.RedisOf(world.Set("orders-0").Spec!.Template)!.Image);
        Assert.Equal(pods, Pods(world));
    }

    /// <summary>Law 3, law 13: nothing can be noted on a set that is away, so nothing is done that must be.</summary>
    [Fact]
    public void Nothing_is_reshaped_while_a_StatefulSet_is_away()
    {
        var world = Stored(2, 1, "1Gi");
        var commands = world.Commands.Count;
        Grow(world, "2Gi");
        world.RunUntil(() => world.Caches.StatefulSets.List().Any(set => set.Metadata.DeletionTimestamp is not null) || world.Caches.StatefulSets.List().Count < 2);

        world.Change(spec => spec with { Shards = 1 });
        world.Pass();
        Assert.Equal("ReplacingStatefulSet", world.Condition("Reconciling").Reason);
        Assert.Contains("its pods keep running", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        Assert.Equal(commands, world.Commands.Count);

        world.Settle();
        world.AssertShape(1, 1);
    }

    [Fact]
    public void Pods_without_a_StatefulSet_go_with_the_cluster_although_no_operator_runs()
    {
        var world = Stored(2, 1, "1Gi");
        Grow(world, "2Gi");
        world.RunUntil(() => world.Caches.StatefulSets.List().Count == 1);

        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
        world.WaitUntil(() => world.Caches.StatefulSets.List().Count == 0 && world.Caches.Pods.List().Count == 0, within: 180);
    }

    /// <summary>A policy that was made after the cluster refuses every new one: its pods would be nobody's for ever.</summary>
    [Fact]
    public void A_StatefulSet_stays_when_another_one_would_be_refused()
    {
        var world = Stored(2, 1, "1Gi");
        var sets = world.Caches.StatefulSets.List().Select(set => set.Metadata.Uid).ToList();
        world.Refuse = write => write is { Verb: "apply" or "create", Kind: "StatefulSet", Subresource: null } && world.Caches.StatefulSets.List().All(set => set.Metadata.Name != write.ObjectName)
            ? new KubernetesApiException(HttpStatusCode.Forbidden, new V1Status { Reason = "Forbidden", Message = "denied: every StatefulSet needs a team" })
            : null;

        Grow(world, "2Gi");
        world.Run(20);

        Assert.Equal(sets, world.Caches.StatefulSets.List().Select(set => set.Metadata.Uid));
        Assert.Contains("every StatefulSet needs a team", world.Condition("Stalled").Message, StringComparison.Ordinal);
        world.Refuse = null;
        world.Settle();
        AssertGrown(world, 2, 1, "2Gi");
    }

    [Fact]
    public void A_StatefulSet_that_somebody_deleted_without_its_pods_takes_them_back()
    {
        var world = Stored(2, 1, "1Gi");
        var (pods, commands) = (Pods(world), world.Commands.Count);

        world.Delete<V1StatefulSet>("orders-1", "Orphan");
        world.Settle();

        Assert.Equal(pods, Pods(world));
        Assert.Equal(commands, world.Commands.Count);
        world.AssertShape(2, 1);
    }

    [Fact]
    public void A_class_that_does_not_let_volumes_grow_is_a_condition_in_the_words_of_the_API_and_changes_nothing()
    {
        const string Words = "only dynamically provisioned pvc can be resized and the storageclass that provisions the pvc must support resize";
        var world = Stored(2, 1, "1Gi");
        var sets = world.Caches.StatefulSets.List().Select(set => set.Metadata.Uid).ToList();
        Refuse(world, _ => true, Words);

        Grow(world, "2Gi");
        world.Run(20);

        Assert.All(world.ObjectWrites.Where(IsGrowth), write => Assert.Equal("data-orders-0-0", write.ObjectName));
        Assert.Equal(("True", "VolumesNotGrown"), (world.Condition("Stalled").Status, world.Condition("Stalled").Reason));
        Assert.Contains(Words, world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Contains("allowVolumeExpansion", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("True", world.Condition("Ready").Status);
        Assert.Equal(sets, world.Caches.StatefulSets.List().Select(set => set.Metadata.Uid));
        Assert.All(world.Caches.Claims.List(), claim => Assert.Equal("1Gi", VolumeClaims.RequestOf(claim).ToString()));

        world.Refuse = null;
        world.Settle();
        AssertGrown(world, 2, 1, "2Gi");
    }

    [Fact]
    public void A_growth_that_is_refused_can_be_taken_back()
    {
        var world = Stored(2, 1, "1Gi");
        Refuse(world, _ => true);
        Grow(world, "3Gi");
        world.Run(10);
        Assert.Contains(
            "spec.storage.size 3Gi: PVC data-orders-0-0 stays at 1Gi",
            world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Contains("or set spec.storage.size back to 1Gi", world.Condition("Stalled").Message, StringComparison.Ordinal);

        Grow(world, "2Gi");
        world.Run(10);
        Assert.Equal("VolumesNotGrown", world.Condition("Stalled").Reason);

        Grow(world, "1Gi");
        world.Settle();
        AssertGrown(world, 2, 1, "1Gi");
        Assert.Equal("False", world.Condition("Stalled").Status);
    }

    /// <summary>As when a quota has room for some claims only.</summary>
    [Fact]
    public void A_claim_that_cannot_grow_is_replaced_on_request()
    {
        var world = Stored(2, 1, "1Gi");
        Refuse(world, name => name == "data-orders-1-0");

        Grow(world, "2Gi");
        world.Run(10);

        Assert.Contains(
            "PVC data-orders-1-0 stays at 1Gi", world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Contains(
            "give each pod a new volume with slotwise replace",
            world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("2Gi", world.Status.VolumeSize);

        world.Patch<V1Pod>("orders-1-0", """{"metadata":{"annotations":{"slotwise.dev/replace":"true"}}}""");
        world.Settle();
        AssertGrown(world, 2, 1, "2Gi");
    }

    /// <summary>A new cluster takes kept volumes over, however large they are.</summary>
    [Fact]
    public void Volumes_that_are_larger_than_asked_for_are_no_fault()
    {
        var world = Stored(1, 1, "2Gi");
        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Background");
        world.WaitUntil(() => world.Caches.Pods.List().Count == 0, within: 180);

        world.Create(ClusterCase.NewCluster(1, 1, ClusterCase.WithVolumes));
        world.Settle();

        Assert.Equal("False", world.Condition("Stalled").Status);
        Assert.Equal("2Gi", world.Status.VolumeSize);
        Assert.Equal("1Gi", VolumeClaims.SizeOf(world.Set("orders-0")).ToString());
    }

    [Fact]
    public void As_long_as_a_volume_has_not_grown_that_is_said_and_no_StatefulSet_is_made_again()
    {
        var world = Stored(2, 1, "1Gi");
        world.Kubernetes.GrowsVolumes = false;

        Grow(world, "2Gi");
        world.Run(10);

        Assert.Equal("GrowingVolumes", world.Condition("Reconciling").Reason);
        Assert.Contains(
            "PVC data-orders-0-0 has 1Gi of 2Gi", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        Assert.Equal("True", world.Condition("Ready").Status);
        Assert.Equal("1Gi", VolumeClaims.SizeOf(world.Set("orders-0")).ToString());

        world.Kubernetes.GrowsVolumes = true;
        world.Settle();
        AssertGrown(world, 2, 1, "2Gi");
    }

    [Fact]
    public void A_shard_that_comes_later_has_volumes_of_the_new_size()
    {
        var world = Stored(2, 1, "1Gi");

        world.Change(spec => spec with { Shards = 3, ReplicasPerShard = 2, Storage = spec.Storage! with { Size = "2Gi" } });
        world.Settle();

        AssertGrown(world, 3, 2, "2Gi");
    }

    static void AssertGrown(ClusterCase world, int shards, int replicas, string size)
    {
        world.AssertShape(shards, replicas);
        Assert.Equal(shards * (1 + replicas), world.Caches.Claims.List().Count);
        Assert.All(world.Caches.Claims.List(), claim =>
        {
            Assert.Equal(size, VolumeClaims.RequestOf(claim).ToString());
            Assert.Equal(size, VolumeClaims.CapacityOf(claim).ToString());
        });
        Assert.DoesNotContain(world.Caches.ConfigMaps.List(), SavedStatefulSet.Annotation.IsOn);
        Assert.All(world.Caches.StatefulSets.List(), set => Assert.Equal(size, VolumeClaims.SizeOf(set).ToString()));
    }

    /// <summary>Has the API server refuse to grow these claims, as for their class it does.</summary>
    static void Refuse(ClusterCase world, Func<string, bool> which, string words = "") => world.Refuse = write => IsGrowth(write) && which(write.ObjectName)
        ? new KubernetesApiException(HttpStatusCode.Forbidden, new V1Status { Reason = "Forbidden", Message = $"persistentvolumeclaims \"{write.ObjectName}\" is forbidden: {words}" })
        : null;

    static bool IsGrowth(ObjectWrite write) => write is { Verb: "patch", Kind: "PersistentVolumeClaim" } && write.Body?["spec"] is not null;

    static void Grow(ClusterCase world, string size) => world.Change(spec => spec with { Storage = spec.Storage! with { Size = size } });

    static ClusterCase Stored(int shards, int replicas, string size) => ClusterCase.Formed(shards, replicas, spec => spec with { Storage = new RedisClusterStorage { Size = size } });

    static V1PersistentVolumeClaim Claim(ClusterCase world, string pod) => world.Caches.Claims.List().Single(claim => claim.Metadata.Name == $"data-{pod}");

    static List<string> Pods(ClusterCase world) => [.. world.Caches.Pods.List().Select(pod => $"{pod.Metadata.Name} {pod.Metadata.Uid}").Order(StringComparer.Ordinal)];
}
