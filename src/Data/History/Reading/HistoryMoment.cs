using System.IO.Hashing;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.Replays;
using Slotwise.Data.Stores;

namespace Slotwise.Data.History.Reading;

/// <summary>One restorable second of a cluster, or a <see cref="MixedMoment"/>.</summary>
public sealed class HistoryMoment
{
    readonly IStore _store;
    readonly ClusterHistory _history;
    readonly SegmentId _segment;

    internal HistoryMoment(IStore store, ClusterHistory history, SegmentId segment, ArchivedSecond second)
    {
        _store = store;
        _history = history;
        _segment = segment;
        Second = second;
    }

    /// <summary>One word that always leads to the same keys.</summary>
    public string Id => Mix?.Id ?? HistoryNames.OfMoment(_history.Owner, Second.Second, Second.Run);

    public string Cluster => _history.Owner.Name;

    public string Namespace => _history.Namespace;

    public DateTimeOffset At => HistoryTime.Of(Second.Second);

    /// <summary>As the masters counted them then.</summary>
    public long Keys => Second.CountKeys();

    /// <summary>Null for a whole second.</summary>
    public HistoryMix? Mix { get; internal init; }

    internal ClusterHistory History => _history;

    internal ArchivedSecond Second { get; }

    /// <summary>Replays the shards that had the slots, one after the other. The result needs no store.</summary>
    public ReplayedMoment Replay(
        SlotSet slots,
        EncryptionKey? key,
        IReadOnlyList<IReplayHost> hosts,
        TransferProgress progress,
        CancellationToken token)
    {
        var shards = Second.Shards.Where(shard => shard.Cut.AllSlots().Overlaps(slots)).ToList();
        progress.Begin("listing the history");
        var files = new HistoryFiles(_store, _history.Owner, token);
        var segments = files.Trace([.. shards.Select(shard => shard.Base)], _segment);

        // A wrong key shows before the download.
        OpenBase(shards[0].Base, key).Read(plain => plain.ReadByte(), progress: null, token);
        var replayed = new ReplayedMoment(slots, XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(Id)));
        try
        {
            using var streams = new FetchedStreams(shards, key);
            streams.Fetch(_store, segments, progress, token);
            var server = new TemporaryServer(hosts);
            foreach (var (index, shard) in shards.Index())
            {
                var name = $"shard {index + 1} of {shards.Count} at {HistoryTime.Format(At)} ({shard.Cut.Server})";
                progress.Begin($"replaying {name}");
                replayed.Add(name, shard.Cut, server.Replay(name, file => Fill(file, shard, streams), token));
            }

            replayed.Finish(Mix, token);
            return Interlocked.Exchange(ref replayed, null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new TransferException(
                Failure.ReplayFailed,
                $"cannot keep the history in {Path.GetTempPath()} ({error.Message}): free some space, or set TMPDIR",
                error);
        }
        finally
        {
            replayed?.Dispose();
        }

        void Fill(ReplayFile file, ShardRecipe shard, FetchedStreams streams)
        {
            OpenBase(shard.Base, key).Read(file.Add, progress: null, token);
            using var commands = new ChunkReader(streams.Read(shard, token));
            file.Add(commands);
        }
    }

    RdbFile OpenBase(ShardBase stored, EncryptionKey? key) =>
        new(_store, new StoredFile(stored.File, stored.Bytes), key) { Sha256 = stored.Sha256 };
}
