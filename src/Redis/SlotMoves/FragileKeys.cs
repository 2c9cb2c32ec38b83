namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Searches one master, in slices, for the slots with a kind of keys that a move would damage. If this memory is lost,
/// the master is searched again.
/// </summary>
public sealed class FragileKeys
{
    const int KeysAtOnce = 2000;

    /// <summary>A result stands for so many times as long as its search took, which bounds the cost.</summary>
    const int StandsForSearches = 10;

    /// <summary>A failover may be waiting for the end of the caller's pass.</summary>
    static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(500);
    static readonly TimeSpan AnswerWithin = TimeSpan.FromSeconds(2);

    readonly string _type;
    readonly Func<RedisArgument, RedisCommand> _describe;
    readonly JudgeAsync _isFragile;
    Search? _search;
    bool _skipsSlots;

    FragileKeys(string type, Func<RedisArgument, RedisCommand> describe, JudgeAsync isFragile)
    {
        _type = type;
        _describe = describe;
        _isFragile = isFragile;
    }

    internal delegate Task<IReadOnlyList<RespValue>> AskAsync(RedisCommand[] commands);

    delegate Task<bool> JudgeAsync(RedisArgument key, RespValue description, AskAsync ask);

    /// <summary>No way of moving a time series carries its compaction rules.</summary>
    public static FragileKeys SeriesWithRules() => new(
        ModuleCommands.TimeSeriesType,
        ModuleCommands.HasCompactionRules,
        (key, description, _) => Task.FromResult(ModuleCommands.HasCompactionRules(key).Read(description)));

    /// <summary>
    /// The servers' own migrations send a stream as commands, and XCLAIM drops a pending entry whose message was
    /// deleted or trimmed. MIGRATE keeps it.
    /// </summary>
    public static FragileKeys StreamsWithDeletedPending() =>
        new("stream", DeletedPending.Describe, DeletedPending.AreInAsync) { _skipsSlots = true };

    /// <summary>Those of the slots that have such keys; null while the search goes on.</summary>
    /// <param name="scope">The master's slots that calls may ask for. Those that are added need a new search.</param>
    /// <param name="version">Changes when such a key is known to have come, which ends a result.</param>
    public async Task<SlotSet?> FindAsync(
        IRedisSession master, SlotSet slots, SlotSet scope, string version, TimeProvider time, CancellationToken token)
    {
        var start = time.GetTimestamp();
        var search = _search is { } last && slots.Intersect(scope).IsSubsetOf(last.Scope)
            && (last.Cursor is not null || (last.Version == version && IsRecent(last)))
                ? last
                : new Search(scope, version, SlotSet.Empty, Cursor: "0", TimeSpan.Zero, start);
        while (search.Cursor is { } cursor && time.GetElapsedTime(start) < Slice)
        {
            var askedAt = time.GetTimestamp();
            var (next, found) = await ScanAsync(master, cursor, token);
            next = _skipsSlots && next != "0" ? await SkipAsync(master, next, search.Scope, token) : next;
            _search = search = search with
            {
                Found = search.Found.Union(found),
                Cursor = next == "0" ? null : next,
                Took = search.Took + time.GetElapsedTime(askedAt),
                At = time.GetTimestamp(),
            };
        }

        var fragile = search.Found.Intersect(slots);
        return search.Cursor is null && (search.Version == version || !fragile.IsEmpty) ? fragile : null;

        bool IsRecent(Search ended) => time.GetElapsedTime(ended.At) < ended.Took * StandsForSearches;
    }

    /// <summary>
    /// Moves a cursor to the next slot of the scope. Servers with jobs scan slot after slot, and keep the slot in the
    /// cursor's lowest bits. They do not promise that, so a server that fails to show it once is searched in full.
    /// </summary>
    async Task<string> SkipAsync(IRedisSession master, string cursor, SlotSet scope, CancellationToken token)
    {
        _skipsSlots = ulong.TryParse(cursor, CultureInfo.InvariantCulture, out var number);
        var slot = (int)(number % SlotSet.SlotCount);
        if (!_skipsSlots || scope.Contains(slot))
        {
            return cursor;
        }

        var probe = ModuleCommands.Scan($"{slot}", count: 10);
        var (_, keys) = probe.Read((await master.ExecuteAsync([probe], AnswerWithin, token))[0]);
        _skipsSlots = keys is [var first, ..] && SlotHash.Of(first.Bytes) == slot;
        return _skipsSlots ? $"{Math.Max(0, scope.NextSlot(slot))}" : cursor;
    }

    async Task<(string Cursor, SlotSet Found)> ScanAsync(IRedisSession master, string cursor, CancellationToken token)
    {
        var scan = ModuleCommands.Scan(cursor, KeysAtOnce, _type);
        var (next, keys) = scan.Read((await SendAsync([scan]))[0]);
        var found = new List<int>();

        // Few at a time, as the answer about a stream includes its first message.
        foreach (var some in keys.Chunk(64))
        {
            foreach (var (key, reply) in some.Zip(await SendAsync([.. some.Select(key => _describe(key.AsMemory()))])))
            {
                var hasGone = reply.ErrorCode is "ERR" or "WRONGTYPE" or "MOVED" or "ASK";
                if (!hasGone && await _isFragile(key.AsMemory(), reply.ThrowIfError(), SendAsync))
                {
                    found.Add(SlotHash.Of(key.Bytes));
                }
            }
        }

        return (next, SlotSet.Of([.. found]));

        async Task<IReadOnlyList<RespValue>> SendAsync(RedisCommand[] commands) =>
            await master.ExecuteAsync(commands, AnswerWithin, token);
    }

    /// <param name="Cursor">Null when the search has ended.</param>
    /// <param name="At">When it last went on.</param>
    sealed record Search(SlotSet Scope, string Version, SlotSet Found, string? Cursor, TimeSpan Took, long At);
}
