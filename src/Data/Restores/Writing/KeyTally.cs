namespace Slotwise.Data.Restores.Writing;

/// <summary>Counts the keys of one file by whether they match the user's selection.</summary>
/// <param name="omittedKeys">The unselected keys that a point-in-time replay has already left out of the file.</param>
sealed class KeyTally(KeyChoice choice, long omittedKeys)
{
    const string DatabaseField = "--database or spec.restoreFrom.database";

    readonly Dictionary<ulong, long> _byDatabase =
        omittedKeys > 0 ? new() { [(ulong)choice.SourceDatabase] = omittedKeys } : [];

    readonly List<KeyChoice> _unmatched = [.. choice.Patterns.Select(pattern => new KeyChoice(null, [pattern]))];
    readonly ulong _chosen = (ulong)(choice.Database ?? 0);

    /// <summary>
    /// Whether the file has keys in the selected database. Expired ones count, so that a resumed restore does not fail
    /// because its keys have expired meanwhile.
    /// </summary>
    bool _hasChosenDatabase = omittedKeys > 0;

    public long LeftBehind { get; private set; } = omittedKeys;

    /// <summary>
    /// Throws if the files have keys outside database 0 and the user chose no database, or if the chosen database or
    /// key patterns match nothing.
    /// </summary>
    public static void AssertValidChoice(KeyChoice choice, IReadOnlyList<KeyTally> files)
    {
        var databases = files.SelectMany(file => file._byDatabase).GroupBy(one => one.Key, one => one.Value)
            .OrderBy(database => database.Key)
            .ToList();
        var contents = string.Join(", ", databases.Take(16)
            .Select(database => $"{Plural.WithSeparators(database.Sum(), "key")} in database {database.Key}")
            .DefaultIfEmpty("no keys"));
        if (choice.Database is null && databases.Exists(database => database.Key != 0))
        {
            throw new TransferException(
                Failure.UnsupportedData,
                $"the files have {contents}, and a cluster has only database 0: choose one with {DatabaseField}");
        }

        if (choice.Database is { } number && !files.Any(file => file._hasChosenDatabase))
        {
            throw new TransferException(
                Failure.NothingChosen,
                $"database {number} has no keys, and the files have {contents}: correct {DatabaseField}");
        }

        if (choice.Patterns.FirstOrDefault(pattern => files.All(file => file.HasNoMatchFor(pattern))) is { } unmatched)
        {
            throw new TransferException(
                Failure.NothingChosen,
                $"the pattern \"{unmatched}\" matches no key of database {choice.Database ?? 0}, and the files have "
                + $"{contents}: correct --keys or spec.restoreFrom.keys");
        }
    }

    /// <summary>Counts a key of the file, and returns whether the user's database and key patterns select it.</summary>
    public bool Count(ulong database, ReadOnlySpan<byte> key, bool hasExpired)
    {
        var isChosen = Includes(database, key);
        _hasChosenDatabase |= database == _chosen;
        for (var index = _unmatched.Count - 1; isChosen && index >= 0; index--)
        {
            if (_unmatched[index].Matches(key))
            {
                _unmatched.RemoveAt(index);
            }
        }

        if (!hasExpired)
        {
            _byDatabase[database] = _byDatabase.GetValueOrDefault(database) + 1;
            LeftBehind += isChosen ? 0 : 1;
        }

        return isChosen;
    }

    public bool Includes(ulong database, ReadOnlySpan<byte> key) => database == _chosen && choice.Matches(key);

    public bool HasNoMatchFor(string pattern) => _unmatched.Exists(one => one.Patterns[0] == pattern);
}
