using System.Diagnostics;
using Slotwise.Reconcilers.Fencing;
using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Tools.Tests.Load;

/// <summary>The time for which a promotion waits, held against the fence of real servers.</summary>
[Trait("Needs", "Linux")]
public sealed class SaturatedFenceTests
{
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [Theory(Explicit = true)]
    [Trait("Needs", "Time")]
    [InlineData("redis", "7.0", 10, "0.6")]
    [InlineData("redis", "8.8", 100, "0.06")]
    [InlineData("valkey", "9", 10, "0.6")]
    public async Task A_saturated_master_writes_beyond_the_usual_time_but_not_beyond_the_measured_one(
        string product, string version, int hz, string commandSeconds)
    {
        await using var master = await StartAsync();
        await using var replica = await StartAsync("--replicaof", "127.0.0.1", $"{master.Endpoint.Port}");
        await using var client = await master.ConnectAsync();
        await using var atReplica = await replica.ConnectAsync();
        await using var slow = await master.ConnectAsync();
        await AwaitWritesAsync();
        using var stop = new CancellationTokenSource();
        var load = Task.Run(async () =>
        {
            while (!stop.IsCancellationRequested)
            {
                await RunAsync(slow, new("DEBUG", "SLEEP", commandSeconds));
            }
        });

        var times = new ResponseTimes();
        for (var probe = 0; probe < 15; probe++)
        {
            await Task.Delay(200);
            var took = Stopwatch.StartNew();
            var info = ServerCommands.Info("server");
            var answer = await RunAsync(client, info);
            times.Add(took.Elapsed, info.Read(answer));
        }

        // The worst moment for a cut is right after a count, and the fence opens at one.
        await SilenceReplicaAsync();
        await AwaitWritesAsync();
        var writtenFor = await SilenceReplicaAsync();
        await stop.CancelAsync();
        await load;

        Assert.InRange(writtenFor, Fence.StopsWritesWithin, times.FenceClosesWithin);

        Task<RedisServer> StartAsync(params string[] more) => RedisServer.StartAsync(
            [.. ServerPrograms.Find(product, version).Server, RedisServer.ConfigFile],
            [
                "--cluster-enabled", "no", "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0",
                "--min-replicas-to-write", "1", "--min-replicas-max-lag", "1", "--hz", $"{hz}", .. more,
            ]);

        async Task<bool> WritesAsync() => !(await RunAsync(client, new("INCR", "a"))).IsError;

        async Task AwaitWritesAsync()
        {
            using var limit = new CancellationTokenSource(Patience);
            while (!await WritesAsync())
            {
                await Task.Delay(20, limit.Token);
            }
        }

        async Task<TimeSpan> SilenceReplicaAsync()
        {
            var silent = Stopwatch.StartNew();
            var sleeping = RunAsync(atReplica, new("DEBUG", "SLEEP", 12));
            var last = TimeSpan.Zero;
            while (silent.Elapsed < Patience && await WritesAsync())
            {
                last = silent.Elapsed;
            }

            await sleeping;
            return last;
        }
    }

    static async Task<RespValue> RunAsync(RedisConnection server, RedisCommand command) =>
        (await server.ExecuteAsync([command], Patience, default))[0];
}
