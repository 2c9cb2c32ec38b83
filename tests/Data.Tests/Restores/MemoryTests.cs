namespace Slotwise.Data.Tests;

/// <summary>An import costs a cluster neither its keys nor a server.</summary>
public sealed class MemoryTests : IDisposable
{
    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task Small_values_make_no_room_for_large_ones_that_replace_them()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 0, "--maxmemory-policy", "allkeys-lru");
        await cluster.RunOnAsync(0, "DEBUG", "POPULATE", 1000, "key", 20_000);
        var files = _store.FilesOf(await _store.BackUpAsync(cluster));
        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", "30mb");
        Assert.Equal(1000, (await ReplaceAsync()).Written);
        await cluster.FillAsync(1000);
        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", "10mb");

        await TestStore.FailsAsync(Failure.DoesNotFit, "has room for", ReplaceAsync());

        Assert.Equal(1000, await cluster.CountAsync());

        Task<ImportResult> ReplaceAsync() => new Import(cluster.ListAsync) { Replaces = true }.RunAsync(files, default);
    }

    [Fact]
    public async Task An_import_stops_when_a_master_begins_to_evict()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 0, "--maxmemory-policy", "allkeys-lru");
        await cluster.RunOnAsync(0, "DEBUG", "POPULATE", 500_000);
        var files = _store.FilesOf(await _store.BackUpAsync(cluster));
        await cluster.FlushAsync();
        var looks = 0;
        var import = new Import(async token =>
        {
            // The first look is that of the check.
            await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", looks++ == 0 ? "0" : "4mb");
            return await cluster.ListAsync(token);
        });

        await TestStore.FailsAsync(Failure.DoesNotFit, "has evicted keys", import.RunAsync(files, default));

        Assert.InRange(import.Progress.Keys, 1, 499_999);
    }

    [Fact]
    public async Task A_value_that_goes_in_one_command_needs_room_for_that_command()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await cluster.RunAsync("XADD", "stream", "1-1", "field", new Random(1).GetHexString(8 << 20));
        await _store.BackUpAsync(cluster);
        await cluster.FlushAsync();
        cluster.MemoryLimit = 20 << 20;

        await TestStore.FailsAsync(Failure.DoesNotFit, "while it takes a value", _store.RestoreAsync(cluster));

        Assert.Equal(0, await cluster.CountAsync());
    }

    [Fact]
    public async Task A_value_of_the_loader_that_is_too_long_is_refused_before_the_first_key()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 8.8", 1, 0, "--proto-max-bulk-len", "1mb");
        await using var spare =
            await LocalCluster.StartServerAsync("redis 8.8", "--cluster-enabled", "no", "--dir", _store.Root);
        var value = new byte[2 << 20];
        new Random(1).NextBytes(value);
        var file = _store.Add(TestStore.Rdb([243, 0, 0, 1, 97, 1, 97, 0, 1, 98, 0x80, 0, 0x20, 0, 0, .. value]));
        var import = new Import(cluster.ListAsync) { Loader = new(spare.Endpoint, _store.Root) };

        await TestStore.FailsAsync(Failure.UnsupportedData, "proto-max-bulk-len", import.RunAsync([file], default));

        Assert.Equal(0, await cluster.CountAsync());
    }
}
