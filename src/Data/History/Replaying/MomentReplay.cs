using System.Collections.Concurrent;
using System.IO.Hashing;
using Slotwise.Data.Backups;
using Slotwise.Data.Catalogue;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Rdb;
using Slotwise.Data.Replays;

namespace Slotwise.Data.History.Replaying;

/// <summary>Rebuilds the keys of an archived second in temporary servers, without changing any cluster.</summary>
/// <param name="Hosts">The ways to run a temporary server, tried in this order for each shard.</param>
public sealed record MomentReplay(HistoryMoment Moment, EncryptionKey? Key, IReadOnlyList<FolderHost> Hosts)
{
    public KeyChoice Choice { get; init; } = KeyChoice.None;

    public ReplayLimits Limits { get; init; } = new();

    /// <summary>An ID that all pods of one restore share. If null, the replayed shards stay on local disk.</summary>
    public string? Restore { get; init; }

    public TransferProgress Progress { get; init; } = new();

    internal ScratchSpace Scratch { get => field ??= new ScratchSpace(Limits); init; }

    /// <summary>Replays the shards that may contain selected keys, unless an earlier pod already did.</summary>
    public ReplayedMoment Run(CancellationToken token)
    {
        var slots = Choice.FindPossibleSlots();
        var wanted = Moment.Second.Shards.Where(shard => shard.Cut.AllSlots().Overlaps(slots)).ToList();
        var cache =
            Restore is null ? null : new ReplayedShardCache(Moment.Store, Moment.History.Owner, Identify(), Key);
        var done = new ConcurrentDictionary<int, ReplayedShard>(cache?.Find(token) ?? []);
        var result = new ReplayedMoment(Moment, slots, cache, Scratch);
        try
        {
            if (wanted.FindAll(shard => !done.ContainsKey(Moment.IndexOf(shard))) is [_, ..] left)
            {
                ReplayAll(left, cache, result, done, token);
            }

            result.Finish([.. wanted.Select(shard => (shard, done[Moment.IndexOf(shard)]))], token);
            return Interlocked.Exchange(ref result, null);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw ScratchSpace.OutOfSpace(error.Message, error);
        }
        finally
        {
            result?.Dispose();
        }
    }

    /// <summary>Replays all shards and reads every key, without keeping the result.</summary>
    public VerifiedSecond Verify(CancellationToken token)
    {
        var all = new ConcurrentQueue<(long? Keys, ShardFindings Findings)>();
        try
        {
            new ParallelShardReplay(this, Scratch, token).Run(
                [.. Moment.Second.Shards], CountKeys, (_, keys, findings) => all.Enqueue((keys, findings)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw ScratchSpace.OutOfSpace(error.Message, error);
        }

        var keys = all.All(one => one.Keys is not null) ? all.Sum(one => one.Keys!.Value) : Moment.Keys;
        var warnings = Moment.Warnings.Concat(all.SelectMany(one => one.Findings.Warnings)).Distinct();
        var uncertain = UncertainKeys.Join(all.SelectMany(one => one.Findings.Doubts));
        return new VerifiedSecond(Moment.Id, Moment.At, keys, [.. warnings], uncertain);
    }

    /// <returns>The number of keys, or null if Slotwise cannot parse the server's RDB format.</returns>
    static long? CountKeys(ShardRecipe shard, Func<Snapshot> copy, CancellationToken token)
    {
        using var snapshot = copy();
        using var plain = new ChunkReader(snapshot.Read());
        try
        {
            using var reader = new RdbReader(plain);
            return ReplayedMoment.CountKeys(reader, shard.Cut.AllSlots());
        }
        catch (TransferException error) when (error.Reason == Failure.UnknownFormat)
        {
            return null;
        }
    }

    void ReplayAll(
        List<ShardRecipe> shards,
        ReplayedShardCache? cache,
        ReplayedMoment result,
        ConcurrentDictionary<int, ReplayedShard> done,
        CancellationToken token)
    {
        var expected = Choice.Patterns.Count > 0 ? 0 : shards.Sum(shard => shard.Base.Bytes);
        Scratch.WhyNoStore = cache?.FindObstacle(expected, token);
        if (cache is null || Scratch.WhyNoStore is not null)
        {
            Scratch.AssertFits(expected, expected);
        }

        new ParallelShardReplay(this, Scratch, token).Run(shards, Keep, (shard, file, findings) =>
        {
            var index = Moment.IndexOf(shard);
            done[index] = new ReplayedShard(file, findings);
            if (file.Store == Moment.Store)
            {
                cache!.WriteMetadata(index, done[index], token);
            }
        });

        RdbFile Keep(ShardRecipe shard, Func<Snapshot> copy, CancellationToken stop)
        {
            if (cache is not null && Scratch.WhyNoStore is null)
            {
                try
                {
                    using var first = copy();
                    return cache.Write(Moment.IndexOf(shard), first, stop);
                }
                catch (TransferException error) when (error.Reason == Failure.StoreRefused)
                {
                    // The store may be full by now, so keep the replayed shard on the local disk instead.
                    Scratch.WhyNoStore = error.Message;
                }
            }

            using var snapshot = copy();
            using var plain = new ChunkReader(snapshot.Read());
            return result.KeepOnDisk(
                Moment.NameOf(shard), shard.Base.Bytes, file => FileCodec.Encode(plain, file, key: null));
        }
    }

    string Identify()
    {
        var text = $"{Restore} {Moment.Id} {Choice.Id} {Choice.Slots} {string.Join(' ', Choice.Except)}";
        return $"{XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(text)):x32}";
    }
}

/// <param name="Keys">The number of keys, including those that have expired since.</param>
public sealed record VerifiedSecond(
    string Id, DateTimeOffset At, long Keys, IReadOnlyList<string> Warnings, IReadOnlyList<UncertainKeyGroup> Doubts);
