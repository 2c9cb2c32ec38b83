using Slotwise.Data.Comparing;
using Slotwise.Data.Rdb;
using Slotwise.Data.Restores;
using Slotwise.Data.Servers;

namespace Slotwise.Data.InPlace;

/// <summary>Looks the keys of files up in a running cluster, a portion at a time.</summary>
/// <param name="compares">Whether values and expiry times matter.</param>
sealed class ChangeCount(ConnectedCluster cluster, Target target, bool compares, CancellationToken token) : IDisposable
{
    const int Portion = 1000;

    /// <summary>DUMP of a larger value would hold the server's clients up, so that value counts as different.</summary>
    const int LargestCompared = 8 << 20;

    readonly Side _live = new(() => cluster.Shards.Select(shard => (shard.Master.Address, shard.Node.Slots)), token);
    readonly List<(byte[] Name, int Slot, KeyState? State)> _pending = [];

    /// <summary>The keys that the cluster has too.</summary>
    public long Present { get; private set; }

    /// <summary>Those of them that were compared, and are the same.</summary>
    public long Equal { get; private set; }

    public void Add(Survey survey, Loader? loader, TransferProgress progress)
    {
        if (survey.NeedsLoader)
        {
            loader!.ListKeysAsync(survey, key => Add(key, state: null), token).Await();
        }
        else
        {
            survey.File.ReadKeys(reader => AddAll(survey, reader), progress, token);
        }

        LookUp();
    }

    public void Dispose() => _live.Dispose();

    long AddAll(Survey survey, RdbReader reader)
    {
        while (reader.NextKey())
        {
            if (survey.SlotOf(reader.Database, reader.Key, reader.Times.Expiry <= target.Now) is null)
            {
                reader.SkipValue();
            }
            else
            {
                Add(reader.Key.ToArray(), ReadState(reader));
            }
        }

        return reader.Number;
    }

    KeyState? ReadState(RdbReader reader)
    {
        if (!compares)
        {
            reader.SkipValue();
            return null;
        }

        var state = KeyState.Of(new([], reader.Times.Expiry, Place: null) { Value = reader.Value }, target.Now);
        if (reader.Type is RdbType.Stream4 or RdbType.Stream5)
        {
            RdbStreams.SkipProducers(reader.Input);
        }

        return state;
    }

    void Add(byte[] key, KeyState? state)
    {
        _pending.Add((key, SlotHash.Of(key), state));
        if (_pending.Count == Portion)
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
            RedisCommand[] questions = [.. keys.Select(key => ServerCommands.MemoryUsage(key.Name))];
            foreach (var (key, reply) in keys.Zip(questions is [] ? [] : shard.Master.Send(questions, token)))
            {
                var exists = shard.Master.Check("a key", reply).TryGetInteger(out var size);
                Present += exists ? 1 : 0;
                if (exists && size <= LargestCompared && key.State is { } state)
                {
                    wanted[Encoding.Latin1.GetString(key.Name)] = state;
                }
            }
        }

        _pending.Clear();
        Equal += compares ? CountEqual(wanted) : 0;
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
            // A value of a newer type ends the comparison of its portion.
            _live.Dispose();
            return 0;
        }
    }
}
