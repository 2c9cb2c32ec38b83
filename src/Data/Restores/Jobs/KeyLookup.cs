using Slotwise.Data.Comparing;
using Slotwise.Data.Rdb;
using Slotwise.Data.Restores.Writing;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Jobs;

/// <summary>Looks up one file's keys in a running cluster, in batches, and counts the results.</summary>
sealed class KeyLookup(
    ConnectedCluster cluster, FileSurvey survey, ImportTarget target, ChangeCount count, CancellationToken token)
    : IDisposable
{
    const int BatchSize = 1000;

    /// <summary>
    /// The largest value that a restore's preview compares with the cluster's. A larger one counts as changed, because
    /// its DUMP would block the server's clients.
    /// </summary>
    const int MaxComparedBytes = 8 << 20;

    readonly List<(byte[] Name, int Slot, long Size, KeyState? State)> _pending = [];
    readonly List<byte[]> _expired = [];
    readonly (long All, long Missing)[] _sizes = new (long, long)[SlotSet.SlotCount];

    /// <summary>
    /// Reads the cluster's current values. Every batch queries all the masters that it is given, so it gets only those
    /// that own this file's slots.
    /// </summary>
    readonly ComparisonSide _live = new(
        () => from shard in cluster.Shards
              where survey.Memory.Keys.Any(shard.Node.Slots.Contains)
              select (shard.Master.Address, shard.Node.Slots),
        token);

    /// <summary>Whether to compare each key's value and expiry with the cluster's, not just its existence.</summary>
    public bool Compares { get; init; }

    public void Run(Loader? loader, TransferProgress progress)
    {
        if (survey.NeedsLoader)
        {
            loader!.ListKeysAsync(survey, (key, size) => Add(key, size, state: null), token).Await();
        }
        else
        {
            survey.File.ReadKeys(AddAll, progress, token);
        }

        LookUp();
        CountRenewed(atLeast: 1);
        foreach (var (slot, memory) in survey.Memory)
        {
            count.AddMissingMemory(slot, (double)memory * _sizes[slot].Missing / Math.Max(1, _sizes[slot].All));
        }
    }

    public void Dispose() => _live.Dispose();

    long AddAll(RdbReader reader)
    {
        while (reader.NextKey())
        {
            if (survey.SlotOf(reader.Database, reader.Key, hasExpired: false) is null)
            {
                reader.SkipValue();
            }
            else if (reader.Times.Expiry <= target.Now)
            {
                _expired.Add(reader.Key.ToArray());
                reader.SkipValue();
                CountRenewed(atLeast: BatchSize);
            }
            else
            {
                var state = ReadState(reader);
                Add(reader.Key.ToArray(), FileSurvey.Estimate(reader, payload: 0), state);
            }
        }

        return reader.Number;
    }

    KeyState? ReadState(RdbReader reader)
    {
        if (!Compares)
        {
            reader.SkipValue();
            return null;
        }

        var key = new DumpedKey([], reader.Times.Expiry, Position: null) { IsBlessed = reader.Times.IsBlessed };
        var state = KeyState.Of(key with { Value = reader.Value }, target.Now);
        if (reader.Type is RdbType.Stream4 or RdbType.Stream5)
        {
            RdbStreams.SkipProducers(reader.Input);
        }

        return state;
    }

    void Add(byte[] key, long size, KeyState? state)
    {
        _pending.Add((key, SlotHash.Of(key), size, state));
        if (_pending.Count == BatchSize)
        {
            LookUp();
        }
    }

    void LookUp()
    {
        var wanted = new Dictionary<string, KeyState>();
        foreach (var shard in cluster.Shards)
        {
            var keys = _pending.FindAll(key => shard.Node.Slots.Contains(key.Slot));
            RedisCommand[] queries = [.. keys.Select(key => ServerCommands.MemoryUsage(key.Name))];
            foreach (var (key, reply) in keys.Zip(queries is [] ? [] : shard.Master.Send(queries, token)))
            {
                var exists = shard.Master.Check("a key", reply).TryGetInteger(out var size);
                count.Present += exists ? 1 : 0;
                _sizes[key.Slot].All += key.Size;
                _sizes[key.Slot].Missing += exists ? 0 : key.Size;
                if (exists && size <= MaxComparedBytes && key.State is { } state)
                {
                    wanted[Encoding.Latin1.GetString(key.Name)] = state;
                }
            }
        }

        _pending.Clear();
        count.Equal += Compares ? CountEqual(wanted) : 0;
    }

    void CountRenewed(int atLeast)
    {
        if (_expired.Count < atLeast)
        {
            return;
        }

        var byShard = _expired.GroupBy(key => cluster.Shards.First(one => one.Node.Slots.Contains(SlotHash.Of(key))));
        foreach (var keys in byShard)
        {
            var replies = keys.Key.Master.Send([.. keys.Select(key => new RedisCommand("EXISTS", key))], token);
            count.TtlRenewed +=
                replies.Count(one => keys.Key.Master.Check("a key", one).TryGetInteger(out var has) && has > 0);
        }

        _expired.Clear();
    }

    int CountEqual(Dictionary<string, KeyState> wanted)
    {
        try
        {
            return _live.Read(wanted.Keys, target.Now)
                .Count(live => wanted.GetValueOrDefault(live.Key) == live.Value with { Length = 0 });
        }
        catch (TransferException error) when (error.Reason == Failure.UnknownFormat)
        {
            // A live value has an RDB type too new to parse, so no key of this batch counts as equal.
            _live.Dispose();
            return 0;
        }
    }
}
