using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Busy;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Memory;

/// <summary>A test of one shard under a real memory limit.</summary>
public abstract class MemoryTest(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    /// <summary>Debian's build, which cannot defragment, and has the largest buffers for each connection.</summary>
    protected const string Redis7 = "redis:7.0";

    protected const string Redis8 = "redis:8.8";

    /// <summary>Valkey 9.1.0, on which the guard leaves defragmentation off, as it can crash the server.</summary>
    protected const string Valkey = "docker.io/valkey/valkey:9.1";

    protected static void Print(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    private protected static async Task<bool> HasEventAsync(FullShard shard, string reason) =>
        await shard.KubectlAsync("get", "events", "--field-selector", $"reason={reason}", "-o", "name") != "";

    private protected static Task AwaitEventAsync(FullShard shard, string reason) =>
        EventuallyAsync($"an event {reason}", async () => await HasEventAsync(shard, reason) ? null : "there is none");

    private protected async Task<FullShard> CreateAsync(
        string image, int mebibytes, string policy = "allkeys-lru", string config = "", params string[] more)
    {
        var cluster = (await CreateNamespaceAsync("memory")).Cluster("cache") with { Image = image, IsSecured = false };
        var shard = new FullShard(cluster, mebibytes, hasVolumes: false);
        await shard.ApplyAsync(config, more, policy);
        return shard;
    }
}
