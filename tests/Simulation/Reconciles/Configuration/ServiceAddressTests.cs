using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Kubernetes.Objects;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Configuration;

/// <summary>spec.announce.</summary>
public sealed class ServiceAddressTests
{
    [Theory]
    [InlineData(3, 1, false)]
    [InlineData(2, 1, true)]
    [InlineData(1, 0, false)]
    [Trait("Suite", "Long")]
    public void A_cluster_switches_on_and_off_without_a_restart(int shards, int replicas, bool crashes)
    {
        var world = ClusterCase.Formed(shards, replicas);
        var servers = world.Servers;
        if (crashes)
        {
            world.CrashAtEveryWrite();
        }

        world.Change(WithServices);
        world.RunUntil(() => servers.Any(AnnouncesService));
        world.Run(5);
        Assert.Equal(replicas == 0, Assert.Single(servers, AnnouncesService).View.IsMaster);

        world.Settle();
        AssertAllAtServices(world);

        world.Change(spec => spec with { Announce = null });
        world.Settle();
        Assert.DoesNotContain(servers, AnnouncesService);
        Assert.Equal(servers.Count, Services(world).Count);

        world.Run(700);
        Assert.Empty(Services(world));
        Assert.Equal(servers, world.Servers);
        world.AssertWhole(shards, replicas);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Addresses_outlast_pods_and_a_scale_in(bool hasVolumes)
    {
        var world = ClusterCase.Formed(3, 1, spec => WithServices(hasVolumes ? ClusterCase.WithVolumes(spec) : spec));
        var (old, addresses) = (world.Servers, Announced(world));

        world.Annotate(RedisClusterAnnotations.Restart.Name, "1");
        world.RunUntil(() => !world.Servers.Intersect(old).Any(), within: 100);
        foreach (var shards in (int[])[2, 3])
        {
            world.Change(spec => spec with { Shards = shards });
            world.Settle();
        }

        Assert.Equal(addresses, Announced(world));
        AssertAllAtServices(world);
        world.AssertWhole(3, 1);
    }

    [Fact]
    public void A_replica_that_was_silent_does_not_copy_the_new_pod_at_its_masters_address()
    {
        var world = ClusterCase.Formed(2, 1, WithServices);
        var (master, replica) = (world.Master(0), world.Replica(0));
        var keys = replica.View.Keys.Count;
        world.Hang(replica);
        master.Kill();
        world.Delete<V1Pod>(master.Name, grace: 0);
        world.RunUntil(() => world.Servers.Any(server => server.Name == master.Name));
        world.Run(5);

        world.Hang(replica, isHanging: false);
        world.WaitUntil(() => world.Server(master.Name).Replication.Replicas.Count > 0);
        world.Wait(10);

        Assert.Equal(replica, Assert.Single(world.Server(master.Name).Replication.Replicas).Replica);
        Assert.Equal(keys, replica.View.Keys.Count);
        world.Settle();
        world.AssertWhole(2, 1);
    }

    [Fact]
    public void A_silent_replica_keeps_the_keys_that_its_master_imported_before_it_owned_a_slot()
    {
        var world = ClusterCase.Formed(1, 1, WithServices);
        world.Change(spec => spec with { Shards = 2 });
        world.RunUntil(() => world.Servers.Count(server => !server.View.IsMaster) == 2);
        world.Change(spec => spec with { Paused = true });
        var replica = world.Replica(1);
        world.WaitUntil(() => replica.View.IsInSync);
        var importer = replica.View.Master!;
        world.WaitUntil(() => importer.View.IsServing);
        world.Tell(importer, "CLUSTER", "SETSLOT", 5, "IMPORTING", world.Master(0).View.Id);
        world.Tell(world.Master(0), "CLUSTER", "SETSLOT", 5, "MIGRATING", importer.View.Id);
        world.Write(importer, world.NewKey(5));
        world.Wait(1);

        world.Hang(replica);
        importer.Kill();
        world.Delete<V1Pod>(importer.Name, grace: 0);
        world.Change(spec => spec with { Paused = false });
        world.Run(15);
        world.Hang(replica, isHanging: false);
        world.Run(20);

        Assert.Equal(1, replica.View.Keys.Count);
        world.Run(200);
        Assert.True(world.Condition("Ready").Status == "True", world.Condition("Ready").Message);
        world.AssertWhole(2, 1);
    }

    [Fact]
    public void A_server_whose_Service_stops_working_announces_its_pod_after_its_restart()
    {
        var world = ClusterCase.Formed(2, 0, spec => WithServices(ClusterCase.WithVolumes(spec)));
        world.Kubernetes.Proxy.IsClosed = _ => true;

        world.Delete<V1Pod>(world.Master(0).Name);
        world.Run(90);

        Assert.Equal("ServiceUnreachable", world.Condition("Stalled").Reason);
        Assert.False(AnnouncesService(world.Master(0)));
        world.AssertServed();
    }

    [Fact]
    public void Running_servers_announce_their_pods_while_their_Services_stay_broken()
    {
        var world = ClusterCase.Formed(2, 1, WithServices);
        var servers = world.Servers;
        world.Run(70);

        var routes = world.Network.Services.ToList();
        routes.ForEach(route => world.Network.Services[route.Key] = route.Value with { Pod = null });
        world.Run(30);
        Assert.All(servers, server => Assert.True(AnnouncesService(server)));
        world.Run(45);
        Assert.DoesNotContain(servers, AnnouncesService);
        Assert.Equal("ServiceUnreachable", world.Condition("Stalled").Reason);
        world.AssertServed();

        routes.ForEach(route => world.Network.Services[route.Key] = route.Value);
        world.Settle();
        Assert.All(servers, server => Assert.True(AnnouncesService(server)));
        world.AssertNoKeyLost();
    }

    [Fact]
    public void A_new_cluster_names_the_field_where_gossip_does_not_pass_Services()
    {
        var world = new ClusterCase();
        world.Kubernetes.Proxy.IsClosed = port => port != ClusterPorts.Data;

        world.Create(ClusterCase.NewCluster(2, 1, WithServices));
        world.RunUntil(() => world.Condition("Stalled").Reason == "ServiceUnreachable", within: 200);
        world.Change(spec => spec with { Announce = null });
        world.Settle();

        world.AssertShape(2, 1);
    }

    [Fact]
    public void Deleted_Services_get_their_addresses_back()
    {
        var world = ClusterCase.Formed(3, 1, WithServices);
        var addresses = Announced(world);

        Services(world).Values.ToList().ForEach(service => world.Delete<V1Service>(service.Metadata.Name!));
        world.Wait(3);
        world.Settle();

        Assert.Equal(addresses, Announced(world));
        world.AssertWhole(3, 1);
    }

    /// <summary>Law 6. The stranger has the same bus port, and no policy is in the way.</summary>
    [Fact]
    public void No_node_meets_the_stranger_that_got_the_address_of_a_deleted_Service()
    {
        var world = ClusterCase.Formed(3, 1, WithServices);
        var (master, stranger) = (world.Master(0), world.StartStranger(password: "another"));
        var ours = Services(world)[master.Name];
        var address = ours.Spec!.ClusterIP!;
        var route = world.Network.Services[address];
        world.Delete<V1Service>(ours.Metadata.Name!);
        world.Add(ours with { Metadata = new() { Name = "theirs", NamespaceProperty = "other" } });
        world.Wait(3);
        world.Network.Services[address] = route with { Pod = stranger.Address };

        // Restarted nodes connect anew, and a new one has to be introduced.
        world.End(world.Replica(0));
        world.Delete<V1Pod>(world.Replica(1).Name);
        world.WaitUntil(() => world.Servers.Any(server => server.Cluster.Find(master.View.Id) is { Ip: "" }));
        world.Wait(20);
        world.Settle();

        Assert.Single(stranger.Cluster.Nodes);
        Assert.DoesNotContain(address, Announced(world));
        AssertAllAtServices(world);
        world.AssertWhole(3, 1);
    }

    [Theory]
    [InlineData("range is full", "range widened")]
    [InlineData("exceeded quota", "raise the namespace's quota")]
    public void A_cluster_serves_and_heals_while_Services_are_refused(string cause, string remedy)
    {
        var world = ClusterCase.Formed(2, 1, WithServices);
        world.Kubernetes.Store.ServiceRange = 4;
        world.Refuse = write =>
            cause.Contains("quota") && write.Kind == "Service" ? Refusal.Forbidden(cause) : null;

        world.Change(spec => spec with { Shards = 3 });
        world.Run(60);
        world.End(world.Master(2));
        world.Run(60);

        var stalled = world.Condition("Stalled");
        Assert.Equal(("True", "ServiceRefused"), (world.Condition("Ready").Status, stalled.Reason));
        Assert.All([cause, remedy, "spec.announce"], words => Assert.Contains(words, stalled.Message));
        world.AssertServed();

        (world.Kubernetes.Store.ServiceRange, world.Refuse) = (6, null);
        world.Run(15);
        world.Settle();
        AssertAllAtServices(world);
    }

    [Theory]
    [InlineData(false, "ServiceUnreachable")]
    [InlineData(true, "HarmfulChange")]
    public void No_master_announces_a_Service_on_a_network_that_closes_a_port(bool isBus, string reason)
    {
        var world = ClusterCase.Formed(2, 1);
        world.Kubernetes.Proxy.IsClosed = port => isBus == (port != ClusterPorts.Data);

        world.Change(WithServices);
        world.RunUntil(
            () =>
            {
                Assert.DoesNotContain(world.Servers, server => server.View.IsMaster && AnnouncesService(server));
                return world.Condition("Stalled").Reason == reason;
            },
            within: 200);
        world.Run(5);

        Assert.DoesNotContain(world.Servers, AnnouncesService);
        world.AssertServed();
        world.Change(spec => spec with { Announce = AnnouncedAddresses.PodAddresses });
        world.Settle();
        world.AssertWhole(2, 1);
    }

    static RedisClusterSpec WithServices(RedisClusterSpec spec) =>
        spec with { Announce = AnnouncedAddresses.ServiceAddresses };

    static bool AnnouncesService(ServerProcess server) => server.Config.AnnouncedIp != server.Address;

    static List<string> Announced(ClusterCase world) =>
        [.. world.Servers.OrderBy(server => server.Name).Select(server => server.Config.AnnouncedIp)];

    static SortedDictionary<string, V1Service> Services(ClusterCase world) =>
        PodServices.Find(world.Cluster, world.Caches.Services.List());

    static void AssertAllAtServices(ClusterCase world) => Assert.All(world.Servers, server => Assert.All(
        world.Servers,
        node => Assert.Equal(Services(world)[server.Name].Spec!.ClusterIP, node.Cluster.Find(server.View.Id)?.Ip)));
}
