using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Simulation.Reconciles.Restoring;

/// <summary>A cluster whose objects come back without owners goes on with its keys and passwords.</summary>
public sealed class RestoreTests
{
    const string Velero = "secrets configmaps pods policies resource services statefulsets";
    const string ResourceLast = "secrets configmaps services policies statefulsets resource";

    [Theory]
    [InlineData(Velero, false)]
    [InlineData(Velero, true)]
    [InlineData(ResourceLast, false)]
    [InlineData(ResourceLast, true)]
    [InlineData("secrets resource", false)]
    [InlineData("paused statefulsets pods services configmaps secrets policies unpause", false)]
    public void A_restored_cluster_has_its_keys_and_passwords(string order, bool isFromElsewhere)
    {
        var world = Protected(Stored);
        var (passwords, backup) = (Passwords(world), new Backup(world) { IsFromElsewhere = isFromElsewhere });
        backup.DeleteCluster();

        world.CrashAtEveryWrite();
        backup.Restore(order);
        world.Settle();

        world.AssertWhole(2, 1);
        Assert.Equal(passwords, Passwords(world));
        Assert.All(world.Servers, server => Assert.False(server.Users!.LetsInWithoutPassword(AclUser.Default)));
        AssertOwned(world);
        Assert.All(world.Caches.Claims.List(), claim => Assert.True(claim.Metadata.IsOwnedBy(Uid(world))));
        Assert.DoesNotContain(world.Events, line => line.StartsWith("Warning Refused", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Velero)]
    [InlineData(ResourceLast)]
    public void A_restored_cluster_encrypts_and_is_exposed_as_before(string order)
    {
        var world = Protected(Stored);
        world.Create(World.Certificates.Secret(ClusterCase.Key.Namespace, World.Certificates.First));
        var tls = new RedisClusterTls { SecretName = World.Certificates.SecretName, Mode = TlsMode.Optional };
        var access = new RedisClusterAccess { Type = AccessType.NodePort, Gateway = new() { Image = "slotwise:1" } };
        world.Change(spec => spec with { Tls = tls, Access = access });
        var gateways = new Containers.Gateways(world.Kubernetes);
        world.RunUntil(() => gateways.Serving.Any() && world.Servers[0].Tls.InReplication is not null, within: 300);
        world.Run(20);
        var (passwords, backup) = (Passwords(world), new Backup(world));
        backup.DeleteCluster();

        backup.Restore(order);
        world.RunUntil(() => gateways.Serving.Any() && world.Condition("Ready").Status == "True", within: 300);

        world.AssertWhole(2, 1);
        Assert.Equal(passwords, Passwords(world));
        Assert.All(world.Servers, server => Assert.NotNull(server.Tls.InReplication));
        AssertOwned(world);
    }

    [Fact]
    public void A_copy_in_another_namespace_shares_no_identity_with_the_original()
    {
        var world = Protected(Stored);
        var (original, backup) = (Uid(world), new Backup(world) { IsFromElsewhere = true });
        backup.DeleteCluster();

        backup.Restore("secrets configmaps pods statefulsets");
        world.Wait(30);
        Assert.Empty(world.Redis.Running);
        backup.Restore("resource");
        world.Settle();

        Assert.Equal(4, world.Redis.Running.Count);
        Assert.All(world.Redis.Running, server =>
            Assert.DoesNotContain($"/{original}/", server.Setup.ConfigFile, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(Velero)]
    [InlineData(ResourceLast)]
    public void A_cluster_without_volumes_comes_back_empty_with_its_passwords(string order)
    {
        var world = Protected(spec => spec);
        var (passwords, backup) = (Passwords(world), new Backup(world));
        backup.DeleteCluster();

        backup.Restore(order);
        world.Settle(within: 120);

        world.Forget(SlotSet.Full);
        world.AssertWhole(2, 1);
        Assert.Equal(passwords, Passwords(world));
    }

    [Fact]
    public void Orphans_are_taken_over_without_a_restart_and_then_replaced_without_a_loss()
    {
        var world = new ClusterCase();
        world.Form(ClusterCase.NewCluster(2, 1));
        world.Fill(100);
        var (servers, spec) = (world.Servers, world.Cluster.Spec);
        world.Delete<RedisCluster>(ClusterCase.Key.Name, "Orphan");
        world.Wait(10);

        world.Create(ClusterCase.NewCluster() with { Spec = spec });
        world.Settle();
        Assert.Equal(servers, world.Servers);
        AssertOwned(world);

        world.Change(before => before with { Shards = 3 });
        world.Annotate(RedisClusterAnnotations.Restart.Name, "now");
        world.Settle();
        Assert.All(servers, server => Assert.False(server.IsRunning));
        world.AssertWhole(3, 1);
    }

    /// <summary>The operator has made the first shard when the tool restores the second.</summary>
    [Fact]
    public void Pods_of_two_uids_end_as_one_cluster()
    {
        var world = Protected(Stored);
        var backup = new Backup(world);
        backup.DeleteCluster();
        world.Refuse = write => write is { Kind: "StatefulSet", ObjectName: "orders-1" }
            ? new(System.Net.HttpStatusCode.InternalServerError, new V1Status { Message = "slow" })
            : null;

        backup.Restore("secrets resource statefulsets");
        world.Refuse = null;
        world.Settle();

        world.AssertWhole(2, 1);
    }

    [Theory]
    [InlineData("""{"labels":null}""")]
    [InlineData("""{"annotations":null}""")]
    [InlineData("""{"labels":{"slotwise.dev/cluster":"other"}}""")]
    [InlineData("""{"labels":{"app.kubernetes.io/managed-by":"Helm"}}""")]
    public void The_objects_of_a_stranger_are_left_alone(string metadata)
    {
        var world = Protected(Stored);
        var backup = new Backup(world);
        backup.DeleteCluster();
        backup.Restore("secrets services");
        world.Patch<V1Secret>("orders-auth", $$"""{"metadata":{{metadata}}}""");
        world.Patch<V1Service>("orders", $$"""{"metadata":{{metadata}}}""");
        var before = Versions();

        backup.Restore("resource");
        world.Run(30);

        Assert.Equal(before, Versions());
        var message = world.Condition("Stalled").Message;
        Assert.Contains("spec.auth.passwordSecret", message, StringComparison.Ordinal);
        Assert.Contains("metadata.name", message, StringComparison.Ordinal);
        Assert.DoesNotContain("delete", message, StringComparison.Ordinal);

        (string?, string?) Versions() => (
            world.Caches.Secrets.Get(new("default", "orders-auth"))!.Metadata.ResourceVersion,
            world.Caches.Services.Get(new("default", "orders"))!.Metadata.ResourceVersion);
    }

    [Fact]
    public void A_copy_that_a_user_made_under_another_name_is_left_alone()
    {
        var world = Protected(Stored);
        var secret = world.Caches.Secrets.Get(new("default", "orders-auth"))!;
        var metadata = secret.Metadata with { Name = "mine", OwnerReferences = null, ResourceVersion = null };

        world.Add(secret with { Metadata = metadata with { Uid = null } });
        world.Settle();

        Assert.Empty(world.Caches.Secrets.Get(new("default", "mine"))!.Metadata.OwnerReferences ?? []);
    }

    static RedisClusterSpec Stored(RedisClusterSpec spec) =>
        spec with { Storage = new RedisClusterStorage { Size = "1Gi", WhenDeleted = VolumeRetention.Delete } };

    static ClusterCase Protected(Func<RedisClusterSpec, RedisClusterSpec> change)
    {
        var world = ClusterCase.Formed(2, 1, change);
        world.Change(spec => spec with { Auth = new RedisClusterAuth { Enabled = true, GracePeriod = "0s" } });
        world.Settle();
        return world;
    }

    static string Uid(ClusterCase world) => world.Cluster.Metadata.Uid!;

    static List<string?> Passwords(ClusterCase world) =>
    [
        .. from secret in world.Caches.Secrets.List()
           from key in secret.Data!.Keys
           where key.EndsWith("password", StringComparison.Ordinal)
           select Credentials.Read(secret, key),
    ];

    static void AssertOwned(ClusterCase world)
    {
        var all = world.Caches.Read(ClusterCase.Key);
        IKubernetesObject[] objects =
        [
            .. all.Secrets, .. all.ConfigMaps, .. all.Services, .. all.StatefulSets, .. all.NetworkPolicies,
            .. all.DisruptionBudgets,
        ];
        Assert.All(objects, one => Assert.True(one.Metadata.IsControlledBy(Uid(world))));
    }
}
