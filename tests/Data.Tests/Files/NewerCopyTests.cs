using System.Text;

namespace Slotwise.Data.Tests.Files;

/// <summary>Of a master and its replica the newer copy counts, also where no file has an offset.</summary>
public sealed class NewerCopyTests : FilesTest
{
    static readonly DateTime Noon = new(2026, 1, 1, 12, 0, 0, DateTimeKind.Utc);

    [Fact(Explicit = true)]
    public async Task The_folders_of_a_whole_cluster_give_each_shard_once()
    {
        await using var old = await LocalCluster.StartAsync("redis 7.0", 2, 1);
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await Task.WhenAll(Enumerable.Range(0, 4).Select(node => RewriteAsync(old, node)));
        await old.FillAsync(100);
        foreach (var shard in (int[])[0, 1])
        {
            await old.RunOnAsync(shard, "WAIT", 1, 0);
            await old.RunOnAsync(2 + shard, "PING");
            await CopyAsync(old, 2 + shard, $"all/a-replica-{shard}");
        }

        await old.RunAsync("DEL", "key:1");
        await CopyAsync(old, 0, "all/master-0");
        await CopyAsync(old, 1, "all/master-1");

        var result = await ImportAsync(cluster, "all");

        await AssertSameAsync(old, cluster);
        Assert.Equal((99, 0), (result.Written, result.Kept));
        Assert.Contains("other shards with 8,192 slots", (await ImportAsync(cluster, "all/master-0")).Warnings[0]);
    }

    [Fact]
    public async Task Without_a_cluster_the_commands_decide_then_the_times_and_else_the_user()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        PutLog("a", Sets(100), seconds: 60);

        PutLog("b", [.. Sets(100), "DEL key:1"], seconds: 0);
        await AssertChoiceAsync(cluster, 99, "has its last writes and later ones");

        PutLog("b", Sets(100).Reverse(), seconds: 60);
        await AssertChoiceAsync(cluster, 100, "has the same keys and values");

        PutLog("b", Sets(98, "new"), seconds: 90);
        await AssertChoiceAsync(cluster, 98, "by its keys and its time");

        PutLog("b", Sets(98, "new"), seconds: 61);
        await RefusesAsync(cluster, "all", "It is unknown which is newer");

        PutLog("b", Sets(9, "new"), seconds: 90);
        await AssertChoiceAsync(cluster, 100, "share keys");

        PutLog("a", [.. Sets(300).Reverse(), .. Sets(50)], seconds: 0);
        PutLog("b", [.. Sets(50), "SET own 1"], seconds: 90);
        await AssertChoiceAsync(cluster, 301, "share keys");
    }

    [Fact]
    public async Task A_former_master_loses_to_its_successor_and_keys_of_other_shards_stay_behind()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        PutLog("a", ["SET b old", "SET c old"], seconds: 90);
        PutLog("b", ["SET b new", "SET a half"], seconds: 0);
        foreach (var (folder, epoch) in (IEnumerable<(string, int)>)[("a", 1), ("b", 3)])
        {
            Put($"all/{folder}/nodes.conf", Encoding.ASCII.GetBytes($"""
                {new string('a', 40)} :0@0 myself,master - 0 0 {epoch} connected 0-9999
                {new string('b', 40)} :0@0 master - 0 0 2 connected 10000-16383
                """));
        }

        var result = await ImportAsync(cluster, "all");

        Assert.StartsWith("nodes.conf names other shards", result.Warnings[0]);
        Assert.StartsWith("1 key of all/b/appendonly.aof stayed behind", result.Warnings[1]);
        Assert.Equal(1, await cluster.CountAsync());
        Assert.Equal("new", $"{await cluster.RunAsync("GET", "b")}");
    }

    void PutLog(string folder, IEnumerable<string> commands, int seconds) =>
        File.SetLastWriteTimeUtc(PathOf(Put($"all/{folder}/appendonly.aof", Aof(commands))), Noon.AddSeconds(seconds));

    async Task AssertChoiceAsync(LocalCluster cluster, int keys, string words)
    {
        Assert.Contains(words, string.Concat((await ImportAsync(cluster, "all")).Warnings));
        Assert.Equal(keys, await cluster.CountAsync());
    }
}
