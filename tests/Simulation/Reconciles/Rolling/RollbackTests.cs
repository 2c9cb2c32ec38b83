using System.Net;
using System.Text.Json;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Reconciles.Capacity;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>After a failed canary, the shard returns to the last working pod template by itself.</summary>
public sealed class RollbackTests
{
    /// <summary>These names carry no version. The second is older, and cannot copy the first.</summary>
    const string Working = "mirror/cache:stable";
    const string Older = "mirror/cache:old";

    static readonly JsonElement MissingSecret =
        JsonElement.Parse("""{"spec":{"volumes":[{"name":"extra","secret":{"secretName":"extra"}}]}}""");

    [Theory]
    [InlineData(Older, "DowngradeRefused", 1, false, false)]
    [InlineData(Older, "DowngradeRefused", 1, true, true)]
    [InlineData(Older, "DowngradeRefused", 3, false, true)]
    [InlineData(Roll.Missing, "ImagePull", 1, false, true)]
    [InlineData(Roll.Missing, "ImagePull", 3, true, false)]
    [InlineData("a missing Secret", "ContainerCreating", 1, true, false)]
    public void Every_pod_can_be_deleted_after_a_failed_canary(
        string change, string reason, int shards, bool hasVolumes, bool dies)
    {
        var roll = Start(shards, hasVolumes);
        var (world, before) = (roll.World, roll.Uids);
        if (dies)
        {
            world.CrashAtEveryWrite();
        }

        world.Change(spec =>
            change == "a missing Secret" ? spec with { PodTemplate = MissingSecret } : spec with { Image = change });
        AwaitRollback(roll, before);
        Assert.Single(roll.Replaced(before));

        foreach (var pod in before.Keys)
        {
            before = roll.Uids;
            world.Delete<V1Pod>(pod);
            AwaitRollback(roll, before);
        }

        world.AssertNoKeyLost();
        world.Run(2);
        Assert.Contains(reason, world.Condition("Stalled").Reason);
        Assert.Equal("False", world.Condition("Ready").Status);

        before = roll.Uids;
        world.Change(spec => spec with { Image = Working, PodTemplate = null });
        world.Settle();
        Assert.Empty(roll.Replaced(before));
        Assert.DoesNotContain(world.Caches.StatefulSets.List(), FailedUpdate.Annotation.IsOn);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_master_that_is_deleted_beside_a_failing_canary_gets_its_replica_back_in_time(bool hasVolumes)
    {
        var roll = Start(shards: 1, hasVolumes);
        var (world, before) = (roll.World, roll.Uids);
        roll.SetImage(Roll.Missing);
        world.RunUntil(() => world.Condition("Stalled").Status == "True");

        world.Delete<V1Pod>(world.Master(0).Name);
        world.RunUntil(() => roll.Replaced(before).Count() == 2, within: 400);
        AwaitRollback(roll, before);

        world.AssertNoKeyLost();
    }

    [Theory]
    [InlineData(1, Roll.Missing)]
    [InlineData(1, Older)]
    [InlineData(3, Roll.Missing)]
    public void A_shard_without_replicas_returns_soon_and_is_not_taken_down_again(int shards, string image)
    {
        var roll = new Roll(shards, 0, hasVolumes: true, spec => spec with { Image = Working });
        var (world, before, start) = (roll.World, roll.Uids, roll.World.Simulator.Now);

        roll.SetImage(image);
        AwaitRollback(roll, before);
        Assert.True(world.Simulator.Now - start < TimeSpan.FromMinutes(2));

        before = roll.Uids;
        world.LongestPause = 30;
        world.Run(30 * 60);
        Assert.Empty(roll.Replaced(before));
        Assert.Contains("change the annotation slotwise.dev/restart", world.Condition("Stalled").Message);
        world.AssertServed();
    }

    [Fact]
    public void A_shard_without_replicas_keeps_a_new_image_that_runs_beside_a_failing_sidecar()
    {
        var roll = new Roll(1, 0, hasVolumes: true);
        var sidecar = JsonElement.Parse($$$"""{"spec":{"containers":[{"name":"x","image":"{{{Roll.Missing}}}"}]}}""");

        roll.World.Change(spec => spec with { Image = "redis:8.0", PodTemplate = sidecar });
        roll.World.Run(200);

        Assert.Equal(0, CountRollbacks(roll.World));
        Assert.Equal("redis:8.0", PodTemplates.RedisOf(roll.World.Set("orders-0").Spec!.Template)!.Image);
    }

    [Fact]
    public void A_canary_whose_sidecar_never_becomes_ready_is_rolled_back()
    {
        var roll = Start(shards: 3, hasVolumes: true);
        var (world, before) = (roll.World, roll.Uids);
        world.LongestPause = 10;
        world.Containers.Unready.UnionWith(before.Keys);
        world.Change(spec => spec with { PodTemplate = Roll.Sidecar });

        world.Run(9 * 60);
        Assert.Equal(0, CountRollbacks(world));
        AwaitRollback(roll, before);

        Assert.Single(roll.Replaced(before));
        Assert.Equal("ContainersNotReady", world.Condition("Stalled").Reason);
        Assert.Contains("but container exporter is not", world.Condition("Stalled").Message);
        world.AssertNoKeyLost();
    }

    [Theory]
    [InlineData(true, "its server does not answer")]
    [InlineData(false, "its server does not sync")]
    public void A_canary_that_runs_but_is_cut_off_is_rolled_back(bool isFromOperator, string words)
    {
        var roll = Start(shards: 1, hasVolumes: false);
        var (world, before) = (roll.World, roll.Uids);
        world.LongestPause = 10;
        world.Change(spec => spec with { PodTemplate = Roll.Sidecar });
        world.RunUntil(() => roll.Replaced(before).Any() && world.Servers.Count == 2);
        var canary = world.Servers.Single(server => server.Name == roll.Ended[0]);
        world.Isolate(canary);
        if (isFromOperator)
        {
            world.Hide(canary);
        }

        world.RunUntil(() => CountRollbacks(world) == 1, within: 800);
        world.Network.MendAll();
        AwaitRollback(roll, before);

        Assert.Contains(words, world.Condition("Stalled").Message);
        world.AssertNoKeyLost();
    }

    [Fact]
    public void A_master_that_is_deleted_beside_a_canary_that_is_cut_off_gets_its_replica_back_in_time()
    {
        var roll = Start(shards: 1, hasVolumes: false);
        var (world, before) = (roll.World, roll.Uids);
        world.Change(spec => spec with { PodTemplate = Roll.Sidecar });
        world.RunUntil(() => roll.Replaced(before).Any() && world.Servers.Count == 2);
        world.Isolate(world.Servers.Single(server => server.Name == roll.Ended[0]));
        world.Run(5);

        world.Delete<V1Pod>(world.Master(0).Name);
        world.RunUntil(() => CountRollbacks(world) == 1, within: 90);
        world.Network.MendAll();
        world.RunUntil(() => roll.Replaced(before).Count() == 2, within: 400);
        AwaitRollback(roll, before);

        world.AssertNoKeyLost();
    }

    [Fact]
    public void A_deleted_master_hands_over_to_a_canary_whose_sidecar_alone_is_unready()
    {
        var roll = Start(shards: 1, hasVolumes: false);
        var (world, master) = (roll.World, roll.World.Master(0).Name);
        world.Containers.Unready.UnionWith(roll.Uids.Keys);
        world.Change(spec => spec with { PodTemplate = Roll.Sidecar });
        world.Run(120);

        world.Delete<V1Pod>(master);
        world.Run(60);

        Assert.Equal(0, CountRollbacks(world));
        Assert.NotEqual(master, world.Master(0).Name);
        world.AssertNoKeyLost();
    }

    [Fact]
    public void A_paused_update_gives_a_slow_sidecar_its_time()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        world.LongestPause = 10;
        world.Containers.Unready.UnionWith(roll.Uids.Keys);
        world.Change(spec => spec with { Image = Roll.New, PodTemplate = Roll.Sidecar });
        world.Run(120);

        world.Change(spec => spec with { Update = spec.Update with { Paused = true } });
        world.Run(15 * 60);
        world.Containers.Unready.Clear();
        world.Run(10);
        world.Change(spec => spec with { Update = spec.Update with { Paused = false } });
        world.Settle();

        Assert.Equal(0, CountRollbacks(world));
        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void A_sidecar_that_waits_for_a_long_sync_gets_its_time_afterwards()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        world.LongestPause = 10;
        world.Containers.Unready.UnionWith(roll.Uids.Keys);
        world.Redis.SyncMinimum = TimeSpan.FromMinutes(16);
        world.Change(spec => spec with { Image = Roll.New, PodTemplate = Roll.Sidecar });
        world.Run(15 * 60);
        Assert.Contains(world.Servers, server => server.View is { IsInSync: false, Slots.IsEmpty: true });
        world.Redis.SyncMinimum = TimeSpan.Zero;

        world.Run(5 * 60);
        world.Containers.Unready.Clear();
        world.Settle();

        Assert.Equal(0, CountRollbacks(world));
        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void A_canary_is_not_rolled_back_for_a_sidecar_that_is_unready_on_its_master_too()
    {
        var roll = new Roll(1, 1, change: spec => spec with { PodTemplate = Roll.Sidecar });
        var world = roll.World;
        world.LongestPause = 10;
        world.Containers.Unready.UnionWith(roll.Uids.Keys);
        world.Wait(5);
        roll.SetImage(Roll.New);

        world.Run(15 * 60);
        Assert.Single(roll.Ended);
        world.Containers.Unready.Clear();
        world.Settle();

        Assert.Equal(0, CountRollbacks(world));
        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void A_shard_without_replicas_waits_for_a_node_that_an_autoscaler_may_add()
    {
        var roll = new Roll(1, 0, hasVolumes: true);
        roll.World.Cordon();
        roll.SetImage(Roll.New);
        roll.World.Run(200);

        roll.World.Cordon(isCordoned: false);
        roll.World.Settle();

        Assert.Equal(0, CountRollbacks(roll.World));
        roll.AssertRolled(1, 0, Roll.New);
    }

    [Fact]
    public void A_canary_whose_image_arrives_late_is_not_rolled_back()
    {
        var roll = new Roll(1, 1);
        roll.World.Kubernetes.SetMissing(Roll.New, true);
        roll.SetImage(Roll.New);
        roll.World.Run(25);

        roll.World.Kubernetes.SetMissing(Roll.New, false);
        roll.World.Settle();

        roll.AssertRolled(1, 1, Roll.New);
        Assert.Equal(2, roll.Ended.Count);
    }

    [Fact]
    public void A_failed_update_is_retried_ever_more_rarely_and_finishes_once_its_image_exists()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        world.LongestPause = 10;
        world.Kubernetes.SetMissing(Roll.New, true);
        roll.SetImage(Roll.New);

        world.Run(20 * 60);
        Assert.Equal(2, CountRollbacks(world));
        Assert.Contains("The update is rolled back, and is retried at", world.Condition("Stalled").Message);

        world.Kubernetes.SetMissing(Roll.New, false);
        world.Settle();

        roll.AssertRolled(1, 1, Roll.New);
        Assert.DoesNotContain(world.Caches.StatefulSets.List(), FailedUpdate.Annotation.IsOn);
    }

    [Fact]
    public void A_correction_outside_the_pod_template_does_not_wait_for_the_retry()
    {
        var roll = new Roll(1, 1, hasVolumes: true);
        var world = roll.World;
        world.Change(spec => spec with
        {
            Image = Roll.New,
            Storage = spec.Storage! with { StorageClassName = ClaimBinder.BrokenClass },
        });
        world.RunUntil(() => CountRollbacks(world) == 1, within: 200);

        world.Change(spec => spec with { Storage = spec.Storage! with { StorageClassName = ClaimBinder.ZonalClass } });
        world.Settle(within: 180);

        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void The_retry_comes_early_if_the_former_template_starts_no_pod_either()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        world.Add(new V1Secret { Metadata = new() { Name = "extra", NamespaceProperty = ClusterCase.Key.Namespace } });
        world.Change(spec => spec with { PodTemplate = MissingSecret });
        world.Settle();
        world.LongestPause = 10;
        world.Kubernetes.SetMissing(Roll.New, true);
        world.Change(spec => spec with { PodTemplate = null, Image = Roll.New });
        world.RunUntil(() => CountRollbacks(world) == 1, within: 200);
        world.Run(200);

        // The second failure would delay the retry by 20 minutes.
        world.Delete<V1Secret>("extra");
        world.RunUntil(() => CountRollbacks(world) == 2, within: 600);
        world.Kubernetes.SetMissing(Roll.New, false);
        world.Settle(within: 800);

        roll.AssertRolled(1, 1, Roll.New);
    }

    [Fact]
    public void A_canary_that_has_waited_for_a_node_still_gets_time_for_its_pull()
    {
        var roll = new Roll(1, 1);
        var world = roll.World;
        world.Cordon();
        world.Kubernetes.SetMissing(Roll.New, true);
        roll.SetImage(Roll.New);
        world.Run(200);

        world.Cordon(isCordoned: false);
        world.Run(40);
        world.Kubernetes.SetMissing(Roll.New, false);
        world.Settle();

        Assert.Equal(0, CountRollbacks(world));
    }

    [Fact]
    public void A_downgrade_is_never_retried_and_a_corrected_image_goes_ahead_at_once()
    {
        var roll = new Roll(1, 1, change: spec => spec with { Image = Working });
        roll.World.LongestPause = 10;
        roll.SetImage(Older);
        roll.World.Run(30 * 60);
        Assert.Equal(1, CountRollbacks(roll.World));

        roll.SetImage("redis:8.0");
        roll.World.Settle(within: 120);

        roll.AssertRolled(1, 1, "redis:8.0");
    }

    [Theory]
    [InlineData(Roll.Missing, false)]
    [InlineData(Older, false)]
    [InlineData(Roll.Old, false)]
    [InlineData(Working, true)]
    public void A_lower_memory_limit_does_not_outlast_its_failed_or_refused_update(string image, bool lacksSecret)
    {
        var roll = new Roll(1, 1, change: spec => spec with { Image = Working, Resources = Tenants.Limit("1Gi") });
        var world = roll.World;

        world.Change(spec => spec with
        {
            Image = image,
            Resources = Tenants.Limit("256Mi"),
            PodTemplate = lacksSecret ? MissingSecret : null,
        });
        world.RunUntil(() => image == Roll.Old || CountRollbacks(world) > 0, within: 900);
        world.Run(30);

        Assert.Equal("True", world.Condition("Stalled").Status);
        Assert.Equal([768 << 20, 768 << 20], world.Servers.Select(server => server.Config.MaxMemory));

        world.Kubernetes.Store.CanResize = _ => true;
        world.Writing = () => Assert.DoesNotContain(world.Servers, server =>
            server.Config.MaxMemory > RedisConfig.MemoryLimit(Roll.RedisOf(world.Pod(server.Name)).Resources));
        world.Change(spec => spec with { Image = Working, PodTemplate = null });
        world.Settle();
        Assert.Equal([192 << 20, 192 << 20], world.Servers.Select(server => server.Config.MaxMemory));
    }

    [Fact]
    public void A_rollback_that_the_API_server_refuses_is_reported_beside_its_cause()
    {
        var roll = Start(shards: 1, hasVolumes: false);
        var (world, before) = (roll.World, roll.Uids);
        roll.SetImage(Roll.Missing);
        world.RunUntil(() => world.Condition("Stalled").Status == "True");
        world.Refuse = write => write.Kind == "StatefulSet"
            ? new KubernetesApiException(HttpStatusCode.Forbidden, new() { Reason = "Forbidden", Message = "frozen" })
            : null;

        world.Run(150);
        Assert.Contains("ImagePull", world.Condition("Stalled").Reason);
        Assert.Contains("could not roll the pod template", world.Condition("Stalled").Message);

        world.Refuse = null;
        AwaitRollback(roll, before);
    }

    static Roll Start(int shards, bool hasVolumes) => new(shards, 1, hasVolumes, spec => spec with { Image = Working });

    static int CountRollbacks(ClusterCase world) =>
        world.Events.Count(line => line.StartsWith("Warning UpdateRolledBack", StringComparison.Ordinal));

    /// <summary>Waits until a pod has been replaced, and all pods serve from one working template.</summary>
    static void AwaitRollback(Roll roll, SortedDictionary<string, string> before) => roll.World.RunUntil(
        () => roll.World.Caches.Pods.List() is var pods
            && roll.Replaced(before).Any()
            && roll.World.Servers.Count(server => server.View is { IsInSync: true } or { Slots.IsEmpty: false })
                == before.Count
            && pods.All(pod => pod.Metadata.DeletionTimestamp is null && Roll.ImageOf(pod) == Working)
            && pods.All(pod => Conditions.IsReady(pod))
            && pods.Select(pod => PodTemplates.StampOf(pod.Metadata)).Distinct().Count() == 1,
        within: 900);
}
