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

    static ClusterCase Formed(Func<RedisClusterSpec, RedisClusterSpec> change)
    {
        var world = new ClusterCase();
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
