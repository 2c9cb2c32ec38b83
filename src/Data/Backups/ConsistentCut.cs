using System.Diagnostics;
using Polly;
using Polly.Retry;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Backups;

/// <summary>
/// Makes all shards fork at one consistent point in time. This is verified without clocks: every master reports the
/// same offset in two rounds, so all had these offsets at once, and every snapshot must have its master's offset.
/// Pausing writes only makes success likely.
/// </summary>
sealed class ConsistentCut(ConnectedCluster cluster, CancellationToken token) : IDisposable
{
    /// <summary>The CLIENT PAUSE timeout. If the backup crashes, servers resume at the next tick after it.</summary>
    const int PauseMilliseconds = 40;

    const int MaxAttempts = 10;

    static readonly RedisCommand Pause = new("CLIENT", "PAUSE", PauseMilliseconds, "WRITE");
    static readonly RedisCommand Unpause = new("CLIENT", "UNPAUSE");

    /// <summary>Retries forking all shards while their snapshots are not from the same point in time.</summary>
    static readonly ResiliencePipeline<bool> InconsistencyRetry = new ResiliencePipelineBuilder<bool>()
        .AddRetry(new RetryStrategyOptions<bool>
        {
            ShouldHandle = new PredicateBuilder<bool>().HandleResult(isConsistent => !isConsistent),
            MaxRetryAttempts = MaxAttempts - 1,
            Delay = TimeSpan.Zero,
        })
        .Build();

    /// <summary>The server that each shard's snapshot is taken from.</summary>
    public IReadOnlyList<Server> Sources { get; } = [.. cluster.Shards.Select(SnapshotSources.Choose)];

    public Snapshot[] Snapshots { get; private set; } = [];

    public DateTimeOffset At { get; private set; }

    /// <summary>Why the snapshots are not from the same point in time; null if they are.</summary>
    public string? WhyInconsistent { get; private set; }

    /// <summary>The longest time from sending CLIENT PAUSE to sending CLIENT UNPAUSE.</summary>
    public TimeSpan LongestPause { get; private set; }

    public async Task MakeAsync()
    {
        var attempt = 0;
        var isForked = cluster.Shards.Count > 1
            && await InconsistencyRetry.ExecuteAsync(_ => TryConsistentAsync(attempt++), token);
        if (!isForked)
        {
            await PrepareAsync();
            await ForkAsync();
        }

        await cluster.AssertUnchangedAsync(token);
    }

    public void Dispose() => Array.ForEach(Snapshots, snapshot => snapshot.Dispose());

    static (string?, long) PositionOf(RedisInfo info) => (info.ReplicationId, info.MasterOffset);

    async ValueTask<bool> TryConsistentAsync(int attempt)
    {
        await AwaitSourcesAsync();
        var busy = await FindBusyAsync(attempt);
        await PrepareAsync();
        WhyInconsistent = await TryForkInPauseAsync(busy);
        return WhyInconsistent is null;
    }

    Task AwaitSourcesAsync()
    {
        Dispose();
        return Task.WhenAll(
            cluster.Shards.Zip(Sources, (shard, source) => SnapshotSources.AwaitAsync(shard, source, token)));
    }

    async Task PrepareAsync()
    {
        await AwaitSourcesAsync();
        Snapshots = await Task.WhenAll(Sources.Select(async source =>
            await Snapshot.PrepareAsync(await cluster.ConnectAgainAsync(source, token), token)));
        await cluster.AssertUnchangedAsync(token);
        At = DateTimeOffset.UtcNow;
    }

