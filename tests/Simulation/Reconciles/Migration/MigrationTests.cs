using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Migration;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Migration;

/// <summary>
/// The migration of a cluster whose objects and servers were aged by hand. tests/EndToEnd/Releases runs the real
/// earlier operators.
/// </summary>
public sealed class MigrationTests
{
    const string OldMetadata =
        """{"metadata": {"annotations": {"slotwise.dev/format": null, "slotwise.dev/template": "old"}}}""";

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void Every_pod_is_replaced_once_although_the_operator_dies(bool hasVolumes, bool needsHostnames)
    {
        var world = FormOld(2, 1, needsHostnames, hasVolumes ? ClusterCase.WithVolumes : null);
        var ended = new List<string>();
        world.Kubernetes.Caches.Pods.AddHandler((before, after) =>
            ended.AddRange(after is null ? [before!.Metadata.Name!] : []));
        world.CrashAtEveryWrite();

        Migrate(world);
        var writes = world.Writes;
        world.Run(30);

        Assert.Equal(world.Servers.Select(server => server.Name).Order(), ended.Order());
        Assert.Equal(writes, world.Writes);
        Assert.Equal(needsHostnames, world.Servers.Any(HasHostname));
        world.AssertWhole(2, 1);
    }

    [Fact]
    public void An_emptied_master_with_an_old_gate_waits_for_its_migrated_replica()
    {
        var world = FormOld(1, 1, needsHostnames: true);
        var old = world.Replica(0);
        world.RunUntil(() => world.Servers.Any(server => server != old && server.View.IsInSync), within: 120);
        world.Wait(2);

        world.End(world.Master(0));
        world.Wait(30);
        Migrate(world);

        world.AssertNoKeyLost();
    }

    [Fact]
    public void Service_addresses_wait_until_no_old_gate_is_left()
    {
        var world = FormOld(1, 1, needsHostnames: true);
        world.Change(spec => spec with
        {
            Announce = AnnouncedAddresses.ServiceAddresses,
            Update = new() { Paused = true },
        });
        world.Run(120);
        Assert.DoesNotContain(world.Servers, AnnouncesService);

        world.Change(spec => spec with { Update = new() });
        Migrate(world);

        Assert.All(world.Servers, server => Assert.True(AnnouncesService(server)));
    }

    [Fact]
    public void A_shard_that_would_lose_its_keys_waits_for_the_remedy_that_the_status_names()
    {
        var world = FormOld(2, 0);
        var servers = world.Servers;

        world.Run(60);
        Assert.Equal(servers, world.Servers);
        Assert.Equal("WouldLoseKeys", world.Condition("Stalled").Reason);
        Assert.Matches("the operator's upgrade.*Set spec.replicasPerShard to 1", world.Condition("Stalled").Message);

        world.Change(spec => spec with { ReplicasPerShard = 1 });
        Migrate(world);
        world.Change(spec => spec with { ReplicasPerShard = 0 });
        world.Settle();

        world.AssertWhole(2, 0);
    }

    [Fact]
    public void A_shard_without_replicas_restarts_from_its_append_only_file()
    {
        var world = FormOld(1, 0, change: ClusterCase.WithVolumes);

        Migrate(world);

        world.AssertWhole(1, 0);
    }

    [Fact]
    public void A_paused_update_keeps_the_old_servers_and_they_still_get_a_password()
    {
        var world = FormOld(1, 1);
        var servers = world.Servers;

        world.Change(spec => spec with { Update = new() { Paused = true }, Auth = new() { GracePeriod = "0s" } });
        world.RunUntil(() => !world.Servers.Any(Access.FirstPasswordTests.IsOpen), within: 200);

        Assert.Equal(servers, world.Servers);
    }

    [Fact]
    public void A_canary_that_does_not_start_is_rolled_back_to_the_old_format()
    {
        var world = FormOld(2, 1);
        var masters = new[] { world.Master(0), world.Master(1) };
        world.Scripts = With(ConfigMaps.StartScript, Containers.StartFiles.Fault);
        world.LongestPause = 10;

        world.RunUntil(() => world.Condition("Stalled").Message?.Contains("rolled back") == true, within: 900);
        world.RunUntil(() => world.Servers.Count(server => server.View.IsInSync) == 2, within: 120);

        Assert.Equal(masters, [world.Master(0), world.Master(1)]);
        Assert.All(world.Caches.Pods.List(), pod => Assert.True(OldPods.IsOld(pod.Metadata)));
    }

    [Fact]
    public void The_lines_that_format_11_wrote_for_a_rollback_change_no_server()
    {
        var world = FormOld(1, 1, change: spec => spec with { Announce = AnnouncedAddresses.ServiceAddresses });
        var map = Assert.Single(world.Caches.ConfigMaps.List());
        var file = $"cluster-announce-bus-port 0\ncluster-announce-ip \"\"\n{map.Data![ConfigMaps.RedisConfKey]}";
        var patch = new System.Text.Json.Nodes.JsonObject { [ConfigMaps.RedisConfKey] = file };
        world.Patch<V1ConfigMap>(map.Metadata.Name!, $$"""{"data": {{patch}} }""");
        world.Commands.Clear();
        world.Change(spec => spec with { Update = new() { Paused = true } });

        world.Run(10);

        Assert.DoesNotContain(world.Commands, seen => seen.Text.Contains("cluster-announce"));
        Assert.DoesNotContain("cluster-announce", world.Caches.ConfigMaps.List()[0].Data![ConfigMaps.RedisConfKey]);
    }

    /// <summary>Forms a cluster with other scripts, and takes away its format and the operator's permissions.</summary>
    static ClusterCase FormOld(
        int shards, int replicas, bool needsHostnames = false, Func<RedisClusterSpec, RedisClusterSpec>? change = null)
    {
        var gate = needsHostnames ? "# Knows servers by their hostnames.\n" : "# Knows servers by node_mark.\n";
        var world = ClusterCase.Formed(shards, replicas, change, keys: 50, scripts: With(ConfigMaps.GateScript, gate));
        foreach (var set in world.Caches.StatefulSets.List())
        {
            world.Patch<V1StatefulSet>(set.Metadata.Name!, $$"""{"spec": {"template": {{OldMetadata}} } }""");
        }

        foreach (var server in world.Servers)
        {
            world.Patch<V1Pod>(server.Name, OldMetadata);
            world.Tell(server, "ACL", "SETUSER", Credentials.OperatorUser, "-acl|list", "-acl|setuser");
        }

        world.Wait(1);
        world.Scripts = ConfigMaps.Scripts;
        return world;
    }

    static void Migrate(ClusterCase world)
    {
        world.RunUntil(() => !world.Caches.Pods.List().Any(pod => OldPods.IsOld(pod.Metadata)), within: 600);
        world.Settle();
    }

    static PodScripts With(string script, string text) =>
        new(new(ConfigMaps.Scripts.Files.ToDictionary(), StringComparer.Ordinal) { [script] = text });

    static bool HasHostname(ServerProcess server) => server.Cluster.Myself.Hostname.Length > 0;

    static bool AnnouncesService(ServerProcess server) => server.Config.AnnouncedIp != server.Address;
}
