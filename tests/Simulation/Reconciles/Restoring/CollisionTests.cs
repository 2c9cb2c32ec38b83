using System.Text;
using Slotwise.Entities;
using Slotwise.Kubernetes.Models;

namespace Slotwise.Simulation.Reconciles.Restoring;

/// <summary>A name in the spec that is one of the operator's own is refused, unless it works.</summary>
public sealed class CollisionTests
{
    [Theory]
    [InlineData(
        """{"auth":{"enabled":true,"passwordSecret":{"name":"orders-credentials"}}}""",
        "spec.auth.passwordSecret.name")]
    [InlineData(
        """{"users":[{"name":"app","passwordSecrets":[{"name":"orders-credentials","key":"operator-password"}]}]}""",
        "spec.users[0].passwordSecrets[0].name")]
    [InlineData("""{"tls":{"secretName":"orders-credentials"}}""", "spec.tls.secretName")]
    [InlineData("""{"auth":{"enabled":true},"tls":{"secretName":"orders-auth"}}""", "spec.tls.secretName")]
    [InlineData("""{"access":{"type":"NodePort"},"tls":{"secretName":"orders-gateway"}}""", "spec.tls.secretName")]
    [InlineData("""{"imagePullSecrets":[{"name":"orders-credentials"}]}""", "spec.imagePullSecrets[0].name")]
    [InlineData(
        """{"podTemplate":{"spec":{"initContainers":[{"name":"redis"}]}}}""",
        "spec.podTemplate.spec.initContainers[0].name")]
    public void A_collision_is_refused_before_anything_is_made(string spec, string field)
    {
        var world = new ClusterCase();
        world.Create(ClusterCase.NewCluster(1));
        world.Patch<RedisCluster>("orders", $$"""{"spec":{{spec}}}""");

        world.Run(5);

        Assert.Equal("InvalidSpec", world.Condition("Stalled").Reason);
        Assert.Contains(field, world.Condition("Stalled").Message, StringComparison.Ordinal);
        Assert.Empty(world.Caches.Secrets.List());
        Assert.Empty(world.Caches.StatefulSets.List());
    }

    [Theory]
    [InlineData("orders-auth")]
    [InlineData("orders-gateway")]
    [InlineData("orders-credentials")]
    public void A_password_that_can_be_there_is_used(string name)
    {
        var world = ClusterCase.Formed(1);
        world.Create(new V1Secret
        {
            Metadata = new V1ObjectMeta { Name = name, NamespaceProperty = "default" },
            Data = new SortedDictionary<string, byte[]> { ["password"] = Encoding.UTF8.GetBytes("mine") },
        });

        world.Change(spec => spec with
        {
            Auth = new() { Enabled = true, PasswordSecret = new() { Name = name }, GracePeriod = "0s" },
        });
        world.Settle();

        Assert.All(world.Servers, server => Assert.True(server.Users!.Has("default", "mine", "~* &* +@all")));
    }

    [Fact]
    public void A_user_may_share_the_generated_password()
    {
        var world = new ClusterCase();

        world.Form(ClusterCase.NewCluster(1, 1, spec => spec with
        {
            Auth = new() { Enabled = true },
            Users = [new() { Name = "app", PasswordSecrets = [new() { Name = "orders-auth" }], Rules = "+ping" }],
        }));

        Assert.All(world.Servers, server => Assert.Contains("app", server.Users!.ClientNames));
    }
}
