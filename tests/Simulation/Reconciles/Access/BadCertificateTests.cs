using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Reconciles.Access;

/// <summary>Certificates that pass every check and still do harm.</summary>
public sealed class BadCertificateTests
{
    static readonly RedisClusterTls Required = new() { SecretName = Certificates.SecretName };

    [Theory]
    [InlineData(Certificates.Unloadable, 400)]
    [InlineData(Certificates.Unusable, 400)]
    [InlineData(Certificates.Unloadable, 5)]
    [InlineData(Certificates.Unusable, 5)]
    public void A_correction_gets_through_to_a_cluster_that_never_started(string bad, int seconds)
    {
        var world = new ClusterCase();
        SetCertificate(world, bad);
        world.Create(ClusterCase.NewCluster(2, 1, spec => spec with { Tls = Required }));
        world.Run(seconds);
        Assert.Equal("False", world.Condition("Ready").Status);

        SetCertificate(world, Certificates.OfSecondRoot);
        world.RunUntil(() => world.Condition("Ready").Status == "True", within: 150);

        Assert.All(world.Servers, server =>
            Assert.Equal(Certificates.Named(Certificates.OfSecondRoot).Text, server.Tls.Own?.Certificate?.Certificate));
    }

    [Theory]
    [InlineData(Certificates.Unloadable)]
    [InlineData(Certificates.Unusable)]
    public void A_cluster_that_never_started_can_give_up_TLS(string bad)
    {
        var world = new ClusterCase();
        SetCertificate(world, bad);
        world.Create(ClusterCase.NewCluster(2, 1, spec => spec with { Tls = Required }));
        world.Run(100);

        world.Change(spec => spec with { Tls = null });

        world.RunUntil(() => world.Condition("Ready").Status == "True", within: 200);
        Assert.All(world.Servers, server => Assert.Null(server.Tls.Own));
    }

    [Fact]
    public void A_certificate_that_no_running_server_takes_is_named_until_it_is_corrected()
    {
        var world = new ClusterCase();
        SetCertificate(world, Certificates.First);
        world.Form(ClusterCase.NewCluster(1, 1, spec => spec with { Tls = Required }));

        SetCertificate(world, Certificates.Unloadable);
        world.RunUntil(() => world.Condition("Stalled").Reason == "ChangeNotTaken", within: 400);
        Assert.StartsWith("spec.tls", world.Condition("Stalled").Message, StringComparison.Ordinal);
        world.AssertServed();

        SetCertificate(world, Certificates.Renewed);
        world.RunUntil(() => world.Servers.All(server =>
            server.Tls.Own?.Certificate?.Certificate == Certificates.Named(Certificates.Renewed).Text), within: 200);
        Assert.Equal("False", world.Condition("Stalled").Status);
    }

    [Theory]
    [InlineData(ClientCertificates.None)]
    [InlineData(ClientCertificates.Required)]
    [Trait("Suite", "Long")]
    public void Servers_that_show_one_certificate_trust_each_other_while_a_root_of_the_same_name_comes(
        ClientCertificates clients)
    {
        var world = new ClusterCase();
        SetCertificate(world, Certificates.First);
        var tls = Required with { ClientCertificates = clients };
        world.Form(ClusterCase.NewCluster(2, 1, spec => spec with { Tls = tls }));
        world.Fill(100);

        foreach (var next in new[] { Certificates.OfNamesakeRoot, Certificates.First })
        {
            SetCertificate(world, next);
            for (var second = 0; second < 150; second++)
            {
                world.Run(1);
                Assert.All(world.Servers, server =>
                    Assert.True(server.Tls.Admits(server.Setup.BusPort, server.Tls.OnBus)));
            }

            // The hooks find the replicas with these roots.
            var stored = TlsFiles.Of(world.Caches.Secrets.Get(ClusterCase.Key with { Name = "orders-credentials" }));
            var (shown, roots) = (Certificates.Named(next).Text, stored.ByName[CredentialKeys.AllRoots.Name]);
            Assert.All(world.Servers, server => Assert.Equal(shown, server.Tls.Own?.Certificate?.Certificate));
            Assert.True(Certificates.IsTrusted(shown, roots, world.Simulator.Time.GetUtcNow()));
        }

        world.AssertNoKeyLost();
    }

    static void SetCertificate(ClusterCase world, string name) =>
        world.Create(Certificates.Secret(ClusterCase.Key.Namespace, name));
}
