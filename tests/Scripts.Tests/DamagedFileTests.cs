using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>What the start script makes of files on the volume that are broken, unfinished or written by a newer server (law 5).</summary>
public sealed class DamagedFileTests
{
    static readonly (string, string)[] Aof = [("appendonly", "yes")];

    /// <summary>A newer image was tried on the replica and taken back: what that wrote would end this one at every start, and its master has all of it.</summary>
    [Theory]
    [InlineData("dash", "redis", "7.0", "REDIS0099")]
    [InlineData("busybox", "redis", "7.0", "VALKEY080")]
    [InlineData("dash", "redis", "8.0", "VALKEY080")]
    [InlineData("dash", "valkey", "8.1", "VALKEY080")]
    [InlineData("dash", "valkey", "9", "REDIS0013")]
    public async Task A_replica_does_without_what_a_newer_server_wrote(string shell, string product, string version, string signature)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 1, Aof);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        var keys = await cluster.WriteAsync(master, 1000);

        await replica.KillAsync();
        await WriteAsNewerAsync(replica, signature);
        await replica.StartAsync();

        await cluster.SettledAsync();
        Assert.Equal((keys, keys), (await master.KeysAsync(), await replica.KeysAsync()));
        Assert.Contains("this one copies the master orders-0-0", replica.ReadLog(), StringComparison.Ordinal);
    }

    /// <summary>It may be all that there is.</summary>
    [Fact]
    public async Task What_a_newer_server_wrote_stays_where_nobody_else_has_it()
    {
        await using var cluster = await ScriptedCluster.FormAsync("dash", "redis", "7.0", shards: 1, replicas: 1, Aof);
        var (master, replica) = (cluster[0, 0], cluster[0, 1]);
        await cluster.WriteAsync(master, 1000);
        await master.KillAsync();
        await replica.KillAsync();
        var written = await WriteAsNewerAsync(replica, "REDIS0099");

        await replica.StartAsync();
        await Eventually.HoldsAsync("it ends", () => Task.FromResult(replica.ReadLog().Contains("handle RDB format version 99", StringComparison.Ordinal) ? null : "not yet"));

        Assert.True(File.Exists(written));
    }

    [Theory]
    [InlineData("dash")]
    [InlineData("busybox")]
    public async Task One_with_parts_missing_is_set_aside_and_the_replica_takes_over(string shell)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 3, replicas: 1, Aof);
        var master = cluster[0, 0];
        var keys = await cluster.WriteAsync(master, 1000);

        await master.KillAsync();
        File.Delete(Directory.EnumerateFiles(Path.Combine(master.Data, "appendonlydir"), "*.incr.aof").Single());
        await master.StartAsync();

        await master.ReplacedAsync();
        await cluster.SettledAsync();
        Assert.Equal((keys, keys), (await master.KeysAsync(), await cluster[0, 1].KeysAsync()));
        Assert.Single(Directory.EnumerateDirectories(master.Data, "appendonlydir-set-aside-*"));
    }

    /// <summary>A host that lost its power leaves zeros at the end of a file, by which every server would end at every start.</summary>
    [Theory]
    [InlineData("dash", "redis", "7.0", '\0')]
    [InlineData("busybox", "redis", "7.0", 'x')]
    [InlineData("dash", "redis", "8.0", 'x')]
    [InlineData("dash", "valkey", "9", '\0')]
    public async Task One_with_a_damaged_end_is_read_without_it(string shell, string product, string version, char rubbish)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 0, Aof);
        var master = cluster[0, 0];
        var keys = await cluster.WriteAsync(master, 1000);
        await master.RunAsync(ConfigMaps.ProbeScript, "readiness");
        await master.KillAsync();
        await File.AppendAllBytesAsync(Directory.EnumerateFiles(Path.Combine(master.Data, "appendonlydir"), "*.incr.aof").Single(), [.. Enumerable.Repeat((byte)rubbish, 4096)]);

        await master.StartAsync();
        await master.EndedAsync();
        Assert.Contains("Bad file format", master.ReadLog(), StringComparison.Ordinal);
        await master.KillAsync();
        await master.StartAsync();

        await cluster.SettledAsync();
        Assert.Equal(keys, await master.KeysAsync());
        Assert.Contains("the last 4096 bytes of", master.ReadLog(), StringComparison.Ordinal);
        Assert.Equal(rubbish == '\0' ? [] : [4096], Directory.EnumerateFiles(master.Data, "appendonlydir-cut-off-*").Select(kept => new FileInfo(kept).Length));
    }

    /// <summary>After a full copy from its master a server goes on having the file of before until all of the copy is written, and may be the master by then.</summary>
    [Theory]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task One_from_before_a_copy_that_was_not_written_yet_does_not_count(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 3, replicas: 1, [.. Aof, ("appendfsync", "always")]);
        var master = cluster[0, 0];
        var keys = await cluster.WriteAsync(master, 1000);
        var (writing, unfinished) = (ServerCommands.ConfigSet("rdb-key-save-delay", "1000000"), Path.Combine(master.Data, "appendonlydir", "temp-appendonly.aof.incr"));
        await master.AskAsync(writing);
        await master.AskAsync(ServerCommands.ConfigSet("appendonly", "no"));
        await master.AskAsync(ServerCommands.ConfigSet("appendonly", "yes"));
        Assert.True(File.Exists(unfinished));

        await master.KillAsync();
        await master.StartAsync();

        await master.ReplacedAsync();
        await cluster.SettledAsync();
        Assert.Equal((keys, keys), (await master.KeysAsync(), await cluster[0, 1].KeysAsync()));
        await Eventually.HoldsAsync("it is written", () => Task.FromResult(File.Exists(unfinished) ? "not yet" : null));
    }

    /// <summary>It was switched on a moment ago, and its first part was not written yet. No server would read the dump then, and the next one would take its place.</summary>
    [Theory]
    [InlineData("dash", "redis", "7.0")]
    [InlineData("busybox", "redis", "7.0")]
    [InlineData("dash", "redis", "8.0")]
    [InlineData("dash", "valkey", "9")]
    public async Task Where_there_is_none_yet_the_dump_counts(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, product, version, shards: 1, replicas: 0, ("appendonly", "no"));
        var master = cluster[0, 0];
        var keys = await cluster.WriteAsync(master, 1000);
        await master.AskAsync("SAVE");
        await master.AskAsync(ServerCommands.ConfigSet("rdb-key-save-delay", "1000000"));
        await master.AskAsync(ServerCommands.ConfigSet("appendonly", "yes"));
        await master.KillAsync();
        cluster.Configure(master, "appendonly", "yes");

        await master.StartAsync();
        await cluster.SettledAsync();
        Assert.Equal(("redis-restored.conf", keys), (await master.StartedAsync(), await master.KeysAsync()));

        await master.KillAsync();
        await master.StartAsync();
        await cluster.SettledAsync();
        Assert.Equal(("redis.conf", keys), (await master.StartedAsync(), await master.KeysAsync()));
    }

    /// <summary>Has the base of its append-only file say that it is in a format of the future.</summary>
    static async Task<string> WriteAsNewerAsync(ScriptedPod pod, string signature)
    {
        var file = Directory.EnumerateFiles(pod.Data, "*.base.rdb", SearchOption.AllDirectories).Single();
        await using var stream = File.OpenWrite(file);
        await stream.WriteAsync(System.Text.Encoding.ASCII.GetBytes(signature));
        return file;
    }
}
