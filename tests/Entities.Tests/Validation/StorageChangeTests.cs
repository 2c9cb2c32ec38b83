using Slotwise.Entities.Validation;

namespace Slotwise.Entities.Tests.Validation;

public sealed class StorageChangeTests
{
    static readonly RedisClusterSpec Cache = new() { Shards = 3, Image = "redis:7.0" };

    [Fact]
    public void Storage_stays_once_every_server_has_a_volume()
    {
        Assert.False(RedisClusterValidation.TryValidateChange(Cache, hasVolumes: true, out var errors));

        var error = Assert.Single(errors);
        Assert.Equal(("spec.storage", "absent"), (error.Field, error.Value));
        Assert.Contains("put it back", error.Remedy, StringComparison.Ordinal);
    }

    [Fact]
    public void Storage_is_added_and_taken_back_until_then() => Assert.All(
        [Cache, Cache with { Storage = new() { Size = "1Gi" } }],
        spec => Assert.True(RedisClusterValidation.TryValidateChange(spec, hasVolumes: false, out _)));
}
