using Slotwise.Entities;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.World;

namespace Slotwise.Simulation.Passes.Access;

/// <summary>Certificates that pass every check and still do harm.</summary>
public sealed class BadCertificateTests
{
    static readonly RedisClusterTls Required = new() { SecretName = Certificates.SecretName };

    [Theory]
    [InlineData(Certificates.Unloadable)]
    [InlineData(Certificates.Unusable)]
    public void A_correction_gets_through_to_a_cluster_that_never_started(string bad)
    {
        var world = new ClusterCase();
        SetCertificate(world, bad);
        world.Create(ClusterCase.NewCluster(2, 1, spec => spec with { Tls = Required }));
        world.Run(400);
        Assert.Equal("False", world.Condition("Ready").Status);

        SetCertificate(world, Certificates.OfSecondRoot);
        world.RunUntil(() => world.Condition("Ready").Status == "True", within: 60);

        Assert.All(world.Servers, server =>
            Assert.Equal(Certificates.Named(Certificates.OfSecondRoot).Text, server.Tls.Own?.Certificate?.Certificate));
    }

    [Fact]
    public void Servers_that_show_one_certificate_trust_each_other_while_a_root_of_the_same_name_comes()
    {
        var world = new ClusterCase();
        SetCertificate(world, Certificates.First);
        world.Form(ClusterCase.NewCluster(2, 1, spec => spec with { Tls = Required }));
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
            var (shown, roots) = (Certificates.Named(next).Text, stored.ByName[TlsFiles.AllRootsKey]);
            Assert.All(world.Servers, server => Assert.Equal(shown, server.Tls.Own?.Certificate?.Certificate));
            Assert.True(Certificates.IsTrusted(shown, roots, world.Simulator.Time.GetUtcNow()));
        }

        world.AssertNoKeyLost();
    }

    static void SetCertificate(ClusterCase world, string name) =>
        world.Create(Certificates.Secret(ClusterCase.Key.Namespace, name));
}
