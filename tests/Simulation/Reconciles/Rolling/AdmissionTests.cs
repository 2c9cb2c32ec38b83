using System.Net;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Objects;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>A pod is given up only if its successor will be admitted.</summary>
public sealed class AdmissionTests
{
    [Theory]
    [InlineData(403, "violates PodSecurity \"restricted:latest\"")]
    [InlineData(422, "ValidatingAdmissionPolicy 'images' with binding 'images' denied request")]
    [InlineData(418, "admission webhook \"images.example.com\" denied the request")]
    [InlineData(500, "Internal error occurred: failed calling webhook \"images.example.com\"")]
    public void A_policy_stops_the_change_until_it_is_lifted(int code, string words)
    {
        var roll = new Roll(1, 1);
        roll.World.Kubernetes.Store.PodPolicy = pod => Roll.ImageOf(pod) == Roll.New ? Refuse(code, words) : null;

        roll.SetImage(Roll.New);
        roll.World.Run(10);

        AssertStopped(roll, words);
        roll.World.Kubernetes.Store.PodPolicy = null;
        roll.World.Settle();
        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void A_deleted_pod_comes_back_while_a_LimitRange_stops_the_change()
    {
        var roll = new Roll(1, 1, change: spec => WithMemory(spec, "256Mi"));
        roll.World.Kubernetes.Store.MemoryRange = (Min: "200Mi", Default: null);

        roll.World.Change(spec => WithMemory(spec, "128Mi"));
        roll.World.Run(10);
        AssertStopped(roll, "minimum memory usage per Container is 200Mi");

        var before = roll.Uids;
        roll.World.Delete<V1Pod>(roll.World.Replica(0).Name);
        roll.World.Run(30);
        Assert.Single(roll.Replaced(before));
        Assert.Equal("2/2", roll.World.Status.Ready);
    }

    [Fact]
    public void A_restart_stops_after_the_rules_have_changed()
    {
        var roll = new Roll(1, 1);
        roll.World.Kubernetes.Store.MemoryRange = (Min: "64Mi", Default: null);

        roll.World.Annotate(RedisClusterAnnotations.Restart.Name, "now");
        roll.World.Run(10);

        AssertStopped(roll, "minimum memory usage");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_rule_that_comes_half_way_costs_no_further_pod_and_no_handover(int replicas)
    {
        var roll = new Roll(1, replicas);
        var before = roll.Uids;
        roll.SetImage(Roll.New);
        roll.World.RunUntil(() => roll.World.Caches.Pods.List().Any(pod => Roll.ImageOf(pod) == Roll.New));

        roll.World.Kubernetes.Store.PodPolicy = _ => Refuse(403, "no more pods");
        roll.World.Run(40);

        Assert.Single(roll.Replaced(before));
        Assert.Empty(roll.World.Failovers);
        Assert.Contains("no more pods", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Quotas_that_are_merely_full_hold_nothing_back()
    {
        var roll = new Roll(2, 1, change: spec => WithMemory(spec, "256Mi"));
        AddQuota(roll.World, "count", "pods", "4");
        AddQuota(roll.World, "memory", "limits.memory", "1Gi");

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(2, 1, Roll.New);
        Assert.DoesNotContain(roll.World.Events, line => line.Contains("PodRefused", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("1Gi", false, "is forbidden: exceeded quota: memory, requested: limits.memory=")]
    [InlineData("1Gi", true, "exceeded quota: memory, the new pod needs limits.memory=44Mi more")]
    [InlineData("1100Mi", false, "exceeded quota: memory, 2 new pods need limits.memory=88Mi more")]
    [InlineData("1180Mi", true, "exceeded quota: memory, 4 new pods need limits.memory=176Mi more")]
    public void A_quota_that_the_successors_exceed_stops_the_change(string limit, bool isOtherFull, string words)
    {
        var roll = new Roll(2, 1, change: spec => WithMemory(spec, "256Mi"));
        AddQuota(roll.World, "count", "pods", isOtherFull ? "4" : "10");
        AddQuota(roll.World, "memory", "limits.memory", limit);

        roll.World.Change(spec => WithMemory(spec, "300Mi"));
        roll.World.Run(10);

        AssertStopped(roll, words);
    }

    [Fact]
    public void A_quota_with_room_for_one_more_pod_stops_a_change_that_needs_more()
    {
        var roll = new Roll(2, 1, change: spec => WithMemory(spec, "256Mi"));
        AddQuota(roll.World, "memory", "limits.memory", "1600Mi");

        roll.World.Change(spec => WithMemory(spec, "512Mi"));
        roll.World.Run(10);

        AssertStopped(roll, "3 new pods need limits.memory=768Mi more");
    }

    [Fact]
    public void Without_the_right_to_ask_pods_are_replaced()
    {
        var roll = new Roll(1, 1);
        roll.World.Kubernetes.Store.AllowsDryRuns = false;

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(1, 1, Roll.New);
    }

    /// <summary>By then the StatefulSet controller would wait for minutes before it tries again.</summary>
    [Theory]
    [InlineData("pods", "2", "pods \"orders-1-0\" is forbidden: exceeded quota")]
    [InlineData("requests.storage", "2Gi", "persistentvolumeclaims \"data-orders-1-0\" is forbidden: exceeded quota")]
    public void A_refused_pod_of_a_new_shard_is_reported_and_comes_with_room(string resource, string limit, string words)
    {
        var world = new Roll(1, 1, hasVolumes: true).World;
        AddQuota(world, "house", resource, limit);

        world.Change(spec => spec with { Shards = 2 });
        world.RunUntil(() => world.Condition("Stalled").Reason == "PodRefused", within: 10);
        Assert.Contains(words, world.Condition("Stalled").Message, StringComparison.Ordinal);
        world.Wait(700);

        world.Delete<V1ResourceQuota>("house");
        world.RunUntil(() => world.Caches.Pods.List().Count == 4, within: 5);
        world.Settle();
        Assert.Null(world.Note("orders-1", ShardAnnotations.PodRefusedSince.Name));
    }

    [Theory]
    [InlineData(2, 1, "2")]
    [InlineData(2, 1, "3")]
    [InlineData(1, 2, "2")]
    public void Growth_that_a_quota_refuses_can_be_taken_back(int shards, int replicas, string pods)
    {
        var world = new Roll(1, 1).World;
        AddQuota(world, "count", "pods", pods);
        world.Change(spec => spec with { Shards = shards, ReplicasPerShard = replicas });
        world.RunUntil(() => world.Condition("Stalled").Reason == "PodRefused", within: 10);

        world.Change(spec => spec with { Shards = 1, ReplicasPerShard = 1 });
        world.Settle(within: 200);

        world.AssertShape(1, 1);
    }

    [Fact]
    public void A_new_cluster_whose_pods_are_refused_is_stalled_and_can_be_corrected()
    {
        var world = new ClusterCase();
        world.Kubernetes.Store.MemoryRange = (Min: "200Mi", Default: null);

        world.Create(ClusterCase.NewCluster(1, 1, spec => WithMemory(spec, "128Mi")));
        world.RunUntil(() => world.Condition("Stalled").Reason == "PodRefused", within: 10);
        Assert.Contains("minimum memory usage", world.Condition("Stalled").Message, StringComparison.Ordinal);

        world.Change(spec => WithMemory(spec, "256Mi"));
        world.Settle(within: 60);
        world.AssertShape(1, 1);
    }

    static void AssertStopped(Roll roll, string words)
    {
        Assert.Empty(roll.Ended);
        Assert.Empty(roll.World.Failovers);
        Assert.Equal("PodRefused", roll.World.Condition("Stalled").Reason);
        Assert.Contains(words, roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        var stamp = PodTemplates.StampOf(roll.World.Pod("orders-0-0").Metadata);
        Assert.Equal(stamp, PodTemplates.StampOf(roll.World.Set("orders-0").Spec!.Template.Metadata));
    }

    static KubernetesApiException Refuse(int code, string words) => Refusal.Of((HttpStatusCode)code, "", words);

    static RedisClusterSpec WithMemory(RedisClusterSpec spec, string limit) =>
        spec with { Resources = new V1ResourceRequirements { Limits = Amounts("memory", limit) } };

    static void AddQuota(ClusterCase world, string name, string resource, string limit) => world.Add(new V1ResourceQuota
    {
        Metadata = new V1ObjectMeta { Name = name, NamespaceProperty = ClusterCase.Key.Namespace },
        Status = new V1ResourceQuotaStatus(Amounts(resource, limit)),
    });

    static SortedDictionary<string, Quantity> Amounts(string resource, string amount) =>
        new(StringComparer.Ordinal) { [resource] = amount };
}
