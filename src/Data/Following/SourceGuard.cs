using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>
/// Keeps a source closed after the switch-over. A master of a cluster refuses writes for 2 s after its start, and the
/// guard closes it in that time. So each server has a watcher of its own, which waits for no other server.
/// </summary>
sealed class SourceGuard(Func<SourceAddress> source, Action<string> log, CancellationToken token)
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    readonly HashSet<string> _closed = [];
    volatile Dictionary<string, ServerAddress> _listed = [];
    Task? _watching;

    /// <summary>The RedisCluster that this process has closed, if any.</summary>
    public string? SourceUid { get; set; }

    /// <summary>See <see cref="FollowReport.FoundOpen"/>.</summary>
    public string? FoundOpen { get; private set; }

    public void KeepClosed(SourceFinder finder, int? bar)
    {
        if (bar is null || _watching is { IsFaulted: false })
        {
            return;
        }

        var shards = finder.Find();
        using var gate = new SourceGate(shards, token);
        if (Close(gate, bar.Value))
        {
            _watching = Task.CompletedTask;
        }
        else if (gate.Uid is null && gate.RunIds.Any())
        {
            List(shards);
            _watching = Workers.Start(() => WatchAll(bar.Value));
        }
    }

    void List(IReadOnlyList<SourceShard> shards) =>
        _listed = shards.SelectMany(shard => shard.Servers).DistinctBy(one => one.Name).ToDictionary(one => one.Name);

    bool Close(SourceGate gate, int bar)
    {
        lock (_closed)
        {
            try
            {
                return gate.CloseForGood(bar, _closed, SourceUid, log);
            }
            finally
            {
                FoundOpen = gate.FoundOpen ?? FoundOpen;
            }
        }
    }

    void WatchAll(int bar)
    {
        using var finder = new SourceFinder(source, token);
        var watchers = new Dictionary<string, Task>();
        Repeat(() =>
        {
            watchers = watchers.Where(watcher => !watcher.Value.IsCompleted).ToDictionary();
            foreach (var name in _listed.Keys.Except(watchers.Keys).ToList())
            {
                watchers[name] = Workers.Start(() => Repeat(() => Watch(name, bar)));
            }

            List(finder.Find());
            return true;
        });
    }

    /// <summary>Closes a server, and fails when its process ends.</summary>
    /// <returns>False when the source lists the server no more.</returns>
    bool Watch(string name, int bar)
    {
        if (_listed.TryGetValue(name, out var address))
        {
            using var gate = new SourceGate([address], token);
            Close(gate.Missing is { } missing ? throw missing : gate, bar);
            for (; _listed.ContainsKey(name); token.Sleep(Interval))
            {
                gate.Ping();
            }
        }

        return false;
    }

    void Repeat(Func<bool> round)
    {
        for (var said = ""; !token.IsCancellationRequested; token.WaitHandle.WaitOne(Interval))
        {
            try
            {
                if (!round())
                {
                    return;
                }
            }
            catch (Exception error) when (error is TransferException or OperationCanceledException)
            {
                if (error.Message != said && !token.IsCancellationRequested)
                {
                    log(said = error.Message);
                }
            }
        }
    }
}
