using System.Text;
using Slotwise.Data.Files;
using Slotwise.Data.Replays;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.Data.Tests;

/// <summary>An import brings all keys of its input, or says what is missing and why (law 16).</summary>
public sealed class PartialInputTests : IDisposable
{
    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("redis 7.0")]
    [InlineData("valkey 9")]
    public async Task The_base_of_an_append_only_file_never_comes_without_the_later_writes(string server)
    {
        await using var old = await LocalCluster.StartSingleAsync(server, 0, "--dir", _store.Root);
        await using var cluster = await LocalCluster.StartAsync(server);
        await old.FillAsync(400);
        await old.RunAsync("CONFIG", "SET", "appendonly", "yes", "appendfsync", "always");
        await LocalCluster.UntilAsync(async () => !(await old.InfoAsync(0)).IsAofBehind);
        var folder = Path.Combine(_store.Root, "appendonlydir");
        var start = Directory.GetFiles(folder, "*.rdb").Single();
        Assert.Equal(400, (await ImportAsync(cluster, start)).Written);
        await cluster.FlushAsync();

        await old.FillAsync(1000);
        File.Copy(start, $"{_store.Root}/renamed.rdb");

        await TestStore.FailsAsync(Failure.BadFile, "only a part", ImportAsync(cluster, "renamed.rdb"));
        Assert.Equal(0, await cluster.CountAsync());
        Assert.Equal(1000, (await ImportAsync(cluster, start)).Written);
        var ofDump = await ImportAsync(cluster, await SaveAsync(old, node: 0));
        Assert.Contains("beside an append-only file", Assert.Single(ofDump.Warnings));
        var ofBoth = await ImportAsync(cluster, "dump.rdb", "appendonlydir");
        Assert.StartsWith("dump.rdb was left out", Assert.Single(ofBoth.Warnings));
    }

    [Fact]
    public async Task Of_the_dumps_of_a_master_and_its_replica_only_the_newest_counts()
    {
        await using var old = await LocalCluster.StartSingleAsync("redis 7.0", replicas: 1);
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await old.FillAsync(40_000);
        await old.RunAsync("WAIT", 1, 0);
        var older = await SaveAsync(old, node: 1);
        await old.RunAsync("DEL", "key:1");
        await old.RunAsync("SET", "key:2", "new");
        await cluster.RunAsync("CONFIG", "SET", "maxmemory", "14mb");

        var result = await ImportAsync(cluster, older, await SaveAsync(old, node: 0));

        Assert.Equal((39_999, "new"), (await cluster.CountAsync(), $"{await cluster.RunAsync("GET", "key:2")}"));
        Assert.StartsWith($"{older} was left out", Assert.Single(result.Warnings));

        await Task.WhenAll(old.FlushAsync(), cluster.FlushAsync());
        Assert.Equal(40_000, (await ImportAsync(cluster, older, await SaveAsync(old, node: 0))).Written);
    }

    [Fact]
    public async Task Files_of_unknown_origin_that_share_keys_are_named()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var files = "aab".Select(key => _store.Add(TestStore.Rdb(0, 1, (byte)key, 1, 1)).Stored.Name).ToArray();

        var result = await ImportAsync(cluster, files);

        Assert.StartsWith($"{files[0]} and {files[1]} share keys", Assert.Single(result.Warnings));
    }

    [Fact]
    public async Task A_refused_value_is_named_by_its_key_and_what_was_written_is_counted()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        var good = Enumerable.Range(10_000, 20_000)
            .SelectMany(number => (byte[])[0, 5, .. Encoding.ASCII.GetBytes($"{number}"), 1, 1]);
        byte[] setWithTwins = [2, 4, .. "bad\n"u8, 2, 1, .. "x"u8, 1, .. "x"u8];
        var import = new Import(cluster.ListAsync);
        Assert.Equal("no key was written", await import.DescribeLeftoversAsync());

        var importing = import.RunAsync([_store.Add(TestStore.Rdb([.. good, .. setWithTwins]))], default);

        await TestStore.FailsAsync(Failure.UnsupportedData, "a key (namely \"bad\\x0a\")", importing);
        Assert.Contains("had 0 keys, and has 20,000 now", await import.DescribeLeftoversAsync());
    }

    static async Task<string> SaveAsync(LocalCluster cluster, int node)
    {
        await cluster.RunOnAsync(node, "SAVE");
        var directives = await cluster.Nodes[node].Connection.ExecuteAsync(ServerCommands.ConfigGet("dir"));
        return $"{directives["dir"]}/dump.rdb";
    }

    async Task<ImportResult> ImportAsync(LocalCluster cluster, params string[] files)
    {
        var import = new Import(cluster.ListAsync);
        using var input = new InputFiles(key: null, import.Progress, default);
        Array.ForEach(files, name => input.Add(_store.Store, name));
        return await import.RunAsync(input.Finish([new ProcessHost(ServerPrograms.Default)]), default);
    }
}
