using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Tests.State;

public sealed class ServerVersionTests
{
    /// <summary>
    /// Even where it can read the dump, an older replica skips commands that it does not know and still reports that it
    /// is in sync.
    /// </summary>
    [Theory]
    [InlineData("redis:7.0", "redis:7.0", true)]
    [InlineData("redis:8.0", "redis:7.0", true)]
    [InlineData("redis:7.0", "redis:8.0", false)]
    [InlineData("redis:7.0", "redis:7.2", false)]
    [InlineData("redis:7.4", "redis:8.0", false)]
    [InlineData("redis:8.0", "redis:8.2", false)]
    [InlineData("redis:8.6", "redis:8.8", false)]
    [InlineData("valkey:8.1", "redis:7.2", true)]
    [InlineData("valkey:8.1", "redis:7.4", false)]
    [InlineData("redis:7.2", "valkey:7.2", true)]
    [InlineData("redis:7.2", "valkey:8.1", false)]
    [InlineData("redis:8.0", "valkey:9.0", false)]
    [InlineData("valkey:9.1", "valkey:9.0", true)]
    [InlineData("valkey:9.0", "valkey:9.1", false)]
    [InlineData("valkey:9.0", "redis:8.0", false)]
    [InlineData("valkey:8.1", "valkey:9.0", false)]
    public void A_replica_is_not_older_than_its_master(string replica, string master, bool expected) =>
        Assert.Equal(expected, ServerVersion.FromImage(replica)!.CanReplicate(ServerVersion.FromImage(master)!));

    [Theory]
    [InlineData("redis:8.8", false)]
    [InlineData("valkey:7.2", false)]
    [InlineData("valkey:8.0", true)]
    public void Only_Valkey_8_and_later_tell_replicas_of_open_slots(string image, bool expected) =>
        Assert.Equal(expected, ServerVersion.FromImage(image)!.ReplicatesOpenSlots);

    [Theory]
    [InlineData("docker.io/library/redis:7.2.4-alpine", "Redis 7.2")]
    [InlineData("registry:5000/valkey/valkey:9.0@sha256:abc", "Valkey 9.0")]
    [InlineData("registry:5000/team/cache:latest", null)]
    [InlineData("redis:latest", null)]
    [InlineData("redis:7", "Redis 7.4")]
    [InlineData("redis:8", null)]
    [InlineData("redis@sha256:abc", null)]
    public void The_name_of_an_image_tells_the_version_if_it_is_exact(string image, string? expected) =>
        Assert.Equal(expected, ServerVersion.FromImage(image)?.ToString());
}
