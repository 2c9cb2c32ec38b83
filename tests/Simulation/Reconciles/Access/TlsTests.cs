using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>TLS on a cluster with keys.</summary>
public sealed class TlsTests
{
    static readonly RedisClusterTls Required = new() { SecretName = Certificates.SecretName, ClientCertificates = ClientCertificates.Required };
    static readonly RedisClusterTls Optional = Required with { Mode = TlsMode.Optional };

    [Fact]
    [Trait("Suite", "Long")]
    public void It_is_switched_on_gets_a_new_root_and_is_switched_off_though_the_operator_dies_at_every_write()
    {
        var roll = new Roll(2, 1);
        var world = roll.World;
        SetCertificate(world, Certificates.First);
        world.Change(spec => spec with { Tls = Required });
        SettleWithCrashes(world);
        AssertShown(world, Certificates.First);
        Assert.All(world.Servers, server => Assert.False(server.ListensOn(ClusterPorts.Data)));

        SetCertificate(world, Certificates.OfSecondRoot);
        SettleWithCrashes(world);
        AssertShown(world, Certificates.OfSecondRoot);

        world.Change(spec => spec with { Tls = null });
        SettleWithCrashes(world);
        world.Wait(ConfigMaps.MaxFileSyncDelay.TotalSeconds);
        SettleWithCrashes(world);

        Assert.All(world.Servers, server => Assert.Null(server.Tls.Own));
        roll.AssertRolled(2, 1, Roll.Old);
    }

    [Fact]
    public void No_node_is_suspected_and_no_pod_is_unready_while_it_changes_live()
    {
        var world = ClusterCase.Formed();
        var servers = world.Servers;
        SetCertificate(world, Certificates.First);

        world.Change(spec => spec with { Tls = Optional });
        RunUndisturbed(world);
        SetCertificate(world, Certificates.OfSecondRoot);
        RunUndisturbed(world);
        AssertShown(world, Certificates.OfSecondRoot);
        world.Change(spec => spec with { Tls = null });
        RunUndisturbed(world);

        Assert.Equal(servers, world.Servers);
        Assert.All(servers, server => Assert.Null(server.Tls.OnBus));
    }

    [Fact]
    public void The_former_root_is_trusted_until_no_pod_can_have_the_former_file()
    {
        var world = Encrypted(Certificates.First);

        SetCertificate(world, Certificates.OfSecondRoot);
        world.Settle();
        Assert.All(world.Servers, server => Assert.Contains(Certificates.Named(Certificates.First).Root, server.Tls.Own!.Authorities, StringComparison.Ordinal));

        world.Wait(ConfigMaps.MaxFileSyncDelay.TotalSeconds);
        world.Settle();
        Assert.All(world.Servers, server => Assert.Equal(Certificates.Named(Certificates.OfSecondRoot).Root, server.Tls.Own!.Authorities));
    }

    [Theory]
    [InlineData(Certificates.OverAThirdLeft, "False")]
    [InlineData(Certificates.UnderAThirdLeft, "True")]
    public void A_certificate_is_expiring_when_a_third_of_its_life_is_left(string certificate, string status) =>
        Assert.Equal(status, Encrypted(certificate).Condition("CertificateExpiring").Status);

    [Theory]
    [InlineData(ClientCertificates.Required, Certificates.Renewed)]
    [InlineData(ClientCertificates.Required, Certificates.OfSecondRoot)]
    [InlineData(ClientCertificates.Optional, Certificates.OfSecondRoot)]
    [InlineData(ClientCertificates.None, Certificates.OfSecondRoot)]
    [Trait("Suite", "Long")]
    public void Servers_outlive_their_certificate_and_take_the_next_one(ClientCertificates clients, string next)
    {
        var world = Encrypted(Certificates.ShortLived, clients);
        var servers = world.Servers;
        world.Wait(600);
        world.Pass();
        Assert.Equal("BadCertificate", world.Condition("CertificateExpiring").Reason);

        SetCertificate(world, next);
        world.Settle();

        AssertShown(world, next);
        Assert.Equal(servers, world.Servers);
    }

    [Fact]
    public void It_is_switched_off_after_the_certificate_has_expired()
    {
        var world = new ClusterCase();
        SetCertificate(world, Certificates.ShortLived);
        world.Form(ClusterCase.NewCluster(3, 1, spec => spec with { Tls = Optional with { ClientCertificates = ClientCertificates.None } }));
        world.Wait(600);

        world.Change(spec => spec with { Tls = null });
        RunUndisturbed(world);

        Assert.All(world.Servers, server => Assert.Null(server.Tls.OnBus));
    }

