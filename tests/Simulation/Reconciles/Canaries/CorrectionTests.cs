using System.Text;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Simulation.Reconciles.Rolling;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Reconciles.Canaries;

/// <summary>A correction gets through, also when the mistake keeps every server from starting.</summary>
public sealed class CorrectionTests
{
    const string Samples = FatalValues.Directive;

    /// <summary>Kubelets have just begun to wait five minutes for the next start by then.</summary>
    const double Long = 330;

    /// <summary>Much less than that wait.</summary>
    const double Soon = 150;

    [Theory]
    [InlineData("3000")]
    [InlineData("1000")]
    [InlineData("2000")]
    [InlineData("many")]
    public void A_directive_of_a_new_cluster(string value)
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster(1, 1, spec => spec.With(Samples, value)));
        world.Run(5);
        LetFail(world);

        world.SetDirective(Samples, "7");
        world.Settle(within: Soon);

        Assert.All(world.Servers, server => Assert.True(server.Has(Samples, "7")));
    }

    [Fact]
    public void A_directive_that_is_corrected_right_after_it_made_new_servers_hang()
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster(1, 1, spec => spec.With(Samples, $"{FatalValues.Hangs}")));
        world.RunUntil(() => world.Servers.Count == 2);

        world.SetDirective(Samples, null);
        world.Settle(within: Soon);

        world.AssertShape(1, 1);
    }

    [Theory]
    [InlineData(true, "7")]
    [InlineData(true, null)]
    [InlineData(false, "7")]
    [InlineData(false, null)]
    public void A_directive_that_running_servers_bear_and_no_server_starts_with(bool endsAll, string? correction)
    {
        var world = new Roll(1, 1, hasVolumes: true).World;
        world.SetDirective(Samples, $"{FatalValues.StopsStarts}");
        world.Settle();
        EndServers(world, endsAll);

        world.SetDirective(Samples, correction);
        world.Settle(within: Soon);

        Assert.All(world.Servers, server => Assert.True(server.Has(Samples, correction ?? "5")));
        world.AssertShape(1, 1);
    }

    /// <summary>An earlier release, or a server of another version, has let such rules into the file.</summary>
    [Theory]
    [InlineData(true, "+no-such-command")]
    [InlineData(false, "+no-such-command")]
    [InlineData(true, "+select|0\"")]
    [InlineData(false, "+select|0\"")]
    public void Rules_in_the_file(bool endsAll, string rule)
    {
        var world = new Roll(1, 1, hasVolumes: true, spec => spec with { Image = "valkey:9.1" }).World;
        world.SetRules("~* +get");
        world.Settle();
        var secret = world.Caches.Secrets.Get(ClusterCase.Key with { Name = "orders-credentials" })!;
        var file = Credentials.Read(secret, CredentialKeys.AclFile.Name)!.Replace("~* +get\n", $"~* {rule}\n");
        var encoded = Convert.ToBase64String(Encoding.UTF8.GetBytes(file));
        world.Patch<V1Secret>(secret.Metadata.Name!, $$$"""{"data":{"users.acl":"{{{encoded}}}"}}""");
        world.SetRules($"~* {rule}");
        world.Wait(120);
        foreach (var server in endsAll ? world.Servers : [world.Replica(0)])
        {
            server.Kill();
        }

        LetFail(world);
        world.SetRules("~* +set");
        world.Settle(within: Soon);

        Assert.All(world.Servers, server => Assert.True(server.HasRules("~* +set")));
        world.AssertShape(1, 1);
    }

    /// <summary>All pods get a bad image where a tag has moved, or where somebody deletes them in an update.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_image_that_all_pods_have(bool hasVolumes)
    {
        var roll = new Roll(1, 1, hasVolumes);
        var world = roll.World;
        roll.SetImage("registry.example/own-redis:6.2");
        world.Run(10);
        world.Delete<V1Pod>(world.Master(0).Name, grace: 0);
        LetFail(world);
        Assert.Empty(world.Servers);

        roll.SetImage(Roll.Old);
        world.Settle(within: Soon);

        Assert.All(world.Caches.Pods.List(), pod => Assert.Equal(Roll.Old, Roll.ImageOf(pod)));
    }

    static void LetFail(ClusterCase world)
    {
        for (var waited = 0; waited < Long; waited += 3)
        {
            world.Wait(3);
            world.Pass();
        }
    }

    static void EndServers(ClusterCase world, bool all)
    {
        world.Wait(120);
        foreach (var server in all ? world.Servers : [world.Replica(0)])
        {
            server.Kill();
        }

        LetFail(world);
        Assert.Equal(all ? 0 : 1, world.Servers.Count);
    }
}
