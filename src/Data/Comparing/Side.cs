using Slotwise.Data.Servers;

namespace Slotwise.Data.Comparing;

/// <summary>One key as one side has it.</summary>
/// <param name="Type">Null if there is no such key.</param>
sealed record KeyState(string? Type, UInt128 Hash, long? Expiry, long Length, RedisInfo? Place)
{
    public static KeyState Of(DumpedKey key, long soon)
    {
        var (type, hash) = key.Value is { } value ? new ValueDigest(value.Input, soon).Read(value.Type) : default;
        return new KeyState(type == "hash" && hash == 0 ? null : type, hash, key.Expiry, key.Length, key.Place);
    }
}

/// <summary>The masters of the source or of the target. Keys are text with one character for each byte.</summary>
sealed class Side(Func<IEnumerable<(ServerAddress Address, SlotSet Slots)>> find, CancellationToken token) : IDisposable
{
    readonly List<(Server Server, KeyReader Reader, SlotSet Slots)> _masters = [];

    /// <summary>All keys in portions, or so many random ones.</summary>
    public IEnumerable<string[]> ListKeys(int? sample)
    {
        var before = find().ToList();
        foreach (var (address, slots) in before)
        {
            using var server = SystemPorts.Instance.Connect(address, token);
            var share = (long?)sample * slots.Count / SlotSet.SlotCount;
            var all = server.Info.KeysByDatabase.GetValueOrDefault(address.Choice.SourceDatabase);
            var portions = share < all ? Draw(server, (int)share + 1, all) : server.ScanKeys(500, token);
            foreach (var keys in portions)
            {
                yield return [.. keys.Select(Encoding.Latin1.GetString).Distinct()];
            }
        }

        if (sample is null && !find().Select(one => one.Slots).SequenceEqual(before.Select(one => one.Slots)))
        {
            throw new TransferException(Failure.Interrupted, "slots have moved, so keys were missed: compare again");
        }
    }

    /// <summary>Random keys would seldom match, so even a sample is taken from a scan.</summary>
    public IEnumerable<string[]> ListMatching(KeyChoice choice, long oneIn)
    {
        var number = Random.Shared.NextInt64(oneIn);
        return ListKeys(sample: null).Select(keys =>
            Array.FindAll(keys, key => choice.Matches(Encoding.Latin1.GetBytes(key)) && number++ % oneIn == 0));
    }

    /// <summary>Keys whose slots are moving are left out.</summary>
    public Dictionary<string, KeyState> Read(IReadOnlyCollection<string> keys, long soon, bool wantsPlace = false)
    {
        foreach (var (address, slots) in _masters.Count == 0 ? find() : [])
        {
            var server = SystemPorts.Instance.Connect(address, token);
            _masters.Add((server, new KeyReader(server, token), slots));
        }

        var states = new Dictionary<string, KeyState>();
        var unsettled = new List<string>();
        var names = keys.Select(Encoding.Latin1.GetBytes).ToList();
        foreach (var (_, reader, slots) in _masters)
        {
            // Never nothing, so that no connection is closed for being idle.
            var own = names.Where(key => slots.Contains(SlotHash.Of(key))).DefaultIfEmpty("-"u8.ToArray());
            if (wantsPlace)
            {
                reader.ReadWithPlaces(own, Take, Settle);
            }
            else
            {
                reader.Read(own, Take);
            }
        }

        if (!keys.All(states.ContainsKey))
        {
            Dispose();
        }

        return states;

        void Take(DumpedKey key)
        {
            var name = Encoding.Latin1.GetString(key.Name);
            states[name] = KeyState.Of(key, soon);
            unsettled.Add(name);
        }

        void Settle(bool hasExactPlace)
        {
            foreach (var name in hasExactPlace ? [] : unsettled)
            {
                states.Remove(name);
            }

            unsettled.Clear();
        }
    }

    /// <summary>The next read asks for the masters anew.</summary>
    public void Dispose()
    {
        foreach (var (server, reader, _) in _masters)
        {
            reader.Dispose();
            server.Dispose();
        }

        _masters.Clear();
    }

    /// <summary>Most keys of a small server are the follower's notes, so RANDOMKEY would seldom find another.</summary>
    IEnumerable<byte[][]> Draw(Server server, int count, long all) =>
        (all < 4 * SlotSet.SlotCount
            ? server.ScanKeys(500, token).SelectMany(keys => keys).Shuffle()
            : DrawOneByOne(server, count))
        .Take(count)
        .Chunk(500);

    IEnumerable<byte[]> DrawOneByOne(Server server, int count) =>
        Enumerable.Repeat(new RedisCommand("RANDOMKEY"), 100 * count)
        .Chunk(500)
        .SelectMany(some => server.Send(some, token))
        .Where(key => !server.Check("RANDOMKEY", key).IsNull && !FollowKeys.IsOwn(key.Bytes))
        .Select(key => key.Bytes.ToArray());
}
