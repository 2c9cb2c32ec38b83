using Slotwise.Entities.Validation;

namespace Slotwise.Entities.Tests.Validation;

public sealed class FollowRulesTests
{
    [Theory]
    [InlineData("old-redis", null, null)]
    [InlineData("10.0.0.1:26379", null, null)]
    [InlineData("[fd00::1]:6380", null, null)]
    [InlineData(null, "old", null)]
    [InlineData(null, null, "")]
    [InlineData("old", "old", "")]
    [InlineData(null, "orders", ".cluster")]
    [InlineData("fd00::1:6379", null, ".address")]
    [InlineData("old:0", null, ".address")]
    [InlineData("old:70000", null, ".address")]
    [InlineData(":6379", null, ".address")]
    [InlineData("redis://default:secret@old:6379", null, ".address")]
    [InlineData("old:6379,password=secret", null, ".address")]
    public void A_wrong_source_is_named_without_its_password(string? address, string? cluster, string? field)
    {
        var follow = new RedisClusterFollow { Address = address, Cluster = cluster };
        var spec = new RedisClusterSpec { Shards = 1, Image = "redis:8", Follow = follow };

        RedisClusterValidation.TryValidate(new() { Metadata = new() { Name = "orders" }, Spec = spec }, out var errors);

        Assert.Equal(field is null ? [] : [$"spec.follow{field}"], errors.Select(error => error.Field));
        Assert.DoesNotContain("secret", string.Concat(errors), StringComparison.Ordinal);
    }
}
