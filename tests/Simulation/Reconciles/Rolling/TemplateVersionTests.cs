using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Simulation.Reconciles.Rolling;

/// <summary>An upgrade of the operator replaces no pod (law 11); pods that are replaced for another reason get the newest template.</summary>
public sealed class TemplateVersionTests
{
    [Fact]
    public void Taking_over_a_cluster_of_the_first_release_writes_nothing_and_replaces_no_pod()
    {
        var roll = FirstRelease(3, 1);
        roll.World.Settle();
        var writes = roll.World.Writes;

        roll.World.Run(20);

        Assert.Empty(roll.Ended);
        Assert.Equal(writes, roll.World.Writes);
        Assert.Equal(roll.Uids.Keys, OfFirstVersion(roll));
    }

    [Fact]
    public void A_restart_brings_the_newest_template()
    {
        var roll = FirstRelease(3, 1);

        roll.World.Annotate(RedisClusterAnnotations.Restart.Name, "now");
        roll.World.Settle();

        roll.AssertRolled(3, 1, Roll.Old);
        Assert.Empty(OfFirstVersion(roll));
        Assert.All(roll.World.Caches.StatefulSets.List(), set => Assert.False(IsFirst(set.Spec!.Template.Spec!)));
    }

    [Fact]
    public void New_shards_get_the_newest_template_and_the_others_keep_theirs()
    {
        var roll = FirstRelease(3, 1);
        var before = roll.Uids;

        roll.World.Change(spec => spec with { Shards = 4 });
        roll.World.Settle();

        roll.World.AssertShape(4, 1);
        Assert.Empty(roll.Ended);
        Assert.Equal(before.Keys, OfFirstVersion(roll));
    }

    [Fact]
    public void A_pod_that_is_made_again_is_as_its_StatefulSet_says_and_ends_no_other()
    {
        var roll = FirstRelease(3, 1);
        var replica = roll.World.Replica(1).Name;

        roll.World.Delete<V1Pod>(replica);
        roll.World.Settle();

        Assert.True(IsFirst(roll.World.Pod(replica).Spec!));
        Assert.Equal([replica], roll.Ended);
    }

    /// <summary>Pods that had not had their turn are what the spec says again.</summary>
    [Fact]
    public void An_upgrade_that_is_taken_back_replaces_those_pods_alone_that_it_had_reached()
    {
        var roll = FirstRelease(3, 1);
        var before = roll.Uids;
        roll.SetImage(Roll.New);
        roll.World.RunUntil(() => roll.World.Caches.Pods.List().Any(pod => Roll.ImageOf(pod) == Roll.New));

        roll.SetImage(Roll.Old);
        roll.World.Settle();

        roll.AssertRolled(3, 1, Roll.Old);
        Assert.Single(roll.Replaced(before));
    }

    /// <summary>The set is made again with the newest template, around pods of the first.</summary>
    [Fact]
    public void Volumes_that_grow_replace_no_pod()
    {
        var roll = FirstRelease(2, 1, hasVolumes: true);

        roll.World.Change(spec => spec with { Storage = spec.Storage! with { Size = "2Gi" } });
        roll.World.Settle();

        Assert.Empty(roll.Ended);
        Assert.All(roll.World.Caches.StatefulSets.List(), set => Assert.False(IsFirst(set.Spec!.Template.Spec!)));
        Assert.DoesNotContain(roll.World.Events, line => line.Contains("TemplateRestored", StringComparison.Ordinal));
    }

    /// <summary>The first release made a stamp of the words, so pods of the same template may have two.</summary>
    [Fact]
    public void Pods_of_the_first_release_stay_when_the_spec_says_the_same_in_other_words()
    {
        var roll = FirstRelease(2, 1, resources: Amounts("1000m", "1024Mi"));
        var before = roll.Uids;
        Assert.Single(roll.World.Caches.Pods.List().Select(pod => PodTemplates.StampOf(pod.Metadata)).Distinct());
        Assert.NotEqual(PodTemplates.StampOf(PodTemplates.Build(roll.World.Cluster, 0).Metadata), PodTemplates.StampOf(roll.World.Pod("orders-0-0").Metadata));

        roll.World.Run(20);
        roll.World.Change(spec => spec with { Resources = Amounts("1", "1Gi") });
        roll.World.Run(20);
        Assert.Empty(roll.Ended);
        roll.World.Delete<V1Pod>(roll.World.Replica(1).Name);
        roll.World.Settle();
        Assert.Single(roll.Ended);

        roll.World.Change(spec => spec with { Resources = Amounts("2", "1Gi") });
        roll.World.Settle();
        Assert.Equal(before.Keys, roll.Replaced(before));
        Assert.All(roll.World.Caches.StatefulSets.List(), set => Assert.DoesNotContain(ShardAnnotations.FormerStamp.Name, set.Metadata.Annotations!.Keys));
    }

    static V1ResourceRequirements Amounts(string cpu, string memory) => new() { Limits = new SortedDictionary<string, Quantity>(StringComparer.Ordinal) { ["cpu"] = cpu, ["memory"] = memory } };

    /// <summary>A settled cluster that the first release made.</summary>
    static Roll FirstRelease(int shards, int replicas, bool hasVolumes = false, V1ResourceRequirements? resources = null)
    {
        var roll = new Roll(shards, replicas, hasVolumes, spec => spec with { Resources = resources ?? spec.Resources }, isFirstRelease: true);
        Assert.Equal(roll.Uids.Keys, OfFirstVersion(roll));
        return roll;
    }

    static IEnumerable<string> OfFirstVersion(Roll roll) => roll.World.Caches.Pods.List().Where(pod => IsFirst(pod.Spec!)).Select(pod => pod.Metadata.Name!).Order(StringComparer.Ordinal);

    static bool IsFirst(V1PodSpec pod) => pod.Containers.Single().StartupProbe!.Exec is not null;
}
