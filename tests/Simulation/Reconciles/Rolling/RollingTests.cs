using System.Net;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>Pods are replaced one shard at a time, replicas first and masters after they handed over, and no key is lost.</summary>
public sealed class RollingTests
{
    [Theory]
    [InlineData(3, 1, false)]
    [InlineData(3, 1, true)]
    [InlineData(1, 1, false)]
    [InlineData(1, 1, true)]
    [InlineData(2, 2, false)]
    [InlineData(2, 0, true)]
    public void Every_pod_gets_the_new_image_and_every_key_stays(int shards, int replicas, bool hasVolumes)
    {
        var roll = new Roll(shards, replicas, hasVolumes);

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(shards, replicas, Roll.New);
        Assert.Equal(shards * (1 + replicas), roll.Ended.Count);
        Assert.Equal(shards * Math.Min(1, replicas), roll.World.Failovers.Count());
        Assert.Contains(roll.World.Events, line => line.StartsWith("Normal PodReplaced: orders-0-0 is replaced: image redis:7.0 -> redis:7.0.9", StringComparison.Ordinal));
        Assert.DoesNotContain(roll.World.Events, line => line.StartsWith("Warning", StringComparison.Ordinal));
    }

    /// <summary>As providers do with resources, and policies with registries: what was asked for can never be read back.</summary>
    [Fact]
    public void A_template_that_a_webhook_rewrites_is_rolled_all_the_same()
    {
        var roll = new Roll(2, 1);
        roll.World.Kubernetes.Caches.StatefulSets.AddHandler((_, set) =>
        {
            if (set is { Spec.Template.Spec.TerminationGracePeriodSeconds: not 600 })
            {
                roll.World.Simulator.After(TimeSpan.Zero, () => RewriteTemplate(roll, set.Metadata.Name!));
            }
        });

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(2, 1, Roll.New);
        Assert.All(roll.World.Caches.Pods.List(), pod => Assert.Equal(600, pod.Spec!.TerminationGracePeriodSeconds));
    }

    /// <summary>Pods that are made anew meanwhile would get another image than the spec says, and nobody would know.</summary>
    [Fact]
    public void A_template_that_somebody_edits_is_put_right_and_no_pod_is_replaced()
    {
        var roll = new Roll(2, 1);

        RewriteTemplate(roll, "orders-1");
        roll.World.Settle();

        Assert.Equal(90, roll.World.Set("orders-1").Spec!.Template.Spec!.TerminationGracePeriodSeconds);
        Assert.Empty(roll.Ended);
        Assert.Single(roll.World.Events, line => line.Contains("TemplateRestored", StringComparison.Ordinal));
    }

    /// <summary><c>kubectl rollout restart</c> only marks the template: it would end all pods of a shard together, and is told what to do instead.</summary>
    [Fact]
    public void A_rollout_restart_replaces_nothing_and_is_told_how_to()
    {
        var roll = new Roll(2, 1);

        roll.World.Patch<V1StatefulSet>("orders-1", """{"spec":{"template":{"metadata":{"annotations":{"kubectl.kubernetes.io/restartedAt":"2026-12-24T00:00:00Z"}}}}}""");
        roll.World.Settle();

        Assert.Empty(roll.Ended);
        var told = Assert.Single(roll.World.Events, line => line.Contains("RestartNotDone", StringComparison.Ordinal));
        Assert.Contains("kubectl annotate rediscluster.redis.slotwise.dev orders -n default --overwrite slotwise.dev/restart=", told, StringComparison.Ordinal);
    }

    /// <summary>A drain may evict its master at the same moment, and without volumes all keys would be gone.</summary>
    [Fact]
    public void A_pod_that_works_is_replaced_only_when_its_budget_allows_it()
    {
        var roll = new Roll(1, 1);
        roll.World.Refuse = write => write is { Verb: "delete", Kind: "Pod" }
            ? new KubernetesApiException(HttpStatusCode.TooManyRequests, new V1Status { Reason = "TooManyRequests", Message = "Cannot evict pod as it would violate the pod's disruption budget." })
            : null;

        roll.SetImage(Roll.New);
        roll.World.Run(30);

        Assert.Empty(roll.Ended);
        Assert.Contains(" is not replaced yet (image redis:7.0 -> redis:7.0.9): Cannot evict pod", roll.World.Condition("Reconciling").Message, StringComparison.Ordinal);
        roll.World.Refuse = null;
        roll.World.Settle();
        roll.AssertRolled(1, 1, Roll.New);
    }

