using System.Net;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;

namespace Slotwise.Simulation.Reconciles;

/// <summary>What must never be done, however much it would help.</summary>
public sealed class LawTests
{
    /// <summary>Law 6: an address that now belongs to another cluster's server, to another pod's, or to one that somebody started by other means and that proves nothing.</summary>
    [Theory]
    [InlineData("/run/slotwise/another-cluster/another-pod/redis.conf")]
    [InlineData("/run/slotwise/{0}/an-earlier-pod/redis.conf")]
    [InlineData("/etc/redis/redis.conf")]
    public void A_server_that_is_not_that_of_its_pod_is_never_met_nor_changed(string configFile)
    {
        var world = Started(hosts: 6);
        var pod = world.Pod("orders-1-1");
        world.HostOf(pod.Metadata.Name!).TurnOff();
        var foreign = world.StartStranger(pod.Status!.PodIP!, string.Format(System.Globalization.CultureInfo.InvariantCulture, configFile, world.Cluster.Metadata.Uid));

        world.Run(10);

        Assert.Equal(1, foreign.View.KnownNodes);
        Assert.DoesNotContain(world.Commands, seen => seen.Process == foreign);
        Assert.Contains("orders-1-1", world.Condition("Ready").Message, StringComparison.Ordinal);
    }

    /// <summary>Laws 1 and 9: a node that nobody can ask may hold the keys of slots that seem to have no owner.</summary>
    [Fact]
    public void Slots_are_not_given_away_while_a_server_knows_an_unknown_node_that_owns_some()
    {
        var world = Started();
        Acquaint(world, SlotSet.FromRange(0, 5460));

        world.Run(10);

        Assert.All(world.Servers, server => Assert.True(server.View.Slots.IsEmpty));
        Assert.Equal("UnknownNode", world.Condition("Stalled").Reason);
        Assert.Contains("10.7.7.7", world.Condition("Stalled").Message, StringComparison.Ordinal);
    }

    /// <summary>The node of a pod that was replaced while the cluster formed: nobody would ever hear of it again.</summary>
    [Fact]
    public void A_node_that_is_gone_and_owned_nothing_does_not_stop_the_founding()
    {
        var world = Started();
        Acquaint(world, SlotSet.Empty);

        world.Settle();

        world.AssertShape(3, 1);
    }

    /// <summary>Laws 1 and 9: its volume may have been written to by the pod before it.</summary>
    [Fact]
    public void Slots_are_not_given_to_another_pod_while_a_used_volume_waits_for_its_pod()
    {
        var world = Started(change: ClusterCase.WithVolumes);
        world.Wait(30);
        world.Delete<V1Pod>("orders-0-0", grace: 0);

        world.Run(3);

        Assert.All(world.Servers, server => Assert.True(server.View.Slots.IsEmpty));
        Assert.Contains("orders-0-0", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Settle();
        world.AssertShape(3, 1);
    }

    /// <summary>Laws 1 and 9: a process that runs and does not answer may own slots, also one of a shard that the user took back while the cluster formed.</summary>
    [Theory]
    [InlineData(3)]
    [InlineData(2)]
    public void Slots_are_not_given_away_while_a_running_server_does_not_answer(int shards)
    {
        var world = Started();
        world.Hang(world.Server("orders-2-1"));

        world.Change(spec => spec with { Shards = shards });
        world.Run(5);

        Assert.All(world.Servers, server => Assert.True(server.View.Slots.IsEmpty));
        Assert.Contains("orders-2-1", world.Condition("Reconciling").Message, StringComparison.Ordinal);
    }

    /// <summary>Law 1: a slot without owner in a cluster that was whole once is a loss, not a beginning.</summary>
    [Fact]
    public void A_lost_shard_is_not_given_empty_slots_as_if_it_were_new()
    {
        var world = ClusterCase.Formed(replicas: 0);

        world.Delete<V1Pod>("orders-1-0", grace: 0);
        world.RunUntil(() => world.Servers.Count == 2);
        world.RunUntil(() => world.Servers.Count == 3);
        world.Run(5);

        Assert.True(world.Server("orders-1-0").View.Slots.IsEmpty);
        Assert.Equal("False", world.Condition("SlotsCovered").Status);
        Assert.Contains("5461-10922", world.Condition("SlotsCovered").Message, StringComparison.Ordinal);
        Assert.Equal("Uncovered", world.Condition("Reconciling").Reason);
        Assert.InRange(world.Pass()!.Value, TimeSpan.Zero, TimeSpan.FromSeconds(1));
        Assert.Equal("False", world.Condition("Ready").Status);
    }

    /// <summary>Law 1: following a master discards the server's own keys.</summary>
    [Fact]
    public void A_server_with_keys_and_no_slots_is_not_made_a_replica()
    {
        var world = Started();
        var server = world.Server("orders-0-1");
        world.Tell(server, "CLUSTER", "ADDSLOTSRANGE", 0, 0);
        world.WaitUntil(() => server.View.IsServing);
        world.Write(server, world.NewKey(0));
        world.Tell(server, "CLUSTER", "DELSLOTSRANGE", 0, 0);

        world.Run(10);

        Assert.True(server.View.IsMaster);
        Assert.Equal("UnexpectedKeys", world.Condition("Stalled").Reason);
        world.AssertNoKeyLost();
    }

    /// <summary>The user changes the number of shards while the cluster is being formed, and clients write already.</summary>
    [Fact]
    public void Shares_that_changed_while_forming_are_still_given_away_completely()
    {
        var world = Started();
        world.Delete<V1Pod>("orders-2-0", grace: 0);
        world.Delete<V1Pod>("orders-2-1", grace: 0);
        world.RunUntil(() => world.Servers.Count(server => server.View is { Slots.IsEmpty: false, IsServing: true }) == 2);
        world.Write(world.Master(1), world.NewKey(world.Master(1).View.Slots.First()));

        world.Change(spec => spec with { Shards = 2 });
        world.Settle();

        world.AssertShape(2, 1);
    }

    /// <summary>New passwords would lock the operator out of every server that knows the old ones.</summary>
    [Fact]
    public void Lost_passwords_of_running_servers_are_not_replaced()
    {
        var world = ClusterCase.Formed();
        var name = ClusterCase.Key with { Name = "orders-credentials" };
        var secret = world.Caches.Secrets.Get(name)!;

        world.Delete<V1Secret>(secret.Metadata.Name!);
        world.Pass();

        Assert.Null(world.Caches.Secrets.Get(name));
        Assert.Contains("Secret orders-credentials lost passwords", world.Condition("Stalled").Message, StringComparison.Ordinal);
        world.Add(new V1Secret { Metadata = new V1ObjectMeta { Name = secret.Metadata.Name, NamespaceProperty = "default" }, Data = secret.Data });
        world.Settle();
        var owners = world.Caches.Secrets.Get(name)!.Metadata.OwnerReferences!;
        Assert.Contains(owners, owner => owner.Uid == world.Cluster.Metadata.Uid);
        Assert.Equal("True", world.Condition("Ready").Status);
    }

    /// <summary>Pods wait for the Secret that they mount: taken for running servers, they would wait for ever.</summary>
    [Fact]
    public void Passwords_that_could_not_be_written_at_first_are_written_as_long_as_no_server_ran()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster());
        world.Refuse = write => write.Kind == "Secret" ? new KubernetesApiException(HttpStatusCode.InternalServerError, new V1Status { Reason = "InternalError", Message = "etcd has no leader" }) : null;
        world.Pass();
        world.Refuse = null;
        Assert.NotEmpty(world.Caches.StatefulSets.List());
        Assert.Empty(world.Caches.Secrets.List());

