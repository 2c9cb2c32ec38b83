namespace Slotwise.Redis.Sizes;

/// <summary>Measures a master's keys exactly, as a slot move's memory depends on its largest key.</summary>
/// <param name="send">Sends a pipeline to the master.</param>
/// <param name="master">The master's INFO, with the section server.</param>
public sealed class KeySizer(Func<IReadOnlyList<RedisCommand>, Task<IReadOnlyList<RespValue>>> send, RedisInfo master)
{
    /// <summary>The MEMORY USAGE commands per pipeline. Each takes the master a few microseconds.</summary>
    const int MaxSizeQueries = 250;

    /// <summary>
    /// The key names fetched per pipeline of CLUSTER GETKEYSINSLOT, unless one slot has more. Such a pipeline delays
    /// clients by about 0.5 ms.
    /// </summary>
    const int MaxNames = 1000;

    /// <summary>Lists the keys of slots with their sizes, and omits empty slots.</summary>
    /// <param name="maxKeys">The most keys to list of each slot.</param>
    /// <param name="expected">About how many keys the slots have.</param>
    public async Task<List<ListedSlot>> ListAsync(SlotSet slots, int maxKeys, long expected)
    {
        var queries = slots.Select(slot => ClusterCommands.GetKeysInSlot(slot, maxKeys)).ToList();
        var lists = new List<RespValue>();
        var perPipeline = (int)Math.Max(1, queries.Count * MaxNames / Math.Max(MaxNames, expected));
        foreach (var some in queries.Chunk(perPipeline))
        {
            lists.AddRange(await send(some));
        }

        var names = queries.Zip(lists, (query, reply) => query.Read(reply)).ToList();
        var keys = await MeasureAsync(names.SelectMany(slot => slot));
        var listed = new List<ListedSlot>();
        var next = 0;
        foreach (var (slot, ofSlot) in slots.Zip(names).Where(entry => entry.Second.Count > 0))
        {
            listed.Add(new ListedSlot(slot, keys.GetRange(next, ofSlot.Count)));
            next += ofSlot.Count;
        }

        return listed;
    }

    /// <summary>Measures keys, in the given order. A key that has expired or moved has the size 0.</summary>
    public async Task<List<SizedKey>> MeasureAsync(IEnumerable<byte[]> names)
    {
        var keys = new List<SizedKey>();
        foreach (var some in names.Chunk(MaxSizeQueries))
        {
            var sizes = await send(Array.ConvertAll(some, ServerCommands.ExactMemoryUsage));
            for (var index = 0; index < some.Length; index++)
            {
                var isGone = sizes[index].IsNull || sizes[index].ErrorCode is "ASK" or "MOVED";
                var key = new SizedKey(some[index], isGone ? 0 : Replies.Integer(sizes[index].ThrowIfError()));
                keys.Add(key.Bytes > SlotSize.LargeKey ? await DescribeAsync(key) : key);
            }
        }

        return keys;
    }

    /// <summary>Adds a key's type and length. Without them, a move is assumed to copy all of its bytes.</summary>
    async Task<SizedKey> DescribeAsync(SizedKey key)
    {
        var answer = (await send([new RedisCommand("TYPE", key.Name)]))[0];
        key = key with { Type = answer.IsError ? null : answer.AsText() };

        // Redis 7 has a hash table entry of 24 bytes for each field or member. Later servers have only its pointer.
        var entry = !master.IsValkey && master.RedisVersion.StartsWith("7.", StringComparison.Ordinal) ? 32 : 8;
        var (command, overhead) = key.Type switch
        {
            "hash" => ("HLEN", entry),
            "zset" => ("ZCARD", 2 * entry),
            "set" => ("SCARD", 8),
            "list" => ("LLEN", 0),
            "stream" => ("XLEN", 0),
            _ => (null, 0),
        };
        if (command is null)
        {
            return key;
        }

        var grant = TemporaryPermissions.Grant($"~* +{command}");
        var replies = await send([grant, new RedisCommand(command, key.Name), TemporaryPermissions.Revoke]);
        return replies[1].TryGetInteger(out var elements)
            ? key with { Elements = elements, ElementOverhead = overhead }
            : key;
    }
}

/// <summary>Keys of one slot.</summary>
public sealed record ListedSlot(int Slot, IReadOnlyList<SizedKey> Keys)
{
    /// <summary>The memory that the keys use on their master.</summary>
    public long Bytes => Keys.Sum(key => key.Bytes);
}