    /// <summary>The API server has charged the budget, and its client died before the pod was deleted.</summary>
    [Theory]
    [InlineData("orders-0-1", 1)]
    [InlineData("orders-0-0", 0)]
    public void An_eviction_that_was_cut_off_lets_only_its_own_pod_end(string charged, int ended)
    {
        var roll = new Roll(1, 1);
        roll.World.Wait(5);
        var (store, budget) = (roll.World.Kubernetes.Store, roll.World.Caches.DisruptionBudgets.List().Single());
        var pods = new Dictionary<string, DateTimeOffset> { [charged] = store.Now };
        store.Write(budget with { Status = budget.Status! with { DisruptionsAllowed = 0, DisruptedPods = pods } });

        roll.SetImage(Roll.New);
        roll.World.Run(8);

        Assert.Equal(ended, roll.Ended.Count);
        roll.World.Settle();
        roll.AssertRolled(1, 1, Roll.New);
    }

    /// <summary>The budget counts the pods that are to go as well. The one that does not work would keep the others from being replaced, and they would keep it from going.</summary>
    [Fact]
    public void Fewer_replicas_and_another_image_do_not_wait_for_each_other()
    {
        var roll = new Roll(1, 3, hosts: 4);
        roll.World.HoldSync(roll.World.Servers.Last(server => !server.View.IsMaster));
        roll.World.Wait(5);

        roll.World.Change(spec => spec with { ReplicasPerShard = 1, Image = Roll.New });
        roll.World.Settle();

        roll.AssertRolled(1, 1, Roll.New);
    }

    /// <summary>If it ended a moment later it would be back with what it had before it copied, and nobody else might be there.</summary>
    [Fact]
    public void A_replica_whose_copy_is_not_on_its_volume_yet_is_waited_for()
    {
        var roll = new Roll(1, 2, hasVolumes: true);
        roll.World.Redis.RewriteTime = TimeSpan.FromSeconds(60);
        roll.SetImage(Roll.New);

        roll.World.RunUntil(() => roll.World.Condition("Reconciling").Message?.Contains($"{roll.Ended.FirstOrDefault()} has not written all of its data to its volume yet", StringComparison.Ordinal) == true);
        roll.World.Run(30);

        Assert.Single(roll.Ended);
        roll.World.Redis.RewriteTime = TimeSpan.Zero;
        roll.World.Settle();
        roll.AssertRolled(1, 2, Roll.New);
    }

