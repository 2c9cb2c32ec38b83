using System.IO.Compression;
using Slotwise.Redis;

namespace Slotwise.Data.Tests;

/// <summary>Bad files change nothing, and interrupted restores go on.</summary>
public sealed class ImportTests : IDisposable
{
    static readonly byte[] First = TestStore.Rdb([0, 1, .. "k"u8, 5, .. "first"u8]);
    static readonly byte[] Second = TestStore.Rdb([0, 1, .. "k"u8, 6, .. "second"u8]);

    /// <summary>A hash with key metadata, which Redis 8.8 knows and Slotwise does not.</summary>
    static readonly byte[] Unknown = TestStore.Rdb(
        [252, .. BitConverter.GetBytes(Contents.Future), 243, 0, 4, 1, .. "h"u8, 1, 1, .. "f"u8, 1, .. "v"u8]);

    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Fact]
    public async Task No_key_is_written_while_any_file_is_bad()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        (byte[] File, Failure Reason, string Words)[] cases =
        [
            (Second[..^12], Failure.BadFile, "cut short"),
            (Gzip(Second)[..20], Failure.BadFile, "the file"),
            ([.. Second[..^1], 1], Failure.BadFile, "wrong checksum"),
            ([.. Second[..9], 99, .. Second[10..]], Failure.BadFile, "wrong checksum"),
            ([], Failure.BadFile, "no RDB"),
            ([.. "<html>"u8], Failure.BadFile, "no RDB"),
            ([.. "SLOTENC1"u8], Failure.BadFile, "cannot be unpacked"),
            ([.. Second, .. "*1\r\n"u8], Failure.BadFile, "append-only"),
            (TestStore.Rdb([254, 3, 0, 1, 1, 1, 1]), Failure.UnsupportedData, "database 3"),
            (TestStore.Rdb([24, 1, 1]), Failure.UnsupportedData, "fields with TTLs"),
            (Unknown, Failure.UnknownFormat, "type 243"),
        ];

        foreach (var (file, reason, words) in cases)
        {
            await TestStore.FailsAsync(reason, words, RunAsync(new Import(cluster.ListAsync), First, file));
        }

        Assert.Equal(0, await cluster.CountAsync());
    }

    [Fact]
    public async Task A_key_is_overwritten_only_on_request()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");

        var result = await RunAsync(new Import(cluster.ListAsync), Gzip(First), Second);
        Assert.Equal((1, 1, "first"), (result.Written, result.Kept, (await cluster.RunAsync("GET", "k")).AsText()));

        await RunAsync(new Import(cluster.ListAsync) { Replaces = true }, Second);
        Assert.Equal("second", (await cluster.RunAsync("GET", "k")).AsText());
    }

    [Fact]
    public async Task A_hash_of_a_release_candidate_keeps_its_TTL()
    {
        await using var cluster = await LocalCluster.StartAsync("valkey 9");
        var expiry = Enumerable.Reverse(BitConverter.GetBytes(Contents.Future));

        await RunAsync(new Import(cluster.ListAsync), TestStore.Rdb([22, 1, 104, 1, 0x81, .. expiry, 1, 102, 1, 118]));

        Assert.Equal(
            $"{Contents.Future}", (await cluster.RunAsync("HPEXPIRETIME", "h", "FIELDS", 1, "f")).Items[0].AsText());
    }

    [Fact]
    public async Task A_server_loads_what_the_reader_does_not_know()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 8.8");
        await using var spare =
            await LocalCluster.StartServerAsync("redis 8.8", "--cluster-enabled", "no", "--dir", _store.Root);

        await RunAsync(new Import(cluster.ListAsync) { Loader = new(spare.Endpoint, _store.Root) }, Unknown, First);

        Assert.Equal("v", (await cluster.RunAsync("HGET", "h", "f")).AsText());
        Assert.Equal($"{Contents.Future}", (await cluster.RunAsync("PEXPIRETIME", "h")).AsText());
        Assert.Equal(2, await cluster.CountAsync());
    }

    [Fact]
    public async Task What_does_not_fit_is_refused_before_the_first_key()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        await cluster.FillAsync(40_000);
        var backup = await _store.BackUpAsync(cluster);
        var used = (await cluster.Masters.First().ExecuteAsync(ServerCommands.Info())).UsedMemory;
        await cluster.FlushAsync();

        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", used * 8 / 10);
        await TestStore.FailsAsync(Failure.DoesNotFit, "has room for", _store.RestoreAsync(cluster));
        Assert.Equal(0, await cluster.CountAsync());

        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", used * 13 / 10);
        Assert.Equal(40_000, (await _store.RestoreAsync(cluster))!.Written);

        // An import that is run again needs no room for the keys that it has written.
        Assert.Equal(40_000, (await new Import(cluster.ListAsync).RunAsync(_store.FilesOf(backup), default)).Kept);

        await cluster.FlushAsync();
        await cluster.RunOnAsync(0, "CONFIG", "SET", "maxmemory", used * 96 / 100, "maxmemory-policy", "allkeys-lru");
        Assert.Contains("evicted", Assert.Single((await _store.RestoreAsync(cluster))!.Warnings));
    }

    [Fact]
    public async Task Half_a_restore_goes_on_with_its_own_source_and_a_whole_one_never_runs_again()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0");
        await using var target = await LocalCluster.StartAsync("redis 7.0", 2);
        await source.FillAsync(1000);
        await _store.BackUpAsync(source);
        await target.RunOnAsync(1, "ACL", "SETUSER", "default", "resetkeys", "~key:1*");
        await TestStore.FailsAsync(Failure.ServerRefused, "NOPERM", _store.RestoreAsync(target));
        await target.RunOnAsync(1, "ACL", "SETUSER", "default", "allkeys");
        Assert.InRange(await target.CountAsync(), 1, 999);
        await target.RunAsync("SET", "slotwise-draft:{1}:abandoned", "half", "EX", 120);
        await source.FillAsync(1500);
        var later = await _store.BackUpAsync(source);

        await TestStore.FailsAsync(Failure.SourceChanged, later.Id, _store.RestoreAsync(target, later.Id));
        var other = await _store.NewBackup(source, TestStore.Owner with { Name = "other" }).RunAsync(default);
        await TestStore.FailsAsync(Failure.SourceChanged, other.Id, _store.RestoreAsync(target, of: "other"));
        var resumed = await _store.RestoreAsync(target);
        Assert.Equal((1000, 1000, 0), (await target.CountAsync(), resumed!.Written, resumed.Kept));

        await target.RunAsync("DEL", "key:1");
        Assert.Null(await _store.RestoreAsync(target));
        Assert.Equal(999, await target.CountAsync());
    }

    [Fact]
    public async Task Keys_that_a_failover_loses_are_written_again()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 1);
        await cluster.FillAsync(1000);
        await _store.BackUpAsync(cluster);
        await cluster.FlushAsync();
        await cluster.RunOnAsync(0, "WAIT", 1, 0);
        await cluster.RunOnAsync(0, "ACL", "SETUSER", "default", "-psync", "-sync");
        await cluster.RunOnAsync(0, "CLIENT", "KILL", "TYPE", "replica");
        var restoring = _store.RestoreAsync(cluster);
        await LocalCluster.UntilAsync(async () => await cluster.CountAsync() == 1000);

        await cluster.Nodes[0].Server.KillAsync();
        await cluster.RunOnAsync(1, "CLUSTER", "FAILOVER", "TAKEOVER");
        await restoring;

        Assert.Equal("1000", (await cluster.RunOnAsync(1, "DBSIZE")).AsText());
    }

    static byte[] Gzip(byte[] plain)
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.Fastest))
        {
            gzip.Write(plain);
        }

        return packed.ToArray();
    }

    Task<ImportResult> RunAsync(Import import, params byte[][] files) =>
        import.RunAsync([.. files.Select(_store.Add)], default);
}