        world.Settle();

        world.AssertShape(3, 1);
    }

    [Fact]
    public void A_loading_server_is_left_alone()
    {
        var world = Started(change: ClusterCase.WithVolumes);
        world.Redis.LoadMinimum = TimeSpan.FromSeconds(20);
        world.Server("orders-0-1").Kill();
        world.WaitUntil(() => world.Servers.Count == 6);

        world.Run(10);

        Assert.True(world.Server("orders-0-1").View is { IsLoading: true, KnownNodes: 1 });
        Assert.DoesNotContain(world.Commands, seen => seen.Process.Name == "orders-0-1");
        world.Settle();
    }

    /// <summary>They carry the same labels until they are gone, and Kubernetes makes no pod of a name that is taken.</summary>
    [Fact]
    public void Pods_of_an_earlier_cluster_of_the_same_name_are_left_alone_and_waited_for()
    {
        var world = ClusterCase.Formed();
        var earlier = world.Servers;
        var commands = world.Commands.Count;
        world.Delete<Entities.RedisCluster>("orders");
        world.Create(ClusterCase.NewCluster());
        world.WaitUntil(() => world.Caches.StatefulSets.List().Count == 0);

        world.Pass();

        Assert.Empty(world.Caches.StatefulSets.List());
        Assert.Equal(commands, world.Commands.Count);
        Assert.Contains("of an earlier cluster of this name is terminating", world.Condition("Reconciling").Message, StringComparison.Ordinal);
        world.Settle();
        Assert.All(earlier, server => Assert.False(server.IsRunning));
        world.Forget(SlotSet.Full);
        world.AssertShape(3, 1);
    }

    /// <summary>All servers run, and no pass has spoken to any of them yet.</summary>
    static ClusterCase Started(int hosts = 3, Func<Entities.RedisClusterSpec, Entities.RedisClusterSpec>? change = null)
    {
        var world = new ClusterCase(hosts);
        world.Create(ClusterCase.NewCluster(change: change));
        world.Pass();
        world.WaitUntil(() => world.Servers.Count == 6 && world.Caches.Pods.List().All(pod => pod.Status?.ContainerStatuses?.All(container => container.State?.Running is not null) == true));
        return world;
    }

    /// <summary>A server of the cluster knows a node that is gone.</summary>
    static void Acquaint(ClusterCase world, SlotSet slots)
    {
        var gone = world.StartStranger();
        if (!slots.IsEmpty)
        {
            world.Tell(gone, "CLUSTER", "ADDSLOTSRANGE", slots.First(), slots.First() + slots.Count - 1);
        }

        var server = world.Server("orders-0-1");
        world.Tell(server, "CLUSTER", "MEET", gone.Address, gone.Setup.Port, gone.Setup.BusPort);
        world.WaitUntil(() => server.View.Knows(gone.View.Id) && server.View.SlotsOf(gone.View.Id) == slots);
        world.Remove(gone);
    }
}
