using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Rdb;
using Slotwise.Data.Replays;
using Slotwise.Data.Restores.Writing;

namespace Slotwise.Data.History.Replaying;

/// <summary>Rebuilds one shard's keys in a temporary server, by replaying up to the sampled offset.</summary>
/// <param name="name">The shard's name in messages.</param>
sealed class ShardReplay(string name, ShardRecipe shard, RdbFile baseFile, FetchedStreams streams, KeyChoice choice)
{
    const string Remedy = "restore another time or a backup";

    /// <summary>
    /// Whether the temporary server runs in cluster mode. Redis 8.4+ replicates the end of a slot migration as a
    /// command that needs it.
    /// </summary>
    bool _hasClusterMode = shard.Cut.Server.StartsWith("redis ", StringComparison.Ordinal)
        && !shard.Cut.Server.StartsWith("redis 7.", StringComparison.Ordinal);

    /// <summary>
    /// Whether the server gets the base as it is, because Slotwise cannot read it. Otherwise the base is converted for
    /// the server's version, and the modules' data outside of keys is left out.
    /// </summary>
    bool _sendsBaseUnchanged;

    /// <summary>The temporary server's settings if the history has not recorded those of the shard's master.</summary>
    public string Settings { get; init; } = "";

    /// <inheritdoc cref="ReplicaProcess.MemoryLimit"/>
    public long? MaxMemory { get; init; }

    /// <summary>Called with the number of uncompressed base and stream bytes as they are replayed.</summary>
    public Action<long> OnBytes { get; init; } = _ => { };

    /// <param name="take">Consumes the result. It may request the server's snapshot more than once.</param>
    public (T Taken, ShardFindings Findings) Run<T>(
        IEnumerable<FolderHost> hosts, Func<Func<Snapshot>, CancellationToken, T> take, CancellationToken token) =>
        ReplayHosts.TryEach(hosts, name, Remedy, (host, limit) => Run(host, take, limit), token);

    (T, ShardFindings) Run<T>(FolderHost host, Func<Func<Snapshot>, CancellationToken, T> take, CancellationToken token)
    {
        var uncertain = new UncertainKeys(choice);
        var log = new ReplayLog();
        var process = new ReplicaProcess(host, log) { HasClusterMode = _hasClusterMode, MemoryLimit = MaxMemory };
        List<string> failed = [];
        try
        {
            var (taken, findings) = process.Run(Replay, token);
            if (failed is not [])
            {
                FindKeysOf(failed, host, uncertain, token);
            }

            return (taken, findings with { Doubts = uncertain.All });
        }
        catch (ClusterModeException)
        {
            _hasClusterMode = true;
            return Run(host, take, token);
        }
        catch (UnreadableBaseException)
        {
            _sendsBaseUnchanged = true;
            return Run(host, take, token);
        }

        (T, ShardFindings) Replay(ReplayReplica replica, CancellationToken stop)
        {
            var warnings = Feed(replica, traced: [], uncertain, stop);
            process.ReadLog();
            warnings.AddRange(log.CheckFailures(replica.IsModuleCommand).Select(warning => $"{name}: {warning}"));
            failed = [.. log.Failures.Keys.Where(replica.IsModuleCommand)];
            var leftOut = choice.HasPatterns ? replica.DeleteUnchosen(choice, shard.Cut.AllSlots()) : 0;
            return (take(replica.Copy, stop), new ShardFindings(warnings, [], leftOut));
        }
    }

    /// <summary>
    /// Finds the keys of failed commands. A server does not log the key with an error, so the stream is replayed again
    /// with those commands wrapped in a script.
    /// </summary>
    void FindKeysOf(List<string> failed, FolderHost host, UncertainKeys uncertain, CancellationToken token)
    {
        var log =
            new ReplayLog { OnTraced = (command, key) => uncertain.Add($"{command} has failed in the replay", key) };
        var process = new ReplicaProcess(host, log) { HasClusterMode = _hasClusterMode, MemoryLimit = MaxMemory };
        try
        {
            process.Run(Trace, token);
        }
        catch (IOException)
        {
            // This second replay only finds the keys of failed commands, and a warning already names the commands.
        }

        bool Trace(ReplayReplica replica, CancellationToken stop)
        {
            Feed(replica, failed, uncertain, stop);
            process.ReadLog();
            return true;
        }
    }

    /// <summary>Sends the shard's RDB snapshot and then its archived commands to the temporary server.</summary>
    /// <returns>Warnings for the user.</returns>
    List<string> Feed(ReplayReplica replica, List<string> traced, UncertainKeys uncertain, CancellationToken token)
    {
        using var stream = replica.OpenStream();
        var commands = new CommandFilter(stream)
        {
            IsReplicationStream = true,
            Traced = traced,
            OnUntimed = uncertain.AddUntimed,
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
            .. refused.Distinct().Select(one => $"the replay could not apply the setting {one}: new keys may differ"),
        ];

        bool Load(Stream plain)
        {
            if (_sendsBaseUnchanged)
            {
                replica.Load(Count(plain).CopyTo);
                return true;
            }

            try
            {
                using var reader = new RdbReader(Count(plain));
                replica.Load(reader, module => commands.ModuleData.Add(module));
                return true;
            }
            catch (TransferException error) when (error.Reason == Failure.UnknownFormat)
            {
                throw new UnreadableBaseException();
            }
        }

        void FeedUntil(long offset)
        {
            using var part = new ChunkReader(streams.Read(shard, at, offset, token));
            commands.Add(new RdbInput(Count(part)) { IsAppendOnly = true });
            replica.CatchUp(stream);
            at = offset;
        }
    }

    SourceStream Count(Stream stream) => new(buffer =>
    {
        var count = stream.Read(buffer);
        OnBytes(count);
        return count;
    });

    sealed class ClusterModeException : Exception;

    sealed class UnreadableBaseException : Exception;
}

/// <summary>The warnings and statistics from the replay of one shard.</summary>
/// <param name="LeftOut">The number of keys that were not selected, and were deleted from the shard's copy.</param>
sealed record ShardFindings(IReadOnlyList<string> Warnings, IReadOnlyList<UncertainKeyGroup> Doubts, long LeftOut);
