using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Rdb;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Writing;

namespace Slotwise.Data.History.Replaying;

/// <summary>Makes the keys of one shard at its cut, in a temporary server.</summary>
/// <param name="name">For messages.</param>
sealed class ShardReplay(string name, ShardRecipe shard, RdbFile baseFile, FetchedStreams streams, KeyChoice choice)
{
    const string Remedy = "restore another time or a backup";

    /// <summary>Redis 8.4 and later replicate the end of a slot move as a command of cluster mode.</summary>
    bool _hasClusterMode = shard.Cut.Server.StartsWith("redis ", StringComparison.Ordinal)
        && !shard.Cut.Server.StartsWith("redis 7.", StringComparison.Ordinal);

    /// <summary>For a history that carries no settings.</summary>
    public string Settings { get; init; } = "";

    /// <inheritdoc cref="ReplicaProcess.MostMemory"/>
    public long? MostMemory { get; init; }

    /// <summary>Gets the unpacked bytes of the base and of the stream as they are replayed.</summary>
    public Action<long> OnBytes { get; init; } = _ => { };

    /// <param name="take">Can ask for the server's copy of its keys, also more than once.</param>
    public (T Taken, ShardFindings Findings) Run<T>(
        IEnumerable<FolderHost> hosts, Func<Func<Snapshot>, CancellationToken, T> take, CancellationToken token) =>
        ReplayHosts.TryEach(hosts, name, Remedy, (host, limit) => Run(host, take, limit), token);

    (T, ShardFindings) Run<T>(FolderHost host, Func<Func<Snapshot>, CancellationToken, T> take, CancellationToken token)
    {
        var doubts = new DoubtfulKeys(choice);
        var log = new ReplayLog();
        var process = new ReplicaProcess(host, log) { HasClusterMode = _hasClusterMode, MostMemory = MostMemory };
        List<string> failed = [];
        try
        {
            var (taken, findings) = process.Run(Replay, token);
            if (failed is not [])
            {
                NameKeysOf(failed, host, doubts, token);
            }

            return (taken, findings with { Doubts = doubts.All });
        }
        catch (ClusterModeException)
        {
            _hasClusterMode = true;
            return Run(host, take, token);
        }

        (T, ShardFindings) Replay(ReplayReplica replica, CancellationToken stop)
        {
            var warnings = Feed(replica, traced: [], doubts, stop);
            process.ReadLog();
            warnings.AddRange(log.Judge(replica.IsOfModule).Select(warning => $"{name}: {warning}"));
            failed = [.. log.Failures.Keys.Where(replica.IsOfModule)];
            var leftOut = choice.HasPatterns ? replica.DeleteUnchosen(choice, shard.Cut.AllSlots()) : 0;
            return (take(replica.Copy, stop), new ShardFindings(warnings, [], leftOut));
        }
    }

    /// <summary>
    /// A server logs no key with an error. So the stream runs once more, with those commands in a script.
    /// </summary>
    void NameKeysOf(List<string> failed, FolderHost host, DoubtfulKeys doubts, CancellationToken token)
    {
        var log = new ReplayLog { OnTraced = (command, key) => doubts.Add($"{command} has failed in the replay", key) };
        var process = new ReplicaProcess(host, log) { HasClusterMode = _hasClusterMode, MostMemory = MostMemory };
        try
        {
            process.Run(Trace, token);
        }
        catch (IOException)
        {
            // The keys are safe, and a warning names the command.
        }

        bool Trace(ReplayReplica replica, CancellationToken stop)
        {
            Feed(replica, failed, doubts, stop);
            process.ReadLog();
            return true;
        }
    }

    /// <returns>Warnings.</returns>
    List<string> Feed(ReplayReplica replica, List<string> traced, DoubtfulKeys doubts, CancellationToken token)
    {
        using var stream = replica.OpenStream();
        var commands = new CommandFilter(stream)
        {
            IsStream = true,
            Traced = traced,
            OnUntimed = doubts.AddUntimed,
            OnEmptiedSlots = _hasClusterMode ? () => { } : () => throw new ClusterModeException(),
        };
        var settings = shard.Settings ?? [new(0, Settings)];
        var refused = replica.Apply(settings[0].Text);
        baseFile.Read(Load, progress: null, token);
        stream.WriteCommand("SELECT", $"{shard.Base.Database}");
        var at = shard.Base.Offset;
        foreach (var change in settings.Skip(1).Where(one => one.Offset < shard.Cut.Offset))
        {
            FeedUntil(Math.Max(at, change.Offset));
            refused.AddRange(replica.Apply(change.Text));
        }

        FeedUntil(shard.Cut.Offset);
        return
        [
            .. commands.ModuleData.Select(CheckedFiles.DescribeModuleData),
            .. refused.Distinct().Select(one => $"the replay could not have the setting {one}: new keys may differ"),
        ];

        bool Load(Stream plain)
        {
            using var reader = new RdbReader(Count(plain));
            replica.Load(reader, module => commands.ModuleData.Add(module));
            return true;
        }

        void FeedUntil(long offset)
        {
            using var part = new ChunkReader(streams.Read(shard, at, offset, token));
            commands.Add(new RdbInput(Count(part)) { IsAppendOnly = true });
            replica.CatchUp(stream);
            at = offset;
        }
    }

    Source Count(Stream stream) => new(buffer =>
    {
        var count = stream.Read(buffer);
        OnBytes(count);
        return count;
    });

    sealed class ClusterModeException : Exception;
}

/// <summary>What the replay of one shard has to say.</summary>
/// <param name="LeftOut">The keys that were not chosen, and that the shard's copy lacks.</param>
sealed record ShardFindings(IReadOnlyList<string> Warnings, IReadOnlyList<KeyDoubt> Doubts, long LeftOut);