    [Theory]
    [InlineData(ClientCertificates.None)]
    [InlineData(ClientCertificates.Required)]
    public void No_pod_is_replaced_while_the_only_port_has_an_expired_certificate(ClientCertificates clients)
    {
        var world = Encrypted(Certificates.ShortLived, clients);
        var (servers, tls) = (world.Servers, world.Cluster.Spec.Tls);
        world.Wait(600);

        world.Change(spec => spec with { Tls = null });
        world.Run(10);
        Assert.Equal(servers, world.Servers);
        Assert.Contains("put spec.tls back", world.Condition("Stalled").Message, StringComparison.Ordinal);

        SetCertificate(world, Certificates.Renewed);
        world.Change(spec => spec with { Tls = tls });
        world.Settle();
        AssertShown(world, Certificates.Renewed);
    }

    [Fact]
    public void A_certificate_that_is_refused_changes_nothing_on_the_servers()
    {
        var world = ClusterCase.Formed(1, 1);
        var before = world.Commands.Count;
        SetCertificate(world, Certificates.Expired);

        world.Change(spec => spec with { Tls = Required });
        world.Run(5);

        Assert.Equal("BadCertificate", world.Condition("Stalled").Reason);
        Assert.Empty(world.Commands.Skip(before).Select(seen => seen.Text));
    }

    [Fact]
    public void A_switch_is_finished_when_the_Secret_is_deleted_in_its_middle()
    {
        var world = ClusterCase.Formed();
        SetCertificate(world, Certificates.First);
        world.Change(spec => spec with { Tls = Optional });
        world.RunUntil(() => world.Servers.Any(server => server.Tls.OnBus is not null), within: 120);

        world.Delete<V1Secret>(Certificates.SecretName);
        world.Run(10);

        AssertShown(world, Certificates.First);
        Assert.Equal(("True", "BadCertificate"), (world.Condition("Ready").Status, world.Condition("Stalled").Reason));
    }

    /// <summary>Their probes would ask at a closed port, and the kubelets would kill them all.</summary>
    [Fact]
    public void Pods_are_not_told_of_TLS_while_their_servers_are_out_of_reach()
    {
        var world = ClusterCase.Formed(1, 1);
        var servers = world.Servers;
        servers.ToList().ForEach(world.Hide);
        SetCertificate(world, Certificates.First);

        world.Change(spec => spec with { Tls = Required });
        world.Run(300);

        Assert.Equal(servers, world.Servers);
        world.AssertNoKeyLost();
    }

    static ClusterCase Encrypted(
        string certificate,
        ClientCertificates clients = ClientCertificates.Required,
        int replicas = 1)
    {
        var world = new ClusterCase();
        SetCertificate(world, certificate);
        world.Form(ClusterCase.NewCluster(
            2, replicas, spec => spec with { Tls = Required with { ClientCertificates = clients } }));
        world.Fill(100);
        return world;
    }

    static void SettleWithCrashes(ClusterCase world)
    {
        world.CrashAtEveryWrite();
        world.Settle();
        Assert.InRange(world.Deaths, 4, 100);
    }

    /// <summary>For longer than kubelets need to bring files.</summary>
    static void RunUndisturbed(ClusterCase world)
    {
        for (var second = 0; second < 90; second++)
        {
            world.Run(1);
            Assert.DoesNotContain(world.Servers, server => world.Servers.Any(other => other.View.Suspects(server.View.Id)));
            Assert.True(
                world.Caches.Pods.List().All(pod => pod.Status!.Conditions!.Any(condition => condition is { Type: "Ready", Status: "True" })),
                string.Join('\n', ["a pod is not ready:", .. world.Simulator.Trace.Lines.TakeLast(200)]));
        }
    }

    static void AssertShown(ClusterCase world, string certificate)
    {
        Assert.All(world.Servers, server => Assert.Equal(Certificates.Named(certificate).Text, server.Tls.InReplication?.Certificate?.Certificate));
        Assert.All(world.Servers, server => Assert.True(server.View.IsMaster || server.View.IsInSync));
        world.AssertNoKeyLost();
    }

    static void SetCertificate(ClusterCase world, string name) => world.Create(Certificates.Secret(ClusterCase.Key.Namespace, name));
}