    /// <summary>
    /// Finds the masters that get writes. Idle ones are not paused, as UNPAUSE could lift another client's pause.
    /// </summary>
    async Task<List<Server>> FindBusyAsync(int attempt)
    {
        const string Changes = "rdb_changes_since_last_save";
        const int PingLength = 14;
        var masters = cluster.Shards.Select(shard => shard.Master).ToList();
        var before = await QueryAllAsync();
        await Task.Delay(100 * (attempt + 1), token);
        var now = await QueryAllAsync();

        // Also compare offsets, as PUBLISH in scripts counts as no change. A master without replicas has no offsets.
        return [.. masters.Where((_, index) => now[index][Changes] != before[index][Changes]
            || now[index].MasterOffset - before[index].MasterOffset > PingLength)];

        Task<RedisInfo[]> QueryAllAsync() => Task.WhenAll(
            masters.Select(master => master.QueryAsync(ServerCommands.Info("persistence", "replication"), token)));
    }

    /// <summary>
    /// Finds the masters that may be unpaused. While a shard has a fork or a full sync, the operator may also pause its
    /// master to throttle writes, so the backup lets its own pause time out there.
    /// </summary>
    async Task<List<Server>> FindUnthrottledAsync(List<Server> busy)
    {
        var query = ServerCommands.Info("persistence", "replication");
        var shards = cluster.Shards.Where(shard => busy.Contains(shard.Master)).ToList();
        var answers = await Task.WhenAll(shards.Select(shard =>
            Task.WhenAll(shard.Replicas.Prepend(shard.Master).Select(server => server.QueryAsync(query, token)))));
        return
        [
            .. from shard in shards.Zip(answers)
               where !shard.Second.Any(info => info.HasFork || info.IsMasterSyncInProgress)
               select shard.First.Master,
        ];
    }

    async Task<string?> TryForkInPauseAsync(List<Server> busy)
    {
        var unthrottled = await FindUnthrottledAsync(busy);
        var paused = Stopwatch.StartNew();
        var limit = Task.Delay(PauseMilliseconds, CancellationToken.None);
        var forking = TryForkTogetherAsync(busy, limit);
        await Task.WhenAny(forking, limit);
        var unpauses = unthrottled.ConvertAll(master => master.RunAsync(Unpause, token));
        LongestPause = busy.Count > 0 && paused.Elapsed > LongestPause ? paused.Elapsed : LongestPause;
        await Task.WhenAll([forking, .. unpauses]);
        return await forking;
    }

    async Task<string?> TryForkTogetherAsync(List<Server> busy, Task limit)
    {
        var positions = await Task.WhenAll(cluster.Shards.Select(async shard =>
        {
            RedisCommand[] pause = busy.Contains(shard.Master) ? [Pause] : [];
            var replies = await shard.Master.SendAsync([.. pause, Shard.Replication], Server.ReplyTimeout, token);
            shard.Master.Check(Pause.Name, replies[0]);
            return PositionOf(Shard.Replication.Read(shard.Master.Check("INFO", replies[^1])));
        }));
        var checks = cluster.Shards.Select(shard => shard.Master).Index().Union(Sources.Index())
            .Select(async one => await ReachesAsync(one.Item, positions[one.Index], limit) ? null : one.Item);
        if ((await Task.WhenAll(checks)).OfType<Server>().FirstOrDefault() is { } late)
        {
            return $"{late} did not reach a stable offset within the pause of {PauseMilliseconds} ms";
        }

        // A master that never had a replica tracks no offset, and gets a new replication ID at this fork. So the
        // position check below fails for it once, and a retry succeeds.
        await ForkAsync();
        return Snapshots.Where((snapshot, index) => snapshot.Position != positions[index]).FirstOrDefault() is { } other
            ? $"{other.Server} did not fork within the pause of {PauseMilliseconds} ms"
            : null;
    }

    async Task<bool> ReachesAsync(Server server, (string?, long) position, Task limit)
    {
        while (PositionOf(await server.QueryAsync(Shard.Replication, token)) != position)
        {
            if (limit.IsCompleted || server.Info.IsMaster)
            {
                return false;
            }
        }

        return true;
    }

    Task ForkAsync()
    {
        Array.ForEach(Snapshots, snapshot => snapshot.Request());
        return Task.Factory.StartNew(
            () => Array.ForEach(Snapshots, snapshot => snapshot.AwaitFork()),
            token,
            TaskCreationOptions.LongRunning,
            TaskScheduler.Default);
    }
}
