using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Failover;

/// <summary>Law 4: without votes only under proof that the old master ended.</summary>
public sealed class QuorumLossTests
{
    /// <summary>As many as there are pods, so that a host has one.</summary>
    const int Hosts = 4;

    /// <summary>The process of a pod that is gone may live on a host that nobody reaches.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void A_pod_that_is_gone_is_no_proof(int shards)
    {
        var world = ClusterCase.Formed(shards);
        var replica = world.Replica(0).Name;
        world.Delete<V1Pod>(world.Master(0).Name, grace: 0);

        world.Run(20);

        Assert.Empty(world.Failovers);
        Assert.Contains(Command(replica), world.Condition("Reconciling").Message, StringComparison.Ordinal);
    }

    /// <summary>A kubelet that reports ends what has no pod. It takes the grace of the pod for it, from when it heard of that at the latest.</summary>
    [Fact]
    public void It_is_when_its_host_has_reported_for_longer_since_than_the_end_takes()
    {
        var world = ClusterCase.Formed(shards: 2, hosts: Hosts);
        var host = world.HostOf(world.Master(0).Name);
        host.TurnOff();
        world.Wait(50);
        world.Delete<V1Pod>(world.Caches.Pods.List().Single(pod => pod.Spec!.NodeName == host.Name).Metadata.Name!, grace: 0);
        world.Wait(60);
        host.TurnOn();
        world.WaitUntil(() => world.Caches.Nodes.Get(new NamespacedName("", host.Name))!.Status!.Conditions![0].Status == "True");

        world.Wait(140);
        world.Pass();
        Assert.Empty(world.Failovers);
        world.Wait(20);
        world.Pass();

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.Settle();
        world.AssertWhole(2, 1);
    }

    /// <summary>Its successor waits at its gate with the lock that the old server kept on the volume until it ended. Between hosts such a lock may be lost before.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void It_is_when_its_successor_on_the_same_host_has_its_volume(bool isSameHost)
    {
        var world = ClusterCase.Formed(shards: 1, change: ClusterCase.WithVolumes);
        var master = world.Master(0);
        var host = world.HostOf(master.Name);
        world.Cordon();
        world.Patch<V1Node>(world.Kubernetes.Hosts.First(other => (other == host) == isSameHost).Name, """{"spec":{"unschedulable":false}}""");
        master.Kill();
        world.Delete<V1Pod>(master.Name, grace: 0);
        world.WaitUntil(() => world.Containers.Find(master.Name)!.Gate is { IsWaiting: true, WaitsFor.Length: > 0 });
        world.Wait(3);

        world.Pass();

        Assert.Equal(isSameHost ? ["TAKEOVER"] : [], world.Failovers);
    }

    /// <summary>As two servers settled equal epochs while the cluster formed: TAKEOVER does not raise an epoch that is the highest, and the others go on believing the old master.</summary>
    [Fact]
    public void Its_replica_is_believed_although_it_had_the_highest_epoch_already()
    {
        var world = ClusterCase.Formed(shards: 2);
        var (master, replica) = (world.Master(0), world.Replica(0));
        world.Isolate(replica);
        world.Tell(replica, "CLUSTER", "BUMPEPOCH");
        world.Tell(master, "CLUSTER", "BUMPEPOCH");
        world.Network.MendAll();
        world.Wait(3);
        Assert.Equal(master.View.ConfigEpoch, replica.View.ConfigEpoch);

        master.Kill();
        world.Settle();

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.AssertWhole(2, 1);
    }

    [Fact]
    public void A_report_of_a_host_that_does_not_report_any_more_is_no_proof()
    {
        var world = ClusterCase.Formed(shards: 2, hosts: Hosts);
        var master = world.Master(0);
        world.End(master);
        world.CutOff(world.HostOf(master.Name));
        world.Wait(50);

        world.Run(20);

        Assert.Empty(world.Failovers);
    }

