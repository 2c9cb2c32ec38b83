using System.Diagnostics;
using Polly;
using Polly.Retry;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Backups;

/// <summary>
/// Has all shards fork at one moment of the cluster's history. The proof needs no clock: all masters show the same
/// offsets in two rounds, so they had these offsets together, and every copy names its master's offset. The pause of
/// writes only makes that likely.
/// </summary>
sealed class Cut(ConnectedCluster cluster, CancellationToken token) : IDisposable
{
    /// <summary>Servers end the pause by themselves, at their next tick, if the backup dies.</summary>
    const int PauseMilliseconds = 40;

    const int Attempts = 10;

    static readonly RedisCommand Pause = new("CLIENT", "PAUSE", PauseMilliseconds, "WRITE");
    static readonly RedisCommand Unpause = new("CLIENT", "UNPAUSE");

    /// <summary>Repeats the cut while its copies are of different moments.</summary>
    static readonly ResiliencePipeline<bool> InexactRetry = new ResiliencePipelineBuilder<bool>()
        .AddRetry(new RetryStrategyOptions<bool>
        {
            ShouldHandle = new PredicateBuilder<bool>().HandleResult(isExact => !isExact),
            MaxRetryAttempts = Attempts - 1,
            Delay = TimeSpan.Zero,
        })
        .Build();

    /// <summary>The server that copies each shard.</summary>
    public IReadOnlyList<Server> Sources { get; } = [.. cluster.Shards.Select(CopySources.Choose)];

    public Snapshot[] Snapshots { get; private set; } = [];

    public DateTimeOffset At { get; private set; }

    /// <summary>Why the copies are of different moments; null if they are of one.</summary>
    public string? WhyInexact { get; private set; }

    /// <summary>The longest time from asking for a pause to asking for its end.</summary>
    public TimeSpan LongestPause { get; private set; }

    public async Task MakeAsync()
    {
        var attempt = 0;
        var isForked = cluster.Shards.Count > 1
            && await InexactRetry.ExecuteAsync(_ => TryExactAsync(attempt++), token);
        if (!isForked)
        {
            await PrepareAsync();
            await ForkAsync();
        }

        await cluster.AssertUnchangedAsync(token);
    }

    public void Dispose() => Array.ForEach(Snapshots, snapshot => snapshot.Dispose());

    static (string?, long) PlaceOf(RedisInfo info) => (info.ReplicationId, info.MasterOffset);

    async ValueTask<bool> TryExactAsync(int attempt)
    {
        await AwaitSourcesAsync();
        var busy = await FindBusyAsync(attempt);
        await PrepareAsync();
        WhyInexact = await TryInPauseAsync(busy);
        return WhyInexact is null;
    }

    Task AwaitSourcesAsync()
    {
        Dispose();
        return Task.WhenAll(
            cluster.Shards.Zip(Sources, (shard, source) => CopySources.AwaitAsync(shard, source, token)));
    }

    async Task PrepareAsync()
    {
        await AwaitSourcesAsync();
        Snapshots = await Task.WhenAll(Sources.Select(async source =>
            await Snapshot.PrepareAsync(await cluster.ConnectAgainAsync(source, token), token)));
        await cluster.AssertUnchangedAsync(token);
        At = DateTimeOffset.UtcNow;
    }

    /// <summary>A master without writes needs no pause. It may have somebody else's, which UNPAUSE would end.</summary>
    async Task<List<Server>> FindBusyAsync(int attempt)
    {
        const string Changes = "rdb_changes_since_last_save";
        const int PingLength = 14;
        var masters = cluster.Shards.Select(shard => shard.Master).ToList();
        var before = await AskAllAsync();
        await Task.Delay(100 * (attempt + 1), token);
        var now = await AskAllAsync();

        // Messages that scripts publish count as no change, and a master without replicas counts no offsets.
        return [.. masters.Where((_, index) => now[index][Changes] != before[index][Changes]
            || now[index].MasterOffset - before[index].MasterOffset > PingLength)];

        Task<RedisInfo[]> AskAllAsync() => Task.WhenAll(
            masters.Select(master => master.AskAsync(ServerCommands.Info("persistence", "replication"), token)));
    }

    /// <summary>
    /// The masters whose pause may be lifted. While a shard has a fork or a replica that is being copied, the operator
    /// may pause its master too. The backup's pause ends by itself there.
    /// </summary>
    async Task<List<Server>> FindUnpacedAsync(List<Server> busy)
    {
        var question = ServerCommands.Info("persistence", "replication");
        var shards = cluster.Shards.Where(shard => busy.Contains(shard.Master)).ToList();
        var answers = await Task.WhenAll(shards.Select(shard =>
            Task.WhenAll(shard.Replicas.Prepend(shard.Master).Select(server => server.AskAsync(question, token)))));
        return
        [
            .. from shard in shards.Zip(answers)
               where !shard.Second.Any(info => info.HasFork || info.IsMasterSyncInProgress)
               select shard.First.Master,
        ];
    }

    async Task<string?> TryInPauseAsync(List<Server> busy)
    {
        var unpaced = await FindUnpacedAsync(busy);
        var (paused, limit) = (Stopwatch.StartNew(), Task.Delay(PauseMilliseconds, CancellationToken.None));
        var forking = TryForkTogetherAsync(busy, limit);
        await Task.WhenAny(forking, limit);
        var ends = unpaced.ConvertAll(master => master.RunAsync(Unpause, token));
        LongestPause = busy.Count > 0 && paused.Elapsed > LongestPause ? paused.Elapsed : LongestPause;
        await Task.WhenAll([forking, .. ends]);
        return await forking;
    }

    async Task<string?> TryForkTogetherAsync(List<Server> busy, Task limit)
    {
        var places = await Task.WhenAll(cluster.Shards.Select(async shard =>
        {
            RedisCommand[] pause = busy.Contains(shard.Master) ? [Pause] : [];
            var replies = await shard.Master.SendAsync([.. pause, Shard.Replication], Server.AnswerWithin, token);
            shard.Master.Check(Pause.Name, replies[0]);
            return PlaceOf(Shard.Replication.Read(shard.Master.Check("INFO", replies[^1])));
        }));
        var checks = cluster.Shards.Select(shard => shard.Master).Index().Union(Sources.Index())
            .Select(async one => await ReachesAsync(one.Item, places[one.Index], limit) ? null : one.Item);
        if ((await Task.WhenAll(checks)).OfType<Server>().FirstOrDefault() is { } late)
        {
            return $"{late} did not come to rest within the pause of {PauseMilliseconds} ms";
        }

        // A master that never had a replica counts no offsets. It gets a new id here, and passes the next attempt.
        await ForkAsync();
        return Snapshots.Where((snapshot, index) => snapshot.Place != places[index]).FirstOrDefault() is { } other
            ? $"{other.Server} did not fork within the pause of {PauseMilliseconds} ms"
            : null;
    }

    async Task<bool> ReachesAsync(Server server, (string?, long) place, Task limit)
    {
        while (PlaceOf(await server.AskAsync(Shard.Replication, token)) != place)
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
