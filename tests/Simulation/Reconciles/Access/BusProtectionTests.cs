using System.Text.Json.Nodes;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>Redis 8.12 refuses a bus without TLS unless it gets a directive, which older servers refuse.</summary>
public sealed class BusProtectionTests
{
    const string Protected = "redis:8.12";

    [Theory]
    [InlineData(Protected, null, null)]
    [InlineData(Protected, TlsMode.Required, null)]
    [InlineData(Protected, null, "no")]
    [InlineData("redis:8.4", null, "no")]
    [InlineData("valkey:9.0", null, "no")]
    public void A_new_cluster_starts(string image, TlsMode? tls, string? given)
    {
        var world = Formed(spec => With(spec, tls, given) with { Image = image });

        world.AssertWhole(1, 1);
        Assert.Equal("False", world.Condition("Stalled").Status);
    }

    [Theory]
    [InlineData(null, null)]
    [InlineData(null, "no")]
    [InlineData(TlsMode.Required, null)]
    public void An_upgrade_keeps_the_directive_from_old_servers(TlsMode? tls, string? given)
    {
        var world = Formed(spec => With(spec, tls, given: null) with { Image = "redis:8.4" });

        world.Change(spec => With(spec, tls, given) with { Image = Protected });
        world.RunUntil(() => world.Servers.Any(server => server.Profile.ProtectsBus));
        Assert.DoesNotContain(BusProtection.Directive, SharedFile(world), StringComparison.Ordinal);
        Assert.Equal("False", world.Condition("Stalled").Status);
        world.Settle();

        Assert.All(world.Servers, server => Assert.True(server.Profile.ProtectsBus));
        world.AssertWhole(1, 1);
    }

    [Theory]
    [InlineData(TlsMode.Optional, null)]
    [InlineData(TlsMode.Optional, "yes")]
    [InlineData(TlsMode.Required, null)]
    public void TLS_is_switched_off_and_servers_start_again(TlsMode tls, string? given)
    {
        var world = Formed(spec => With(spec, tls, given));
        Assert.All(world.Servers, server => Assert.Equal("yes", server.Config.Find(BusProtection.Directive)));

        world.Change(spec => With(spec, tls: null, given: null));
        world.CrashAtEveryWrite();
        world.Settle();
        world.Run(120);
        world.End(world.Replica(0));
        world.Settle();

        Assert.All(world.Servers, server => Assert.Null(server.Tls.OnBus));
        Assert.Equal("False", world.Condition("Stalled").Status);
        world.AssertWhole(1, 1);
    }

    [Fact]
    public void TLS_stays_on_while_the_user_asks_for_the_protection()
    {
        var world = Formed(spec => With(spec, TlsMode.Optional, "yes"));

        world.Change(spec => spec with { Tls = null });
        world.Run(10);

        Assert.Equal("InvalidSpec", world.Condition("Stalled").Reason);
        Assert.All(world.Servers, server => Assert.NotNull(server.Tls.OnBus));
    }

    /// <summary>Pods of an earlier release start only with that line.</summary>
    [Fact]
    public void A_line_in_the_shared_file_stays_until_the_user_removes_it_and_no_pod_is_replaced()
    {
        var world = Formed(spec => With(spec, TlsMode.Optional, "yes"));
        var servers = world.Servers;

        world.Change(spec => With(spec, tls: null, "no"));
        world.Settle();
        Assert.Contains($"{BusProtection.Directive} no", SharedFile(world), StringComparison.Ordinal);
        world.Change(spec => With(spec, tls: null, given: null));
        world.Settle();

        Assert.DoesNotContain(BusProtection.Directive, SharedFile(world), StringComparison.Ordinal);
        Assert.Equal(servers, world.Servers);
    }

    [Fact]
    public void A_cluster_that_an_earlier_release_could_not_start_is_mended()
    {
        var world = new ClusterCase { Scripts = EarlierScripts };
        world.Create(ClusterCase.NewCluster(1, 1, spec => spec with { Image = Protected }));
        world.Run(30);
        Assert.Empty(world.Servers);
        world.Patch<V1ConfigMap>(
            ClusterNames.ConfigMap(ClusterCase.Key.Name),
            """{"metadata": {"annotations": {"slotwise.dev/scripts": null}}}""");

        world.Scripts = ConfigMaps.Scripts;
        world.Settle(within: 300);

        world.AssertWhole(1, 1);
    }

    [Fact]
    public void A_cluster_that_its_user_mended_with_the_directive_is_not_restarted()
    {
        var world = new ClusterCase { Scripts = EarlierScripts };
        world.Create(ClusterCase.NewCluster(1, 1, spec => spec with { Image = Protected }));
        world.Run(5);
        var map = ClusterNames.ConfigMap(ClusterCase.Key.Name);
        var file = new JsonObject { [ConfigMaps.RedisConfKey] = $"{BusProtection.Directive} no\n{SharedFile(world)}" };
        world.Patch<V1ConfigMap>(map, new JsonObject { ["data"] = file }.ToJsonString());
        world.Change(spec => With(spec, tls: null, "no"));
        world.WaitUntil(() => world.Servers.Count == 2, within: 300);
        world.Wait(10);
        world.Settle();
        var servers = world.Servers;
        Assert.All(world.Caches.Pods.List(), pod => Assert.NotNull(pod.Status!.ContainerStatuses![0].LastState));

        world.Scripts = ConfigMaps.Scripts;
        world.Run(120);

        Assert.Equal(servers, world.Servers);
    }

    [Fact]
    public void Scripts_of_an_earlier_release_stay_until_a_server_does_not_start_with_them()
    {
        var world = Formed(spec => With(spec, TlsMode.Optional, given: null), EarlierScripts);
        var servers = world.Servers;
        world.Scripts = ConfigMaps.Scripts;
        world.Change(spec => spec with { Tls = null });
        world.Run(150);
        Assert.Equal(servers, world.Servers);

        world.Master(0).Kill();
        world.Run(30);
        world.Settle(within: 300);

        world.AssertWhole(1, 1);
        Assert.All(world.Caches.Pods.List(), pod => Assert.Equal(1, PodTemplates.ScriptSetOf(pod.Metadata)));
    }

    static PodScripts EarlierScripts => new(new(ConfigMaps.Scripts.Files.ToDictionary(), StringComparer.Ordinal)
    {
        [ConfigMaps.StartScript] = "# Asks no server about its bus.\n",
    });

    static ClusterCase Formed(Func<RedisClusterSpec, RedisClusterSpec> change, PodScripts? scripts = null)
    {
        var world = new ClusterCase { Scripts = scripts ?? ConfigMaps.Scripts };
        world.Create(Certificates.Secret(ClusterCase.Key.Namespace, Certificates.First));
        world.Form(ClusterCase.NewCluster(1, 1, spec => change(spec with { Image = Protected })));
        world.Fill(20);
        return world;
    }

    static RedisClusterSpec With(RedisClusterSpec spec, TlsMode? tls, string? given)
    {
        var config = new SortedDictionary<string, IntOrString>(StringComparer.Ordinal);
        config["cluster-node-timeout"] = 5000;
        if (given is not null)
        {
            config[BusProtection.Directive] = given;
        }

        return spec with
        {
            Config = config,
            Tls = tls is { } mode ? new RedisClusterTls { SecretName = Certificates.SecretName, Mode = mode } : null,
        };
    }

    static string SharedFile(ClusterCase world) =>
        world.Caches.ConfigMaps.Get(ClusterCase.Key with { Name = ClusterNames.ConfigMap(ClusterCase.Key.Name) })!
            .Data![ConfigMaps.RedisConfKey];
}