    [Fact]
    public void A_host_that_is_lost_is_no_proof_until_somebody_vouches_that_it_is_off()
    {
        var world = ClusterCase.Formed(shards: 2, hosts: Hosts);
        var host = world.HostOf(world.Master(0).Name);
        host.TurnOff();

        world.Run(60);
        Assert.Empty(world.Failovers);
        Assert.Contains(
            $"its node {host.Name} does not report", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        Assert.Contains($"kubectl taint nodes {host.Name} node.kubernetes.io/out-of-service", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Vouch(host);
        world.Pass();

        Assert.Equal(["TAKEOVER"], world.Failovers);
    }

    /// <summary>The Node of a machine that lives can be deleted, and comes back; Kubernetes drops the pods of one that stays away.</summary>
    [Fact]
    public void A_Node_that_is_gone_is_proof_only_when_the_pod_is_gone_too()
    {
        var world = ClusterCase.Formed(shards: 2, hosts: Hosts);
        var host = world.HostOf(world.Master(0).Name);
        host.TurnOff();
        world.Wait(50);
        world.Delete<V1Node>(host.Name);

        world.Run(20);
        Assert.Empty(world.Failovers);
        world.Settle();

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.AssertWhole(2, 1);
    }

    /// <summary>The pod object goes a moment after its container, and the only replica may be no good just then.</summary>
    [Fact]
    public void An_end_that_was_reported_of_a_pod_in_deletion_is_remembered()
    {
        var world = ClusterCase.Formed(shards: 2);
        var (master, replica, pod) = (world.Master(0), world.Replica(0), world.Pod(world.Master(0).Name).Metadata.Uid);
        world.Hang(replica);
        world.Delete<V1Pod>(master.Name);
        master.Kill();
        world.RunUntil(() => world.Caches.Pods.List().Any(successor => successor.Metadata.Name == master.Name && successor.Metadata.Uid != pod));

        Assert.Empty(world.Failovers);
        world.Hang(replica, isHanging: false);
        world.Settle();

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.AssertWhole(2, 1);
    }

    /// <summary>Between two passes the container ends and the pod goes.</summary>
    [Fact]
    public void An_end_that_was_reported_between_two_passes_counts()
    {
        var world = ClusterCase.Formed(shards: 2);
        var (master, pod) = (world.Master(0), world.Pod(world.Master(0).Name).Metadata.Uid);
        world.Delete<V1Pod>(master.Name);
        world.Pass();
        master.Kill();
        world.WaitUntil(() => world.Caches.Pods.List().Any(successor => successor.Metadata.Name == master.Name && successor.Metadata.Uid != pod));

        world.Pass();

        Assert.Equal(["TAKEOVER"], world.Failovers);
        world.Settle();
        world.AssertWhole(2, 1);
    }

    /// <summary>Caches are behind at times; the proof is read afresh.</summary>
    [Fact]
    public void The_proof_must_still_hold_when_it_is_acted_upon()
    {
        var world = ClusterCase.Formed(shards: 2);
        var host = world.HostOf(world.Master(0).Name);
        world.End(world.Master(0));

        world.Pass(() =>
        {
            var node = world.Caches.Nodes.Get(new NamespacedName("", host.Name))!;
            world.Kubernetes.Store.Write(node with { Status = node.Status! with { Conditions = [node.Status.Conditions![0] with { Status = "Unknown" }] } });
        });

        Assert.Empty(world.Failovers);
    }

    [Fact]
    public void Manual_waits_and_says_what_to_run()
    {
        var world = ClusterCase.Formed(shards: 2, change: spec => spec with { Recovery = new RedisClusterRecovery { QuorumLoss = QuorumLossPolicy.Manual } });
        var replica = world.Replica(0).Name;
        world.Master(0).Kill();

        world.Run(20);

        Assert.Empty(world.Failovers);
        Assert.Equal("QuorumLost", world.Condition("Stalled").Reason);
        Assert.Contains(Command(replica), world.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    /// <summary>With three shards there are votes, and the policy is not asked.</summary>
    [Fact]
    public void Manual_does_not_keep_others_from_voting()
    {
        var world = ClusterCase.Formed(change: spec => spec with { Recovery = new RedisClusterRecovery { QuorumLoss = QuorumLossPolicy.Manual } });
        world.Master(0).Kill();

        world.Pass();

        Assert.Equal(["FORCE"], world.Failovers);
    }

    /// <summary>With the first that is replaced there is a majority again.</summary>
    [Fact]
    public void Of_a_majority_that_is_gone_only_the_first_is_replaced_without_votes()
    {
        var world = ClusterCase.Formed();
        world.Master(0).Kill();
        world.Master(1).Kill();

        world.Settle();

        Assert.Equal(["TAKEOVER", "FORCE"], world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>Its candidate asked for the votes of a master that ended a moment later: elections remember that for a minute, and nobody shall miss the shard so long.</summary>
    [Fact]
    public void A_vote_that_failed_because_another_master_ended_too_is_not_waited_for_where_the_end_is_proven()
    {
        var world = ClusterCase.Formed();
        var other = world.Master(1);
        world.Master(0).Kill();
        world.Writing = () =>
        {
            if (world.Failovers.Any())
            {
                other.Kill();
            }
        };

        world.RunUntil(() => world.Servers.Count(server => server.View is { IsMaster: true, Slots.IsEmpty: false }) == 3, within: 20);

        Assert.Equal("FORCE", world.Failovers.First());
        Assert.Contains("TAKEOVER", world.Failovers);
        world.Settle();
        world.AssertWhole(3, 1);
    }

    /// <summary>Two of three hosts' masters are drained at once, and nothing of them is left but notes.</summary>
    [Fact]
    public void A_drain_of_most_masters_is_survived()
    {
        var world = ClusterCase.Formed();
        foreach (var master in (ServerProcess[])[world.Master(0), world.Master(1)])
        {
            world.Delete<V1Pod>(master.Name);
            master.Kill();
        }

        world.Settle();

        Assert.Equal(["TAKEOVER", "FORCE"], world.Failovers);
        world.AssertWhole(3, 1);
    }

    /// <summary>A sibling that nobody reaches may have more of the data.</summary>
    [Fact]
    public void Every_other_replica_is_reached_or_proven_gone_first()
    {
        var world = ClusterCase.Formed(shards: 1, replicas: 2);
        var sibling = world.Replica(0);
        world.CutOff(sibling);
        world.Master(0).Kill();

        world.Run(10);
        Assert.Empty(world.Failovers);
        Assert.Contains($"{sibling.Name} does not answer (its container runs)", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.End(sibling);
        world.Pass();

        Assert.Equal(["TAKEOVER"], world.Failovers);
    }

    static string Command(string replica) => $"kubectl exec -n default {replica} -c redis -- redis-cli CLUSTER FAILOVER TAKEOVER";
}
