using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.State;

public sealed class ReferencedSecretCacheTests
{
    [Fact]
    public void Only_the_named_values_are_kept_and_of_a_password_only_enough_to_refuse_it()
    {
        var spec = new RedisClusterSpec
        {
            Shards = 1,
            Image = "redis:7.0",
            Auth = new() { Enabled = true, PasswordSecret = new() { Name = "all" } },
            Tls = new() { SecretName = "all", CaSecret = new() { Name = "all", Key = "root" } },
        };
        var cluster =
            new RedisCluster { Metadata = new() { Name = "orders", NamespaceProperty = "shop" }, Spec = spec };
        string[] keys = ["ca.crt", "other", "password", "root"];
        var secret = new V1Secret
        {
            Metadata = new() { Name = "all", Annotations = keys.ToDictionary(key => key) },
            Data = keys.ToDictionary(key => key, _ => new byte[100_000]),
        };

        var options = ReferencedSecretCache.OptionsOf(Assert.Single(ReferencedSecretCache.InformersOf(cluster)));
        var kept = options.Transform!(secret);

        Assert.Equal(("shop", "metadata.name=all"), (options.Namespace, options.FieldSelector));
        Assert.Equal(
            [("ca.crt", 100_000), ("password", Credentials.MaxPasswordLength + 1), ("root", 100_000)],
            kept.Data!.Select(value => (value.Key, value.Value.Length)));
        Assert.Null(kept.Metadata.Annotations);
    }
}
