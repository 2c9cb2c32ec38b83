namespace Slotwise.Data.Replays;

/// <summary>Collects the selected keys whose replayed value may differ from the original.</summary>
sealed class DoubtfulKeys(KeyChoice choice)
{
    /// <summary>The maximum number of keys that are recorded per cause.</summary>
    const int Most = 10_000;

    const int LongestName = 200;

    readonly SortedDictionary<string, SortedSet<string>> _byCause = new(StringComparer.Ordinal);

    public IReadOnlyList<KeyDoubt> All => [.. _byCause.Select(one => new KeyDoubt(one.Key, [.. one.Value]))];

    public static string DescribeUntimed(string command) => $"{command} is replicated without its time";

    /// <summary>Merges the lists of several shards by cause.</summary>
    public static IReadOnlyList<KeyDoubt> Join(IEnumerable<KeyDoubt> doubts) =>
    [
        .. from doubt in doubts
           group doubt.Keys by doubt.Cause into same
           select new KeyDoubt(same.Key, [.. same.SelectMany(keys => keys).Order(StringComparer.Ordinal).Take(Most)]),
    ];

    public static string Describe(KeyDoubt doubt)
    {
        const int MostShown = 10;
        const int Room = 300;
        var length = 0;
        var shown = doubt.Keys.Take(MostShown)
            .TakeWhile((key, at) => (length += key.Length) < Room || at == 0).ToList();
        var count = $"{(doubt.Keys.Count == Most ? "at least " : "")}{Plural.Grouped(doubt.Keys.Count, "key")}";
        var names = KeyText.Aside(shown, isAll: shown.Count == doubt.Keys.Count);
        return $"{count} {names} may differ from their original values, as {doubt.Cause}";
    }

    public void AddUntimed(string command, byte[] key) => Add(DescribeUntimed(command), key);

    public void Add(string cause, ReadOnlySpan<byte> key)
    {
        if (choice.Matches(key))
        {
            _byCause.TryAdd(cause, new SortedSet<string>(StringComparer.Ordinal));
            if (_byCause[cause].Count < Most)
            {
                _byCause[cause].Add(KeyText.Quote(key, LongestName));
            }
        }
    }
}

/// <param name="Keys">The quoted key names, at most 10,000.</param>
public sealed record KeyDoubt(string Cause, IReadOnlyList<string> Keys);
