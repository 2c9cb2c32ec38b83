using Slotwise.Data.Servers;

namespace Slotwise.Data.Comparing;

/// <summary>The state of one key on the source or on the target.</summary>
/// <param name="Type">Null if there is no such key.</param>
sealed record KeyState(string? Type, UInt128 Hash, long? Expiry, long Length, RedisInfo? Position)
{
    public bool IsBlessed { get; init; }

    public static KeyState Of(DumpedKey key, long expiryCutoff)
    {
        var (type, hash) =
            key.Value is { } value ? new ValueDigest(value.Input, expiryCutoff).Read(value.Type) : default;
        var hasOnlyExpiredElements = type is "hash" or "set" && hash == 0;
        return new KeyState(hasOnlyExpiredElements ? null : type, hash, key.Expiry, key.Length, key.Position)
        {
            IsBlessed = key.IsBlessed,
        };
    }
}

/// <summary>Reads keys from the masters of the source or the target. Key names are Latin-1 strings.</summary>
sealed class ComparisonSide(
    Func<IEnumerable<(ServerAddress Address, SlotSet Slots)>> find, CancellationToken token) : IDisposable
{
    readonly List<(Server Server, KeyReader Reader, SlotSet Slots)> _masters = [];

    /// <summary>Lists all keys, or a random sample of the given size, in batches.</summary>
    public IEnumerable<string[]> ListKeys(int? sample)
    {
        var before = find().ToList();
        foreach (var (address, slots) in before)
        {
            using var server = SystemPlatform.Instance.Connect(address, token);
            var share = (long?)sample * slots.Count / SlotSet.SlotCount;
            var all = server.Info.KeysByDatabase.GetValueOrDefault(address.Choice.SourceDatabase);
            var batches = share < all ? Sample(server, (int)share + 1, all) : server.ScanKeys(500, token);
            foreach (var keys in batches)
            {
                yield return [.. keys.Select(Encoding.Latin1.GetString).Distinct()];
            }
        }

        if (sample is null && !find().Select(one => one.Slots).SequenceEqual(before.Select(one => one.Slots)))
        {
            throw new TransferException(Failure.Interrupted, "slots have moved, so keys were missed: compare again");
        }
    }

    /// <summary>Lists matching keys. Even a sample comes from a scan, as random keys would seldom match.</summary>
    public IEnumerable<string[]> ListMatching(KeyChoice choice, long oneIn)
    {
        var number = Random.Shared.NextInt64(oneIn);
        return ListKeys(sample: null).Select(keys =>
            Array.FindAll(keys, key => choice.Matches(Encoding.Latin1.GetBytes(key)) && number++ % oneIn == 0));
    }

    /// <summary>Reads the state of keys, omitting those whose slots are migrating.</summary>
    public Dictionary<string, KeyState> Read(
        IReadOnlyCollection<string> keys, long expiryCutoff, bool withPosition = false)
    {
        foreach (var (address, slots) in _masters.Count == 0 ? find() : [])
        {
            var server = SystemPlatform.Instance.Connect(address, token);
            _masters.Add((server, new KeyReader(server, token), slots));
        }

        var states = new Dictionary<string, KeyState>();
        var unconfirmed = new List<string>();
        var names = keys.Select(Encoding.Latin1.GetBytes).ToList();
        foreach (var (_, reader, slots) in _masters)
        {
            // Read a dummy key from a master that has none of these keys, so its connection is not closed as idle.
            var own = names.Where(key => slots.Contains(SlotHash.Of(key))).DefaultIfEmpty("-"u8.ToArray());
            if (withPosition)
            {
                reader.ReadWithPositions(own, Take, Confirm);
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
            states[name] = KeyState.Of(key, expiryCutoff);
            unconfirmed.Add(name);
        }

        void Confirm(bool isExact)
        {
            foreach (var name in isExact ? [] : unconfirmed)
            {
                states.Remove(name);
            }

            unconfirmed.Clear();
        }
    }

    /// <summary>Closes the connections. The next read discovers the masters again.</summary>
    public void Dispose()
    {
        foreach (var (server, reader, _) in _masters)
        {
            reader.Dispose();
            server.Dispose();
        }

        _masters.Clear();
    }

    /// <summary>Samples keys. A small server is scanned, as RANDOMKEY would mostly return the follower's own.</summary>
    IEnumerable<byte[][]> Sample(Server server, int count, long all) =>
        (all < 4 * SlotSet.SlotCount
            ? server.ScanKeys(500, token).SelectMany(keys => keys).Shuffle()
            : SampleRandomKeys(server, count))
        .Take(count)
        .Chunk(500);

    IEnumerable<byte[]> SampleRandomKeys(Server server, int count) =>
        Enumerable.Repeat(new RedisCommand("RANDOMKEY"), 100 * count)
        .Chunk(500)
        .SelectMany(some => server.Send(some, token))
        .Where(key => !server.Check("RANDOMKEY", key).IsNull && !FollowKeys.IsOwn(key.Bytes))
        .Select(key => key.Bytes.ToArray());
}
