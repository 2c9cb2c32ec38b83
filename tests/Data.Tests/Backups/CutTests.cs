using Slotwise.Data.Rdb;
using Slotwise.Redis;

namespace Slotwise.Data.Tests;

/// <summary>A backup is one moment of the whole cluster, or says that it is not.</summary>
[Collection(nameof(CutTests))]
[CollectionDefinition(nameof(CutTests), DisableParallelization = true)]
public sealed class CutTests : IDisposable
{
    const int MostMissed = 2;

    /// <summary>One in each of three shards.</summary>
    static readonly string[] Keys = ["b", "c", "a"];

    readonly TestStore _store = new();

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData("redis 7.0", 1, 30)]
    [InlineData("valkey 9", 1, 5)]
    [InlineData("redis 7.0", 0, 5)]
    public async Task No_backup_has_a_later_write_without_an_earlier_one(string server, int replicas, int backups)
    {
        await using var cluster = await LocalCluster.StartAsync(server, 3, replicas);
        using var stop = new CancellationTokenSource();
        var round = 0;
        var writer = Task.Run(async () =>
        {
            for (; !stop.IsCancellationRequested; round++)
            {
                foreach (var key in Keys)
                {
                    await cluster.RunAsync("INCR", key);
                }
            }
        });
        await LocalCluster.UntilAsync(() => Task.FromResult(round > 0));

        var missed = 0;
        for (var made = 0; made < backups; made++)
        {
            var acknowledged = round;
            var backup = await _store.BackUpAsync(cluster);

            // A busy machine can miss every pause of a backup. The backup must say so, and another takes its place.
            while (!backup.Consistent && missed++ < MostMissed)
            {
                Assert.Contains("within the pause", backup.WhyInconsistent);
                backup = await _store.BackUpAsync(cluster);
            }

            var counts = _store.FilesOf(backup).Select(file => file.ReadKeys(ReadCounter, null, default)).ToList();

            Assert.True(backup.Consistent, backup.WhyInconsistent);
            Assert.Equal(counts.OrderDescending(), counts);
            Assert.InRange(counts[^1], Math.Max(acknowledged, counts[0] - 1), counts[0]);
        }

        await stop.CancelAsync();
        await writer;
        var copies = (await cluster.Masters.First().ExecuteAsync(ServerCommands.Info("stats")))["sync_full"];
        Assert.Equal(replicas > 0, copies == "1");
    }

    [Fact]
    public async Task A_backup_says_so_when_a_server_forks_too_late()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 2, 1);
        await cluster.RunOnAsync(3, "CONFIG", "SET", "repl-diskless-sync-delay", 1);

        // The delay ends at a full second, which may fall into a pause. So only a marked backup is asked for.
        var making = _store.BackUpAsync(cluster);
        while (!making.IsCompleted || (await making).Consistent)
        {
            making = making.IsCompleted && (await making).Consistent ? _store.BackUpAsync(cluster) : making;
            await cluster.RunAsync("INCR", "a");
            await Task.Delay(2);
            Assert.InRange(Directory.GetDirectories(_store.Root).Length, 0, 5);
        }

        Assert.Contains("within the pause", (await making).WhyInconsistent);
    }

    [Fact]
    public async Task Writes_go_on_when_a_backup_never_ends_its_pause()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 2);
        await cluster.RunOnAsync(1, "ACL", "SETUSER", "default", "-client|unpause");

        // A write between two looks makes the backup pause. Without one, it succeeds and is made again.
        var making = _store.BackUpAsync(cluster);
        for (; !making.IsFaulted; making = making.IsCompletedSuccessfully ? _store.BackUpAsync(cluster) : making)
        {
            await cluster.RunAsync("INCR", "a");
            Assert.InRange(Directory.GetDirectories(_store.Root).Length, 0, 5);
        }

        await TestStore.FailsAsync(Failure.ServerRefused, "CLIENT UNPAUSE", making);
        var replies = await cluster.Masters.Last().ExecuteAsync([new("SET", "a", 1)], TimeSpan.FromSeconds(1), default);
        Assert.Equal([RespValue.Ok], replies);
    }

    [Fact]
    public async Task The_pause_of_an_administrator_outlasts_a_backup()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 2, 1);
        await cluster.RunOnAsync(1, "CLIENT", "PAUSE", 600_000, "WRITE");

        var making = _store.BackUpAsync(cluster);
        while (!making.IsCompleted)
        {
            await cluster.RunAsync("INCR", "b");
        }

        Assert.True((await making).Consistent);
        await Assert.ThrowsAsync<RedisTimeoutException>(() =>
            cluster.Masters.Last().ExecuteAsync([new("SET", "a", 1)], TimeSpan.FromSeconds(0.5), default));
    }

    [Theory]
    [InlineData("redis 7.0", "a replica needs a copy")]
    [InlineData("valkey 9", "a replica needs a copy")]
    [InlineData("redis 7.0", "is shutting down")]
    public async Task A_slow_backup_gives_way(string server, string cause)
    {
        await using var cluster = await LocalCluster.StartAsync(server, 1, 0, "--rdb-key-save-delay", "100000");
        await cluster.FillAsync(5000);
        using var stop = new CancellationTokenSource();
        var backup = _store.NewBackup(cluster);
        var making = backup.RunAsync(stop.Token);
        await LocalCluster.UntilAsync(() => Task.FromResult(backup.Progress.Phase == "copying"));
        await cluster.RunAsync("SET", "later", 1);
        await cluster.RunOnAsync(0, "CONFIG", "SET", "rdb-key-save-delay", 0);

        await using var other = await cluster.Nodes[0].Server.ConnectAsync();
        var command = cause == "is shutting down" ? "SHUTDOWN NOSAVE\r\n"u8.ToArray() : "PSYNC ? -1\r\n"u8.ToArray();
        await other.ExecuteAsync(new RedisCommand("REPLCONF", "listening-port", 6379));
        await other.TakeStream().WriteAsync(command);

        await LocalCluster.UntilAsync(() => Task.FromResult(backup.Progress.Phase != "copying"));
        Assert.Contains(cause, backup.Progress.Phase);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => making);
        Assert.Empty(Directory.GetDirectories(_store.Root));
    }

    [Fact]
    public async Task A_server_without_memory_for_a_fork_is_not_asked_for_one()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0");
        cluster.MemoryLimit = 1 << 20;

        await TestStore.FailsAsync(Failure.NoMemoryForFork, "limits.memory", _store.BackUpAsync(cluster));

        Assert.Equal("0", (await cluster.Masters.First().ExecuteAsync(ServerCommands.Info()))["total_forks"]);
        Assert.Empty(Directory.GetFileSystemEntries(_store.Root));
    }

    [Fact]
    public async Task A_copy_ends_when_writes_bring_its_server_to_the_limit()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 0, "--rdb-key-save-delay", "100000");
        await cluster.FillAsync(5000);
        cluster.MemoryLimit = 40 << 20;
        var backup = _store.NewBackup(cluster);
        var making = backup.RunAsync(default);
        await LocalCluster.UntilAsync(() => Task.FromResult(backup.Progress.Phase == "copying"));

        await cluster.RunAsync("SET", "large", new byte[40 << 20]);

        await TestStore.FailsAsync(Failure.NoMemoryForFork, "writes during the copy", making);
    }

    [Fact]
    public async Task A_replica_that_lags_is_passed_over()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 2);
        await cluster.RunOnAsync(1, "CLIENT", "PAUSE", 600_000, "WRITE");
        await cluster.FillAsync(100);
        await cluster.RunOnAsync(0, "WAIT", 1, 0);

        Assert.Equal(100, (await _store.BackUpAsync(cluster)).Keys);
    }

    [Fact]
    public async Task A_backup_outlasts_the_server_that_it_reads()
    {
        await using var cluster = await LocalCluster.StartAsync("redis 7.0", 1, 1);
        await cluster.FillAsync(5000);
        await cluster.RunOnAsync(1, "CONFIG", "SET", "rdb-key-save-delay", 2000);
        var making = _store.BackUpAsync(cluster);
        await LocalCluster.UntilAsync(() => Task.FromResult(Directory.GetDirectories(_store.Root).Length > 0));

        await Assert.ThrowsAnyAsync<RedisException>(() => cluster.RunOnAsync(1, "SHUTDOWN", "NOSAVE", "NOW"));

        Assert.Equal(5000, (await making).Keys);
        Assert.Single(Directory.GetDirectories(_store.Root));
    }

    static long ReadCounter(RdbReader reader) =>
        reader.NextKey() ? long.Parse(reader.Input.ReadString(new MemoryStream()), provider: null) : 0;
}
