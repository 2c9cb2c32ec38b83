using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>Lists keys with their sizes, which decide the batches and whether a slot can move at all.</summary>
sealed class KeyListing(SlotMove move, SlotMoveObstacles obstacles)
{
    /// <summary>The keys listed per slot at a time. A larger slot is sent in several rounds.</summary>
    const int MaxKeys = 5000;

    /// <summary>The MEMORY USAGE commands per pipeline. Each takes the source a few microseconds.</summary>
    const int MaxSizeQueries = 250;

    /// <summary>
    /// The key names fetched per pipeline of CLUSTER GETKEYSINSLOT, unless one slot has more. Such a pipeline delays
    /// clients by about 0.5 ms.
    /// </summary>
    const int MaxNames = 1000;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Lists the slots' keys, omitting empty slots and those that a large key blocks.</summary>
    /// <param name="expected">About how many keys the slots have.</param>
    public async Task<IReadOnlyList<ListedSlot>> ReadAsync(
        SlotSet slots, long expected, CancellationToken cancellationToken)
    {
        if (slots.IsEmpty)
        {
            return [];
        }

        List<RedisCommand<IReadOnlyList<byte[]>>> list = [.. slots.Select(slot => ClusterCommands.GetKeysInSlot(slot, MaxKeys))];
        var lists = new List<RespValue>();
        foreach (var some in list.Chunk((int)Math.Max(1, list.Count * MaxNames / Math.Max(MaxNames, expected))))
        {
            lists.AddRange(await move.Source.Session.ExecuteAsync(some, ReplyTimeout, cancellationToken));
        }

        var names = slots.Select((slot, index) => (Slot: slot, Names: list[index].Read(lists[index]))).Where(entry => entry.Names.Count > 0).ToList();
        var sizes = new Queue<RespValue>();
        foreach (var queries in names.SelectMany(entry => entry.Names)
            .Select(ServerCommands.MemoryUsage)
            .Chunk(MaxSizeQueries))
        {
            foreach (var size in await move.Source.Session.ExecuteAsync(queries, ReplyTimeout, cancellationToken))
            {
                sizes.Enqueue(size);
            }
        }

        var listed = new List<ListedSlot>(names.Count);
        foreach (var (slot, keys) in names)
        {
            var sized = new List<SizedKey>(keys.Count);
            foreach (var key in keys)
            {
                // An expired key is still listed but has no size. Keep it: in a migrating slot only MIGRATE removes it.
                var size = sizes.Dequeue();
                sized.Add(new SizedKey(key, KeyComparison.IsGone(size) ? 0 : Replies.Integer(size.ThrowIfError())));
            }

            if (!IsTooLarge(slot, sized))
            {
                listed.Add(new ListedSlot(slot, sized));
            }
        }

        return listed;
    }

    bool IsTooLarge(int slot, List<SizedKey> keys)
    {
        var largest = keys.Count == 0 ? 0 : keys.Max(key => key.Bytes);
        var stall = MigratePace.ExpectedStall(largest);
        if (stall <= move.MaxStall && (move.Senders == 1 || largest <= SlotSize.LargeKey))
        {
            return false;
        }

        obstacles.Block(new SlotMoveObstacle(
            SlotMoveObstacleKind.LargeKey,
            SlotSet.Of(slot),
            string.Create(
                CultureInfo.InvariantCulture,
                $"slot {slot} has a key of {ByteText.Of(largest)}, which would block "
                + $"{move.Source.Session.Endpoint} and {move.Target.Session.Endpoint} "
                + $"for about {stall.TotalSeconds:0.#} s"))
        {
            Stall = stall,
        });
        return true;
    }
}

sealed record ListedSlot(int Slot, IReadOnlyList<SizedKey> Keys)
{
    /// <summary>The memory that the keys use on the source.</summary>
    public long Bytes => Keys.Sum(key => key.Bytes);
}

/// <summary>A key and its size, as MEMORY USAGE estimates it at the source.</summary>
readonly record struct SizedKey(byte[] Name, long Bytes);
