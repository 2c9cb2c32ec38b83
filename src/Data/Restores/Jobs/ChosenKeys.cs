using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Counts, measures and deletes the keys on one running master that a restore has selected.</summary>
sealed class ChosenKeys(Shard shard, KeyChoice choice, CancellationToken token)
{
    const int MaxParallelMasters = 16;

    static readonly TimeSpan LazyFreeTimeout = TimeSpan.FromMinutes(5);

    public static bool AreAll(KeyChoice choice) => choice is { HasPatterns: false, Slots: null or { IsFull: true } };

    public static bool AreAllButExcluded(KeyChoice choice) =>
        choice is { Patterns: [], Slots: null or { IsFull: true } };

    /// <summary>Runs the same work on all masters, and sums the results.</summary>
    public static async Task<long> SumAsync(
        ConnectedCluster cluster, KeyChoice choice, Func<ChosenKeys, long> work, CancellationToken token)
    {
        var working =
            Workers.RunAsync(cluster.Shards, MaxParallelMasters, (one, stop) => work(new(one, choice, stop)), token);
        await cluster.KeepAliveAsync(working, token);
        return (await working).Sum();
    }

    SlotSet Slots => shard.Node.Slots.Intersect(choice.Slots ?? SlotSet.Full);

    public long Count() =>
        choice.HasPatterns ? Scan().Sum(keys => (long)keys.Length) : shard.Master.CountKeys(Slots, token);

    /// <summary>Throws unless this master can hold the restored keys, once those they replace are deleted.</summary>
    /// <returns>The memory that the restored keys need on this master.</returns>
    public long AssertFits(CheckedFiles files)
    {
        var needed = files.MemoryOf(shard.Node.Slots);
        var used = AreAll(choice) ? 0 : shard.Master.Info.UsedMemory - SumReplies(Scan(), ServerCommands.MemoryUsage);
        MemoryFit.AssertFits(shard, files, needed, Math.Max(0, used));
        return needed;
    }

    /// <summary>Deletes key by key, as FLUSHALL would also drop search indexes. Waits until memory is freed.</summary>
    public long Delete()
    {
        // Also delete the temporary keys in which an interrupted attempt was building large values. They match no
        // pattern, but take memory that the restore needs.
        var deleted = SumReplies(Scan(withDrafts: true), key => new("UNLINK", key));
        var platform = shard.Master.Platform;
        var deadline = platform.Now + LazyFreeTimeout;
        while (shard.Master.Query(ServerCommands.Info("memory"), token)["lazyfree_pending_objects"]
            is not (null or "0"))
        {
            if (platform.Now > deadline)
            {
                throw new TransferException(Failure.Interrupted, $"{shard.Master} is still freeing deleted keys");
            }

            platform.Sleep(TimeSpan.FromMilliseconds(10), token);
        }

        return deleted;
    }

    long SumReplies(IEnumerable<byte[][]> batches, Func<byte[], RedisCommand> command) => batches
        .SelectMany(keys => shard.Master.Send([.. keys.Select(command)], token))
        .Sum(reply => shard.Master.Check("a key", reply).TryGetInteger(out var number) ? number : 0);

    IEnumerable<byte[][]> Scan(bool withDrafts = false) =>
        from keys in Slots.IsEmpty ? [] : shard.Master.ScanKeys(1000, token)
        let chosen = Array.FindAll(keys, key => IsInOwnSlot(key) && IsSelected(key, withDrafts))
        where chosen.Length > 0
        select chosen;

    bool IsInOwnSlot(byte[] key) => shard.Node.Slots.Contains(SlotHash.Of(key));

    bool IsSelected(byte[] key, bool withDrafts) =>
        choice.Matches(key) || (withDrafts && ChunkedValueWriter.IsDraft(key));
}
