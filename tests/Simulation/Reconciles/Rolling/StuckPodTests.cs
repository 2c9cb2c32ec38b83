using System.Text.Json;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>A new pod that does not start stops everything and harms nobody; and there is always a way out, forward or back.</summary>
public sealed class StuckPodTests
{
    /// <summary>Mounts a Secret.</summary>
    static readonly JsonElement Mounting = JsonElement.Parse("""{"spec":{"volumes":[{"name":"extra","secret":{"secretName":"extra"}}]}}""");

    [Theory]
    [InlineData(3, 1)]
    [InlineData(1, 1)]
    public void A_bad_image_takes_one_replica_and_can_be_taken_back(int shards, int replicas)
    {
        var roll = new Roll(shards, replicas);
        var trial = roll.World.Replica(0).Name;

        roll.SetImage(Roll.Missing);
        roll.World.Run(60);

        Assert.Equal([trial], roll.Ended);
        Assert.Contains("ImagePull", roll.World.Condition("Stalled").Reason, StringComparison.Ordinal);
        Assert.Contains($"{trial} was replaced (image redis:7.0 -> redis:nosuch) and does not start", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Contains("redis:nosuch\": not found", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Equal("16384/16384", roll.World.Status.Slots);

        roll.SetImage(Roll.Old);
        roll.World.Settle();
        roll.AssertRolled(shards, replicas, Roll.Old);
        Assert.All(roll.Ended, pod => Assert.Equal(trial, pod));
    }

    /// <summary>Pods may share a host from now on, and those that run still keep others off theirs.</summary>
    [Fact]
    public void Who_keeps_a_new_pod_off_its_host_by_an_older_rule_is_named()
    {
        var roll = new Roll(3, 2, change: spec => spec with { Scheduling = new RedisClusterScheduling { Hosts = Spread.Required } });
        var lost = roll.World.HostOf("orders-0-2");
        lost.TurnOff();
        roll.World.Wait(50);
        roll.World.Vouch(lost);
        roll.World.Run(20);

        roll.World.Change(spec => spec with { Scheduling = new RedisClusterScheduling { Hosts = Spread.Preferred } });
        roll.World.RunUntil(() => roll.World.Condition("Stalled").Message?.Contains("kubectl delete pod orders-", StringComparison.Ordinal) == true, within: 300);
    }

    [Theory]
    [InlineData(3, 1, false)]
    [InlineData(1, 0, true)]
    public void A_bad_image_can_be_corrected(int shards, int replicas, bool hasVolumes)
    {
        var roll = new Roll(shards, replicas, hasVolumes);
        roll.SetImage(Roll.Missing);
        roll.World.Run(20);

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(shards, replicas, Roll.New);
    }

    [Fact]
    public void A_bad_image_that_is_followed_by_another_one_takes_no_more_pods()
    {
        var roll = new Roll(3, 1);
        var before = roll.Uids;
        roll.World.Kubernetes.SetMissing("redis:neither", true);
        roll.SetImage(Roll.Missing);
        roll.World.Run(20);

        roll.SetImage("redis:neither");
        roll.World.Run(30);

        Assert.Single(roll.Replaced(before));
        Assert.Contains("redis:neither", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    /// <summary>A failed update that cannot be undone (peers: another operator). A server that knows none of the directives runs for a moment, so it looks like one that had something.</summary>
    [Theory]
    [InlineData(3, 1, Roll.Missing, "ImagePull")]
    [InlineData(3, 1, "redis:6.2", "CrashLoopBackOff")]
    [InlineData(1, 0, "redis:6.2", "CrashLoopBackOff")]
    public void A_wrong_image_at_the_creation_is_corrected_by_an_edit(int shards, int replicas, string image, string reason)
    {
        var world = new ClusterCase();
        world.Kubernetes.SetMissing(Roll.Missing, true);
        world.Create(ClusterCase.NewCluster(shards, replicas, spec => spec with { Image = image }));
        world.RunUntil(() => world.Condition("Ready").Message?.Contains(reason, StringComparison.Ordinal) == true);

        world.Change(spec => spec with { Image = Roll.New });
        world.Settle();

        world.AssertShape(shards, replicas);
        Assert.All(world.Caches.Pods.List(), pod => Assert.Equal(Roll.New, Roll.ImageOf(pod)));
    }

    /// <summary>Rule 4: that is what templates are edited late for.</summary>
    [Fact]
    public void Pods_of_shards_whose_turn_has_not_come_are_brought_back_as_they_were()
    {
        var roll = new Roll(3, 1);
        roll.SetImage(Roll.Missing);
        roll.World.Run(20);
        string[] others = [roll.World.Replica(1).Name, roll.World.Replica(2).Name];

        foreach (var pod in others)
        {
            roll.World.Delete<V1Pod>(pod, grace: 0);
        }

        roll.World.Run(20);

        Assert.All(others, pod => Assert.Equal(Roll.Old, Roll.ImageOf(roll.World.Pod(pod))));
        Assert.All(others, pod => Assert.True(roll.World.Server(pod).View.IsInSync));
    }

    [Fact]
    public void A_missing_StatefulSet_comes_back_with_the_newest_template_that_works()
    {
        var roll = new Roll(3, 2);
        roll.SetImage(Roll.Missing);
        roll.World.Run(20);

        roll.World.Delete<V1StatefulSet>("orders-2", "Orphan");
        roll.World.RunUntil(() => roll.World.Caches.StatefulSets.List().Count == 2);
        roll.World.RunUntil(() => roll.World.Caches.StatefulSets.List().Count == 3);

        var template = roll.World.Set("orders-2").Spec!.Template;
        Assert.Equal(Roll.Old, PodTemplates.RedisOf(template)!.Image);
        Assert.Equal("2", template.Metadata!.Labels!["slotwise.dev/shard"]);
    }

    /// <summary>Its image is gone, and it was made anew where nobody had it; whoever sees that asks for another one.</summary>
    [Fact]
    public void A_pod_that_does_not_run_is_replaced_although_the_cluster_is_hurt()
    {
        var roll = new Roll(3, 1, hosts: 7);
        Strand(roll, roll.World.Replica(1).Name);

        roll.SetImage(Roll.New);
        roll.World.Settle();

        roll.AssertRolled(3, 1, Roll.New);
    }

    /// <summary>One of them may only wait for its next start after a crash.</summary>
    [Fact]
    public void Of_several_pods_of_a_shard_that_do_not_run_one_tries_a_template_that_came_up_nowhere()
    {
        var roll = new Roll(1, 2, hosts: 5);
        Strand(roll, [.. roll.World.Servers.Where(server => !server.View.IsMaster).Select(server => server.Name)]);
        var before = roll.Uids;

        roll.SetImage(Roll.Missing);
        roll.World.Run(60);
        Assert.Single(roll.Replaced(before));

        roll.SetImage(Roll.New);
        roll.World.Settle();
        roll.AssertRolled(1, 2, Roll.New);
    }

    /// <summary>What it mounts does not exist: its kubelet calls it being created for ever, and nothing says that it is in trouble.</summary>
    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 2)]
    public void A_pod_that_is_being_created_for_ever_is_replaced_when_the_spec_is_corrected(int shards, int replicas)
    {
        var roll = new Roll(shards, replicas);
        var before = roll.Uids;
        roll.World.Change(spec => spec with { PodTemplate = Mounting });
        roll.World.Run(60);
        var trial = Assert.Single(roll.Replaced(before));

        roll.World.Change(spec => spec with { PodTemplate = null });
        roll.World.Settle();

        roll.AssertRolled(shards, replicas, Roll.Old);
        Assert.Equal([trial], roll.Replaced(before));
    }

    /// <summary>A drain had it made anew from the template of before, and what that mounts is gone by now: nobody else gets the new one while it is missing, and it would never come back.</summary>
    [Fact]
    public void A_pod_of_the_last_template_that_is_being_created_for_ever_gets_the_new_one()
    {
        var roll = new Roll(3, 1);
        roll.World.Add(new V1Secret { Metadata = new V1ObjectMeta { Name = "extra", NamespaceProperty = ClusterCase.Key.Namespace } });
        roll.World.Change(spec => spec with { PodTemplate = Mounting });
        roll.World.Settle();
        roll.World.Delete<V1Secret>("extra");
        roll.World.Delete<V1Pod>(roll.World.Replica(2).Name, grace: 0);
        roll.World.Run(10);

        roll.World.Change(spec => spec with { PodTemplate = null, Image = Roll.New });
        roll.World.Settle();

        roll.AssertRolled(3, 1, Roll.New);
    }

    /// <summary>Else the status would go on speaking of an image that nobody wants any more.</summary>
    [Fact]
    public void A_paused_update_says_that_it_keeps_a_pod_from_being_corrected()
    {
        var roll = new Roll(3, 1, hosts: 7);
        Strand(roll, roll.World.Replica(2).Name);

        roll.World.Change(spec => spec with { Image = Roll.New, Update = spec.Update with { Paused = true } });
        roll.World.Run(5);

        Assert.Equal("UpdatePaused", roll.World.Condition("Stalled").Reason);
        Assert.Contains("pods of shard 2 do not run", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    /// <summary>Its exporter fails and is corrected; its server runs, and is only busy, or nobody reaches it: it may have had slots.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(0)]
    public void A_master_that_does_not_answer_is_not_taken_for_one_that_does_not_run(int replicas)
    {
        var roll = new Roll(1, replicas, hasVolumes: true, change: spec => spec with { PodTemplate = Roll.Sidecar });
        var master = roll.World.Master(0);
        roll.World.Containers.Unready.Add(master.Name);
        roll.World.CutOff(master);
        roll.World.Wait(5);

        roll.SetImage(Roll.New);
        roll.World.Run(20);

        Assert.DoesNotContain(master.Name, roll.Ended);
    }

    /// <summary>As a sidecar does whose probe fails: its pods waited for each other to be ready, and nobody could take it away again.</summary>
    [Theory]
    [InlineData("orders-0-0")]
    [InlineData("orders-0-0", "orders-0-1")]
    [InlineData("orders-0-0", "orders-0-1", "orders-0-2")]
    [InlineData("orders-0-1", "orders-0-2")]
    public void A_template_that_keeps_pods_from_being_ready_gives_way_to_another_one(params string[] unready)
    {
        var roll = new Roll(3, 2, change: spec => spec with { PodTemplate = Roll.Sidecar });
        roll.World.Containers.Unready.UnionWith([.. unready, .. unready.Select(pod => pod.Replace("orders-0", "orders-1", StringComparison.Ordinal))]);
        roll.World.Wait(5);

        roll.World.Change(spec => spec with { PodTemplate = null, Image = Roll.New });
        roll.World.Settle();

        roll.World.AssertShape(3, 2);
        Assert.All(roll.World.Caches.Pods.List(), pod => Assert.Equal(Roll.New, Roll.ImageOf(pod)));
    }

    [Fact]
    public void Where_all_pods_are_not_ready_a_new_template_that_does_not_help_still_takes_one_replica()
    {
        var roll = new Roll(3, 2, change: spec => spec with { PodTemplate = Roll.Sidecar });
        roll.World.Containers.Unready.UnionWith(roll.Uids.Keys);
        roll.World.Wait(5);

        roll.SetImage(Roll.New);
        roll.World.Run(60);

        Assert.Single(roll.Ended);
    }

    /// <summary>A sidecar that ends again and again is ready for its kubelet for a moment each time; so is a server that comes up, is in sync, and ends of a directive or for want of memory.</summary>
    [Theory]
    [InlineData("exporter")]
    [InlineData(ClusterNames.RedisContainer)]
    public void A_new_template_has_to_last_before_another_pod_gets_it(string container)
    {
        var roll = new Roll(1, 1);
        roll.World.Change(spec => spec with { Image = Roll.New, PodTemplate = Roll.Sidecar });
        roll.World.RunUntil(() => roll.Ended.Count > 0);

        // After more crashes, the update would be rolled back.
        for (var time = 0; time < 3; time++)
        {
            roll.World.RunUntil(() => Find() is { Running: not null, Status.Ready: true }, within: 300);
            roll.World.Run(2);
            Assert.Single(roll.Ended);
            Find()!.Running!.Kill();
            roll.World.Run(2);
        }

        roll.World.RunUntil(() => roll.World.Condition("Reconciling").Message?.Contains("has only just started from the new template", StringComparison.Ordinal) == true, within: 300);
        roll.World.Settle();
        roll.AssertRolled(1, 1, Roll.New);

        Kubernetes.Pods.ContainerRun? Find() => roll.World.Kubernetes.Hosts.SelectMany(host => host.Pods.Values).Where(pod => pod.Name == roll.Ended[0] && !pod.IsEnding)
            .SelectMany(pod => pod.Containers).FirstOrDefault(run => run.Container.Name == container);
    }

    /// <summary>What is refused is not given to a pod that does not run either, though that one is replaced whatever else is the matter.</summary>
    [Theory]
    [InlineData("""{"spec":{"hostNetwork":true}}""")]
    [InlineData("""{"spec":{"containers":[{"name":"a","env":5}]}}""")]
    public void A_template_that_is_refused_is_given_to_nobody(string template)
    {
        var roll = new Roll(3, 1);
        roll.SetImage(Roll.Missing);
        roll.World.Run(20);
        var before = roll.Uids;

        roll.World.Change(spec => spec with { Image = Roll.Old, PodTemplate = JsonElement.Parse(template) });
        roll.World.Run(20);

        Assert.Equal("InvalidSpec", roll.World.Condition("Stalled").Reason);
        Assert.Contains("spec.podTemplate.spec.", roll.World.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Empty(roll.Replaced(before));

        roll.World.Change(spec => spec with { PodTemplate = null });
        roll.World.Settle();
        roll.AssertRolled(3, 1, Roll.Old);
    }

    /// <summary>Pods are made anew on hosts that never had their image, which no registry has any more.</summary>
    static void Strand(Roll roll, params string[] pods)
    {
        var free = roll.World.Kubernetes.Hosts.Where(host => roll.World.Caches.Pods.List().All(pod => pod.Spec!.NodeName != host.Name)).Select(host => host.Name).ToList();
        roll.World.Kubernetes.SetMissing(Roll.Old, true);
        roll.World.Cordon();
        foreach (var host in free)
        {
            roll.World.Patch<V1Node>(host, """{"spec":{"unschedulable":false}}""");
        }

        foreach (var pod in pods)
        {
            roll.World.Delete<V1Pod>(pod, grace: 0);
        }

        roll.World.Run(15);
        roll.World.Cordon(isCordoned: false);
        Assert.All(pods, pod => Assert.Contains(roll.World.Pod(pod).Spec!.NodeName, free));
    }
}
