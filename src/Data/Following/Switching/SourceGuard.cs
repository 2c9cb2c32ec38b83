using System.Collections.Concurrent;
using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Switching;

/// <summary>
/// Keeps a source closed after the switch-over. A master of a cluster refuses writes for 2 s after its start, and the
/// guard closes it in that time. So each server has a watcher of its own, which waits for no other server.
/// </summary>
sealed class SourceGuard(Func<SourceAddress> source, Action<string> log, IPorts ports, CancellationToken token)
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan CountsEvery = TimeSpan.FromSeconds(5);
    static readonly TimeSpan SavesEvery = TimeSpan.FromSeconds(5);

    readonly ConcurrentDictionary<string, bool> _closed = [];
    volatile Dictionary<string, ServerAddress> _listed = [];

    /// <summary>The ids of a cluster's masters; empty for any other source.</summary>
    volatile string[] _masters = [];
    Task? _watching;
    string? _sourceUid;
    DateTimeOffset _countsAt;
    ChosenReading? _reading;
    bool _isShared;

    public WriteCounters Counters { get; } = new(ports, token);

    /// <summary>See <see cref="FollowReport.FoundOpen"/>.</summary>
    public string? FoundOpen { get; private set; }

    /// <param name="sourceUid">The RedisCluster that this process has closed, if the caller knows it.</param>
    public void KeepClosed(SourceFinder finder, int? bar, string? sourceUid)
    {
        _sourceUid ??= sourceUid;
        if (bar is null || _watching is { IsFaulted: false })
        {
            return;
        }

        var shards = finder.Find();
        using var gate = new SourceGate(shards, name: null, ports, token);
        if (gate.Uid is not null)
        {
            _watching = Close(gate, bar.Value) ? Task.CompletedTask : null;
        }
        else if (gate.RunIds.Any())
        {
            List(finder, shards);
            _watching = Workers.Start(() => WatchAll(bar.Value));
        }
    }

    /// <summary>Takes what the switchover knew, so that writes just after it are noticed too.</summary>
    public void Inherit(bool isShared, ChosenReading? reading)
    {
        _isShared |= isShared;
        _reading ??= reading;
    }

    /// <summary>Notes the first write to a source that could not be closed.</summary>
    public void WatchOpen(SourceFinder finder, SlotRouter target)
    {
        if (FoundOpen is not null || ports.Now < _countsAt)
        {
            return;
        }

        _countsAt = ports.Now + CountsEvery;
        var shards = finder.Find();
        var counted = Counters.Look(shards);
        _isShared |= shards[0].Master.Choice.HasPatterns || Counters.HasSeenOtherDatabase;
        if (_isShared ? FindsChosenWrites(shards, counted) : counted == SourceWrites.Seen)
        {
            // The source's address may lead to the promoted cluster by now.
            target.Refresh();
            var what = _isShared ? "had new values in chosen keys" : "counted new writes";
            FoundOpen = Counters.HasSeenAny(target.Masters.Select(master => master.Info.RunId))
                ? null
                : $"the source {what} at {ports.Now:yyyy-MM-dd HH:mm:ss} UTC";
        }
    }

    /// <summary>Other applications go on writing, so the keys are read, for a tenth of the time at most.</summary>
    bool FindsChosenWrites(IReadOnlyList<SourceShard> shards, SourceWrites? counted)
    {
        var began = ports.Now;
        var hasFound = counted != SourceWrites.None
            && _reading?.Compare(shards, check: () => { }, token) == SourceWrites.Seen;
        _reading ??= new ChosenReading(shards, check: () => { }, ports, token);
        _countsAt += 10 * (ports.Now - began);
        return hasFound;
    }

    void List(SourceFinder finder, IReadOnlyList<SourceShard> shards)
    {
        _masters = finder.Mode == "cluster" ? [.. shards.Select(shard => shard.Id)] : [];
        _listed = shards.SelectMany(shard => shard.Servers).DistinctBy(one => one.Name).ToDictionary(one => one.Name);
    }

    /// <returns>Whether nothing is left to do, ever.</returns>
    bool Close(SourceGate gate, int bar)
    {
        try
        {
            var isDue = gate.CloseForGood(bar, _closed.ContainsKey, _sourceUid);
            foreach (var server in gate.Servers)
            {
                if (_closed.TryAdd(server.Info.RunId, true) && isDue)
                {
                    log($"{server} is permanently read-only");
                }
            }

            return !isDue && gate.Missing is null;
        }
        finally
        {
            if (gate.FoundOpen is { } found)
            {
                FoundOpen = found;
            }
        }
    }

    void WatchAll(int bar)
    {
        // Users point the source's Service at the promoted cluster, while clients still know the source's servers.
        using var finder = new SourceFinder(source, ports, token) { KeepsToKnownCluster = true };
        var watchers = new Dictionary<string, Task>();
        Repeat(() =>
        {
            watchers = watchers.Where(watcher => !watcher.Value.IsCompleted).ToDictionary();
            foreach (var name in _listed.Keys.Except(watchers.Keys).ToList())
            {
                watchers[name] = Workers.Start(() => Repeat(() => Watch(name, bar)));
            }

            try
            {
                List(finder, finder.Find());
                return true;
            }
            catch (TransferException) when (_masters is [])
            {
                // Only nodes of a cluster can prove who they are. Other addresses may soon lead to a stranger.
                _listed = [];
                throw;
            }
        });
    }

    /// <summary>Closes a server, and fails when its process ends.</summary>
    /// <returns>False when the source lists the server no more.</returns>
    bool Watch(string name, int bar)
    {
        if (_listed.TryGetValue(name, out var address))
        {
            using var gate = new SourceGate([address], name: null, ports, token);
            gate.AssertComplete();
            if (_masters is [_, ..] masters && !gate.KnowsAny(masters))
            {
                throw new TransferException(Failure.SourceUnreachable, $"{name} is no server of the source any more");
            }

            Close(gate, bar);
            DateTimeOffset? nextSave = ports.Now;
            for (; _listed.ContainsKey(name); ports.Sleep(Interval, token))
            {
                gate.Ping();
                if (ports.Now >= nextSave)
                {
                    nextSave = gate.TrySave() ? null : ports.Now + SavesEvery;
                }
            }
        }

        return false;
    }

    void Repeat(Func<bool> round)
    {
        var news = new News(log);
        for (var goesOn = true; !token.IsCancellationRequested; ports.Rest(Interval, token))
        {
            news.Tell(TransferException.Catch(() => goesOn = round())?.Message);
            if (!goesOn)
            {
                return;
            }
        }
    }
}
