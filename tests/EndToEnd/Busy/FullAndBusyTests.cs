using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Busy;

/// <summary>Law 22 on a shard at its maxmemory, under a real memory limit and as many writes as the machine gives.</summary>
public sealed class FullAndBusyTests(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    const string Valkey = "docker.io/valkey/valkey:9.1";

    [Theory(Explicit = true)]
    [InlineData("redis:7.0", false)]
    [InlineData("redis:7.0", true)]
    [InlineData("redis:8.8", false)]
    [InlineData("redis:8.8", true)]
    [InlineData(Valkey, false)]
    [InlineData(Valkey, true)]
    public async Task A_restart_a_drain_a_backup_and_scaling_end_and_lose_nothing(string image, bool hasVolumes)
    {
        var shard = await CreateAsync(image, mebibytes: 512, hasVolumes);
        await CreateClaimAsync(shard.Cluster);
        await shard.FillAsync(ToClaim);
        await shard.UnderWritesAsync($"{image}, volumes {hasVolumes}: restart", shard.RestartAsync);
        await shard.UnderWritesAsync("backup", () => BackUpAsync(shard.Cluster, "busy"));
        await shard.UnderWritesAsync("drain", shard.DrainAsync);
        await shard.UnderWritesAsync("scaling", () => shard.ScaleAsync(2));
        Assert.NotEmpty(shard.Slowed);
    }

    async Task<FullShard> CreateAsync(string image, int mebibytes, bool hasVolumes)
    {
        var cluster = (await CreateNamespaceAsync("busy")).Cluster("cache") with { Image = image, IsSecured = false };
        return new FullShard(cluster, mebibytes, hasVolumes);
    }
}