    /// <summary>Clients of the master would be held back until the replica gets its writes: a second, where a handover takes a moment.</summary>
    [Fact]
    public void A_master_hands_over_only_to_a_replica_that_gets_its_writes()
    {
        var roll = new Roll(1, 1);
        var (master, former) = (roll.World.Master(0), roll.World.Replica(0));
        roll.SetImage(Roll.New);
        roll.World.RunUntil(() => roll.World.Servers.Any(server => server != former && server.View.Master == master));

        roll.World.Network.Cut(master.Address, roll.World.Replica(0).Address);
        roll.World.Write(master, roll.World.NewKey(0));
        roll.World.Run(20);

        Assert.Empty(roll.World.Failovers);
        roll.World.Network.MendAll();
        roll.World.Settle();
        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void Roles_are_those_that_the_servers_have_and_not_those_of_the_names()
    {
        var roll = new Roll(1, 2);
        roll.World.Tell(roll.World.Server("orders-0-2"), "CLUSTER", "FAILOVER");
        roll.World.Settle();

        roll.SetImage(Roll.New);
        roll.World.Settle();

        Assert.Equal(["orders-0-1", "orders-0-0", "orders-0-2"], roll.Ended);
        roll.AssertRolled(1, 2, Roll.New);
    }

    [Fact]
    public void The_status_says_what_goes_on_why_and_how_much_is_left()
    {
        var roll = new Roll(3, 1);
        roll.SetImage(Roll.New);

        const string Words = "updating (image redis:7.0 -> redis:7.0.9): 6 pods are still to be replaced, now of shard 0";
        roll.World.RunUntil(() => roll.World.Condition("Reconciling").Message?.Contains(Words, StringComparison.Ordinal) == true);

        Assert.Equal(("Updating", 6), (roll.World.Status.Operation?.Kind, roll.World.Status.Operation?.PodsRemaining));
        var start = roll.World.Status.Operation?.StartTime;
        roll.World.RunUntil(() => roll.Ended.Count == 3);
        Assert.Equal(start, roll.World.Status.Operation?.StartTime);
        Assert.InRange(roll.World.Status.Operation!.PodsRemaining!.Value, 3, 5);
    }

    [Fact]
    public void A_restart_is_asked_for_by_a_new_value_and_by_nothing_else()
    {
        var roll = new Roll(2, 1);

        roll.World.Annotate(RedisClusterAnnotations.Restart.Name, "monday");
        roll.World.Settle();
        Assert.Equal(4, roll.Ended.Count);
        Assert.Contains(roll.World.Events, line => line.Contains("is replaced: restart as requested", StringComparison.Ordinal));

        roll.World.Annotate(RedisClusterAnnotations.Restart.Name, null);
        roll.World.Settle();
        roll.World.Annotate(RedisClusterAnnotations.Restart.Name, "monday");
        roll.World.Settle();
        Assert.Equal(4, roll.Ended.Count);

        roll.World.Annotate(RedisClusterAnnotations.Restart.Name, "tuesday");
        roll.World.Settle();
        Assert.Equal(8, roll.Ended.Count);
        roll.AssertRolled(2, 1, Roll.Old);
    }

    [Fact]
    public void While_updates_are_paused_no_pod_is_replaced_and_the_cluster_is_ready()
    {
        var roll = new Roll(2, 1);

        roll.World.Change(spec => spec with { Image = Roll.New, Update = spec.Update with { Paused = true } });
        roll.World.Settle();

        Assert.Empty(roll.Ended);
        Assert.Contains("4 pods are to be replaced (image redis:7.0 -> redis:7.0.9)", roll.World.Condition("Reconciling").Message, StringComparison.Ordinal);
        roll.World.Change(spec => spec with { Update = spec.Update with { Paused = false } });
        roll.World.Settle();
        roll.AssertRolled(2, 1, Roll.New);
    }

    [Fact]
    public void An_update_that_is_paused_half_way_stays_half_way()
    {
        var roll = new Roll(3, 1);
        roll.SetImage(Roll.New);
        roll.World.RunUntil(() => roll.Ended.Count == 2);

        roll.World.Change(spec => spec with { Update = spec.Update with { Paused = true } });
        roll.World.Settle();
        roll.World.Run(20);

        Assert.Equal(2, roll.Ended.Count);
        Assert.Equal(2, roll.World.Caches.Pods.List().Count(pod => Roll.ImageOf(pod) == Roll.New));
    }

    /// <summary>Of five masters two may be missing.</summary>
    [Theory]
    [InlineData(5, 2, 2)]
    [InlineData(5, 50, 2)]
    [InlineData(3, 2, 1)]
    [InlineData(2, 2, 1)]
    public void Several_shards_are_replaced_at_a_time_if_asked_for_and_never_half_of_them(int shards, int maxParallel, int expected)
    {
        var roll = new Roll(shards, 1, change: spec => spec with { Update = new RedisClusterUpdate { MaxParallelShards = maxParallel } }, maxShards: expected);

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(shards, 1, Roll.New);
        Assert.Equal(expected, roll.MostDisturbed);
    }

    /// <summary>Law 10: its keys are nowhere else.</summary>
    [Fact]
    public void A_master_without_replica_and_volume_is_not_replaced_before_the_user_decides()
    {
        var roll = new Roll(2, 0);

        roll.SetImage(Roll.New);
        roll.World.Run(20);

        Assert.Empty(roll.Ended);
        Assert.Equal("WouldLoseKeys", roll.World.Condition("Stalled").Reason);
        roll.World.Change(spec => spec with { ReplicasPerShard = 1 });
        roll.World.Settle();
        roll.AssertRolled(2, 1, Roll.New);
    }

    [Fact]
    public void No_pod_is_replaced_while_another_shard_lacks_a_copy()
    {
        var roll = new Roll(3, 1);
        var replica = roll.World.Replica(2);
        roll.World.HoldSync(replica);

        roll.SetImage(Roll.New);
        roll.World.Run(20);

        Assert.Empty(roll.Ended);
        roll.World.HoldSync(replica, isHeld: false);
        roll.World.Settle();
        roll.AssertRolled(3, 1, Roll.New);
    }

    [Fact]
    public void Replicas_that_are_not_wanted_any_more_go_before_their_master_is_replaced()
    {
        var roll = new Roll(3, 1, hasVolumes: true);

        roll.World.Change(spec => spec with { Image = Roll.New, ReplicasPerShard = 0 });
        roll.World.Settle();

        roll.AssertRolled(3, 0, Roll.New);
    }

    /// <summary>Its server answers and is in sync before its kubelet calls it ready; with a template that breaks a probe it never does.</summary>
    [Theory]
    [InlineData("orders-0-1")]
    [InlineData("orders-0-0")]
    public void No_pod_is_replaced_while_one_of_another_shard_is_not_ready_for_its_kubelet(string unready)
    {
        var roll = new Roll(3, 1, change: spec => spec with { PodTemplate = Roll.Sidecar });
        roll.SetImage(Roll.New);
        roll.World.RunUntil(() => roll.Ended.Contains(unready));
        roll.World.Containers.Unready.Add(unready);

        roll.World.Run(60);

        Assert.Equal(unready, roll.Ended[^1]);
        Assert.All(roll.Ended, pod => Assert.StartsWith("orders-0-", pod, StringComparison.Ordinal));
        Assert.Contains($"{unready} is not ready", roll.World.Condition("Reconciling").Message, StringComparison.Ordinal);
        roll.World.Containers.Unready.Clear();
        roll.World.Settle();
        roll.AssertRolled(3, 1, Roll.New);
    }

    /// <summary>Law 3: the shard that was done last lacks a pod again, and so does the one that was begun.</summary>
    [Fact]
    public void The_shard_whose_last_pod_was_replaced_is_waited_for_before_the_next_one_that_is_not_whole()
    {
        var roll = new Roll(3, 2, change: spec => spec with { PodTemplate = Roll.Sidecar });
        roll.SetImage(Roll.New);
        roll.World.RunUntil(() => roll.Ended.Any(pod => pod.StartsWith("orders-1-", StringComparison.Ordinal)), within: 300);

        var other = roll.World.Caches.Pods.List().First(pod => pod.Metadata.Name!.StartsWith("orders-1-", StringComparison.Ordinal) && pod.Metadata.Name != roll.Ended[^1]).Metadata.Name!;
        roll.World.Containers.Unready.UnionWith(["orders-0-1", other]);
        var before = roll.Ended.Count;
        roll.World.Run(60);

        Assert.Equal(before, roll.Ended.Count);
        Assert.Contains("orders-0-1 is not ready", roll.World.Condition("Reconciling").Message, StringComparison.Ordinal);
        roll.World.Containers.Unready.Clear();
        roll.World.Settle();
        roll.AssertRolled(3, 2, Roll.New);
    }

    [Fact]
    public void Shards_and_image_change_together()
    {
        var roll = new Roll(3, 1);

        roll.World.Change(spec => spec with { Shards = 4, Image = Roll.New });
        roll.World.Settle();
        roll.AssertRolled(4, 1, Roll.New);

        roll.World.Change(spec => spec with { Shards = 2, Image = Roll.Old });
        roll.World.Settle();
        roll.AssertRolled(2, 1, Roll.Old);
    }

    static void RewriteTemplate(Roll roll, string set) => roll.World.Patch<V1StatefulSet>(set, """{"spec":{"template":{"spec":{"terminationGracePeriodSeconds":600}}}}""");
}
