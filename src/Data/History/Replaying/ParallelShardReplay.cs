using System.Collections.Concurrent;
using Slotwise.Data.Backups;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Reading;
using Slotwise.Data.Replays;

namespace Slotwise.Data.History.Replaying;

/// <summary>
/// Replays as many shards in parallel as the limits allow. A lane is one of these parallel workers. Only the streams of
/// one group of shards are on disk at a time.
/// </summary>
sealed class ParallelShardReplay(MomentReplay replay, ScratchSpace scratch, CancellationToken token)
{
    /// <summary>The memory that this process needs per shard replayed in parallel, including upload buffers.</summary>
    const long MemoryOfLane = 32 << 20;

    const long EmptyServer = 16 << 20;
    const long MinGroupBytes = 32 << 20;

    /// <summary>
    /// A safety factor on the disk space estimated for the next shards' replication streams, which may compress worse
    /// than those downloaded before.
    /// </summary>
    const double Margin = 1.25;

    readonly HistoryMoment _moment = replay.Moment;

    public delegate T Take<out T>(ShardRecipe shard, Func<Snapshot> copy, CancellationToken token);

    /// <summary>Replays the shards in temporary servers, as many in parallel as the limits allow.</summary>
    /// <param name="onDone">Called with each shard's result as soon as it is ready.</param>
    public void Run<T>(List<ShardRecipe> shards, Take<T> take, Action<ShardRecipe, T, ShardFindings> onDone)
    {
        replay.Progress.Begin("listing the history");
        var segments = _moment.ListRequiredSegments(shards, token);

        // This reads a shard's RDB snapshot, so a wrong encryption key is detected before the streams are downloaded.
        var lanes = CountLanes(shards);
        var ratio = 1.0;

        // Start with the longest stream, so that a lack of disk space is detected early.
        var left = new Queue<ShardRecipe>(shards.OrderByDescending(shard => shard.MeasureStream()));
        while (left.Count > 0)
        {
            var group = TakeGroup(left, lanes, ratio, segments.Sum(segment => segment.Size));
            var plain = group.Sum(shard => shard.MeasureStream());
            var since = group.Min(shard => shard.Base.Since);
            var needed = segments.FindAll(segment => HistoryNames.FindStamp(segment.Name) > since);
            using var streams = new FetchedStreams(group, replay.Key, scratch);
            streams.Fetch(_moment.Store, needed, replay.Progress, token);
            ratio = Math.Min(1, Margin * streams.Length / Math.Max(1, plain));

            var done = shards.Count - left.Count;
            var which = group.Count == 1 ? $"shard {done}" : $"shards {done - group.Count + 1} to {done}";
            var bytes = plain + group.Sum(one => one.Base.PlainBytes);
            replay.Progress.Begin($"replaying {which} of {shards.Count}", bytes);
            var outgrown = RunInParallel(group, lanes, (shard, lane, memory, stop) =>
            {
                var (taken, findings) = Prepare(shard, streams, memory)
                    .Run(replay.Hosts.Select(host => host.ForLane(lane)), (copy, end) => take(shard, copy, end), stop);
                onDone(shard, taken, findings);
            });
            lanes = outgrown ? 1 : lanes;
        }
    }

    List<ShardRecipe> TakeGroup(Queue<ShardRecipe> left, int lanes, double ratio, long allSegments)
    {
        var limits = replay.Limits;
        var largest = _moment.Second.Shards.Max(shard => shard.Base.PlainBytes);
        var budget = limits.ConfiguredScratch
            ?? Math.Max(MinGroupBytes, Math.Min(2 * largest, limits.RequestedScratch ?? long.MaxValue));
        List<ShardRecipe> group = [left.Dequeue()];
        while (left.TryPeek(out var next)
            && Math.Min(allSegments, ratio * group.Append(next).Sum(shard => shard.MeasureStream())) is var size
            && (size <= budget || (group.Count < lanes && size <= limits.RequestedScratch)))
        {
            group.Add(left.Dequeue());
        }

        return group;
    }

    /// <summary>
    /// Replays a group in parallel. A shard's growth after its base is unknown, so one that exceeds its share of the
    /// memory is replayed again on its own.
    /// </summary>
    /// <returns>Whether any shard exceeded its share.</returns>
    bool RunInParallel(List<ShardRecipe> group, int lanes, Action<ShardRecipe, int, long?, CancellationToken> run)
    {
        lanes = Math.Min(lanes, group.Count);
        var share = lanes == 1 ? null : replay.Limits.Memory * 8 / 10 / lanes;
        var free = new ConcurrentQueue<int>(Enumerable.Range(0, lanes));
        var fitted = Workers.RunAsync(group, lanes, TryRun, token).Await();
        foreach (var shard in group.Where((_, index) => !fitted[index]))
        {
            run(shard, 0, null, token);
        }

        return fitted.Contains(false);

        bool TryRun(ShardRecipe shard, CancellationToken stop)
        {
            free.TryDequeue(out var lane);
            try
            {
                run(shard, lane, share, stop);
                return true;
            }
            catch (MemoryLimitException)
            {
                return false;
            }
            finally
            {
                free.Enqueue(lane);
            }
        }
    }

    int CountLanes(List<ShardRecipe> shards)
    {
        var largest = shards.MaxBy(shard => shard.Base.PlainBytes)!;
        var used = _moment.OpenBase(largest, replay.Key).ReadKeys(
            reader =>
            {
                reader.ReadOrigin();
                return reader.UsedMemory ?? (3 * largest.Base.PlainBytes);
            },
            progress: null,
            token);
        long[] bounds =
        [
            replay.Limits.Processors,
            GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / MemoryOfLane,
            (replay.Limits.Memory ?? 0) / (EmptyServer + (used * 3 / 2)),
        ];
        return (int)Math.Max(1, bounds.Min());
    }

    ShardReplay Prepare(ShardRecipe shard, FetchedStreams streams, long? memory) =>
        new(_moment.NameOf(shard), shard, _moment.OpenBase(shard, replay.Key), streams, replay.Choice)
        {
            Settings = replay.Limits.Settings,
            MaxMemory = memory,
            OnBytes = replay.Progress.AddBytes,
        };
}
