namespace Slotwise.Data.Replays;

/// <summary>Collects the selected keys whose replayed value may differ from the original.</summary>
sealed class UncertainKeys(KeyChoice choice)
{
    /// <summary>The most key names that are listed for each reason why a replayed value may be wrong.</summary>
    const int MaxKeys = 10_000;

    const int MaxNameLength = 200;

    readonly SortedDictionary<string, SortedSet<string>> _byCause = new(StringComparer.Ordinal);

    public IReadOnlyList<UncertainKeyGroup> All =>
        [.. _byCause.Select(one => new UncertainKeyGroup(one.Key, [.. one.Value]))];

    public static string DescribeUntimed(string command) => $"{command} is replicated without its time";

    /// <summary>Merges the shards' lists of keys whose replayed value may be wrong into one list per cause.</summary>
    public static IReadOnlyList<UncertainKeyGroup> Join(IEnumerable<UncertainKeyGroup> groups) =>
    [
        .. from uncertain in groups
           group uncertain.Keys by uncertain.Cause into same
           select new UncertainKeyGroup(
               same.Key, [.. same.SelectMany(keys => keys).Order(StringComparer.Ordinal).Take(MaxKeys)]),
    ];

    public static string Describe(UncertainKeyGroup uncertain)
    {
        const int MaxShown = 10;
        const int MaxShownLength = 300;
        var length = 0;
        var shown = uncertain.Keys.Take(MaxShown)
            .TakeWhile((key, at) => (length += key.Length) < MaxShownLength || at == 0).ToList();
        var count = $"{(uncertain.Keys.Count == MaxKeys ? "at least " : "")}"
            + $"{Plural.WithSeparators(uncertain.Keys.Count, "key")}";
        var names = KeyText.FormatNames(shown, isAll: shown.Count == uncertain.Keys.Count);
        return $"{count} {names} may differ from their original values, as {uncertain.Cause}";
    }

    public void AddUntimed(string command, byte[] key) => Add(DescribeUntimed(command), key);

    public void Add(string cause, ReadOnlySpan<byte> key)
    {
        if (choice.Matches(key))
        {
            _byCause.TryAdd(cause, new SortedSet<string>(StringComparer.Ordinal));
            if (_byCause[cause].Count < MaxKeys)
            {
                _byCause[cause].Add(KeyText.Quote(key, MaxNameLength));
            }
        }
    }
}

/// <summary>Keys whose replayed value may differ from the original, all for the same reason.</summary>
/// <param name="Keys">The quoted key names, at most 10,000.</param>
public sealed record UncertainKeyGroup(string Cause, IReadOnlyList<string> Keys);
