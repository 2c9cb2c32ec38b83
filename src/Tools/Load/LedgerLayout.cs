namespace Slotwise.Tools.Load;

/// <summary>Chooses the keys of <c>slotwise load</c>: some of every type, a few large, most small strings.</summary>
static class LedgerLayout
{
    /// <summary>The fewest keys that a writer needs in order to have one of every kind.</summary>
    public const int KeysPerWriter = 20;

    /// <summary>The TTL of those string keys of a load test that are written with an expiry.</summary>
    public static readonly TimeSpan Expiry = TimeSpan.FromSeconds(30);

    const int BigKeys = 2;
    const int StreamKeys = 4;
    const int HashFields = 4;
    const int SmallBytes = 64;
    const int BigBytes = 64 << 10;

    /// <summary>Creates the keys and hash fields that one of the concurrent writers writes and verifies.</summary>
    public static IReadOnlyList<LedgerCell> Build(string prefix, int writer, int keys)
    {
        var cells = new List<LedgerCell>();
        for (var i = 0; i < keys; i++)
        {
            cells.AddRange(BuildKey(prefix, writer, i));
        }

        return cells;
    }

    static IEnumerable<LedgerCell> BuildKey(string prefix, int writer, int index)
    {
        string Key(string kind) => $"{prefix}:{kind}:{writer}:{index}";

        // Keys with one hash tag share a slot, so migrations meet slots with many keys as well as with few.
        string Tagged(string kind) => $"{prefix}:{kind}:{{{prefix}:{writer}:{index / 100}}}:{index}";

        switch (index)
        {
            case < BigKeys:
                return [new RegisterCell(Key("big"), null, BigBytes, null)];
            case < BigKeys + StreamKeys:
                return [new StreamCell(Key("stream"))];
            default:
                return (index % 10) switch
                {
                    < 5 => [new RegisterCell(Key("text"), null, SmallBytes, null)],
                    < 8 => [new RegisterCell(Tagged("text"), null, SmallBytes, null)],
                    8 => Enumerable.Range(0, HashFields).Select(field => new RegisterCell(Key("hash"), $"f{field}", SmallBytes, null)),
                    _ => [new RegisterCell(Key("expiring"), null, SmallBytes, Expiry)],
                };
        }
    }
}
