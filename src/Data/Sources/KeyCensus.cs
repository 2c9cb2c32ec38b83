namespace Slotwise.Data.Sources;

/// <summary>Counts which of a source's keys are migrated, and which stay. Patterns require a full SCAN.</summary>
sealed class KeyCensus(KeyChoice choice, CancellationToken token)
{
    const int Sample = 300;

    readonly List<KeyChoice> _unmatched = [.. choice.Patterns.Select(pattern => new KeyChoice(null, [pattern]))];
    readonly SortedSet<int> _databases = [];

    public long Chosen { get; private set; }

    /// <summary>
    /// How many source keys are outside the database and patterns to migrate; null if neither is set.
    /// </summary>
    public long? LeftBehind { get; private set; } = choice.IsSet ? 0 : null;

    /// <summary>The source's memory for the keys to migrate; a low estimate if other keys are left out.</summary>
    public long Bytes { get; private set; }

    public static KeyCensus Take(IReadOnlyList<SourceShard> shards, IPlatform platform, CancellationToken token)
    {
        var census = new KeyCensus(shards[0].Master.Choice, token);
        foreach (var shard in shards)
        {
            using var master = SourceMaster.Connect(shard, platform, token);
            census.Add(master);
        }

        return census;
    }

    /// <summary>Throws if the selection matches no key, because a typo would otherwise look like success.</summary>
    public void AssertFindsKeys()
    {
        if (choice.Database is { } database && !_databases.Contains(database))
        {
            var remedy = _databases.Count == 0
                ? "it has none at all, so check its address"
                : $"name one that has keys ({string.Join(", ", _databases.Take(16))})";
            throw new TransferException(
                Failure.SourceLacksChoice, $"database: {database}: the source has no key there: {remedy}");
        }

        if (_unmatched is [var first, ..])
        {
            throw new TransferException(
                Failure.SourceLacksChoice,
                $"keys: {first.Patterns[0]}: matches no key in database {choice.SourceDatabase} of the source: "
                + "correct or remove that pattern");
        }
    }

    void Add(SourceMaster master)
    {
        var sample = new List<byte[]>();
        var chosen = master.KeysInDatabase;
        var left = master.Info.KeyCount - chosen;
        if (choice.HasPatterns)
        {
            (chosen, var others) = Scan(master, sample);
            left += others;
        }
        else if (left > 0 && !master.Server.Send([ModuleCommands.Scan("0", 1)], token)[0].IsForbidden())
        {
            sample.AddRange(master.ScanChosen().SelectMany(keys => keys).Take(Sample));
        }

        _databases.UnionWith(master.Info.KeysByDatabase.Where(one => one.Value > 0).Select(one => one.Key));
        Chosen += chosen;
        LeftBehind += left;
        Bytes += left == 0 ? master.KeyMemory : Math.Min(master.KeyMemory, Estimate(master, sample, chosen));
    }

    (long Chosen, long Others) Scan(SourceMaster master, List<byte[]> sample)
    {
        var all = 0L;
        var chosen = 0L;
        foreach (var keys in master.Server.ScanKeys(1000, token))
        {
            var matching = Array.FindAll(keys, key => choice.Matches(key));
            all += keys.Length;
            chosen += matching.Length;
            sample.AddRange(matching.Take(Sample - sample.Count));
            _unmatched.RemoveAll(pattern => Array.Exists(matching, key => pattern.Matches(key)));
        }

        return (chosen, all - chosen);
    }

    /// <summary>
    /// Estimates the memory of the keys to migrate from a sample. It extrapolates from the median, so that one large
    /// key does not make them seem too big for the target cluster.
    /// </summary>
    long Estimate(SourceMaster master, List<byte[]> sample, long chosen)
    {
        var sizes = master.Server.Send([.. sample.Select(ServerCommands.MemoryUsage)], token)
            .Select(reply => reply.TryGetInteger(out var size) ? size : 0)
            .Order()
            .ToList();
        return sizes.Sum() + (sizes.ElementAtOrDefault(sizes.Count / 2) * Math.Max(0, chosen - sizes.Count));
    }
}
