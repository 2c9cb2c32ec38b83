namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Scans one master incrementally for slots with keys that a migration would damage. If this state is lost, the scan
/// starts over.
/// </summary>
public sealed class FragileKeyScanner
{
    const int ScanCount = 2000;

    /// <summary>
    /// A finished keyspace scan is reused for this multiple of its duration, which bounds the load on the master.
    /// </summary>
    const int ValidityFactor = 10;

    /// <summary>
    /// How long one call may scan keys. A failover may be waiting for the caller's reconcile to finish.
    /// </summary>
    static readonly TimeSpan TimeBudget = TimeSpan.FromMilliseconds(500);
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    readonly ScanAsync _scan;
    Search? _search;
    bool _skipsSlots;

    FragileKeyScanner(ScanAsync scan) => _scan = scan;

    FragileKeyScanner(string type, Func<RedisArgument, RedisCommand> describe, CheckKeyAsync isFragile)
        : this((cursor, query) => ScanTypeAsync(type, describe, isFragile, cursor, query))
    {
    }

    internal delegate Task<IReadOnlyList<RespValue>> QueryAsync(RedisCommand[] commands);

    delegate Task<bool> CheckKeyAsync(RedisArgument key, RespValue description, QueryAsync query);

    delegate Task<(string Cursor, SlotSet Found)> ScanAsync(string cursor, QueryAsync query);

    /// <summary>Finds keys that BLESS protects from eviction. Only native migrations keep that mark.</summary>
    public static FragileKeyScanner BlessedKeys() => new(async (cursor, query) =>
    {
        var reply = (await query([new("BLESS", "SCAN", cursor, "NO-EVICT", "COUNT", ScanCount)]))[0].ThrowIfError();
        var keys = reply.Items[1].Items.ToArray();
        return (reply.Items[0].AsText()!, SlotSet.Of([.. keys.Select(key => SlotHash.Of(key.Bytes))]));
    });

    /// <summary>Finds time series with compaction rules, which no migration method preserves.</summary>
    public static FragileKeyScanner SeriesWithRules() => new(
        ModuleCommands.TimeSeriesType,
        ModuleCommands.HasCompactionRules,
        (key, description, _) => Task.FromResult(ModuleCommands.HasCompactionRules(key).Read(description)));

    /// <summary>
    /// Finds streams with pending entries whose messages were deleted or trimmed. Native migrations send a stream as
    /// commands, and XCLAIM drops such entries. MIGRATE keeps them.
    /// </summary>
    public static FragileKeyScanner StreamsWithDeletedPending() =>
        new("stream", DeletedPendingEntries.Describe, DeletedPendingEntries.ExistInAsync) { _skipsSlots = true };

    /// <summary>
    /// Returns those of the slots that have keys which a migration would damage; null while the scan is incomplete.
    /// </summary>
    /// <param name="scope">The master's slots that callers may ask about. Added slots need a new scan.</param>
    /// <param name="version">Changes when such a key is known to have appeared, which invalidates the result.</param>
    public async Task<SlotSet?> FindAsync(
        IRedisSession master, SlotSet slots, SlotSet scope, string version, TimeProvider time, CancellationToken token)
    {
        var start = time.GetTimestamp();
        var search = _search is { } last && slots.Intersect(scope).IsSubsetOf(last.Scope)
            && (last.Cursor is not null || (last.Version == version && IsRecent(last)))
                ? last
                : new Search(scope, version, SlotSet.Empty, Cursor: "0", TimeSpan.Zero, start);
        while (search.Cursor is { } cursor && time.GetElapsedTime(start) < TimeBudget)
        {
            var scanStart = time.GetTimestamp();
            var (next, found) = await _scan(cursor, async all => await master.ExecuteAsync(all, ReplyTimeout, token));
            next = _skipsSlots && next != "0" ? await SkipAsync(master, next, search.Scope, token) : next;
            _search = search = search with
            {
                Found = search.Found.Union(found),
                Cursor = next == "0" ? null : next,
                Took = search.Took + time.GetElapsedTime(scanStart),
                At = time.GetTimestamp(),
            };
        }

        var fragile = search.Found.Intersect(slots);
        return search.Cursor is null && (search.Version == version || !fragile.IsEmpty) ? fragile : null;

        bool IsRecent(Search finished) => time.GetElapsedTime(finished.At) < finished.Took * ValidityFactor;
    }

    /// <summary>
    /// Moves a SCAN cursor ahead to the next slot that is to be checked. Servers with native migration scan slot by
    /// slot, and keep the slot in the cursor's lowest bits. That is not guaranteed, so after one failed probe the
    /// server is scanned in full.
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
        var (_, keys) = probe.Read((await master.ExecuteAsync([probe], ReplyTimeout, token))[0]);
        _skipsSlots = keys is [var first, ..] && SlotHash.Of(first.Bytes) == slot;
        return _skipsSlots ? $"{Math.Max(0, scope.NextSlot(slot))}" : cursor;
    }

    static async Task<(string Cursor, SlotSet Found)> ScanTypeAsync(
        string type, Func<RedisArgument, RedisCommand> describe, CheckKeyAsync isFragile, string cursor,
        QueryAsync query)
    {
        var scan = ModuleCommands.Scan(cursor, ScanCount, type);
        var (next, keys) = scan.Read((await query([scan]))[0]);
        var found = new List<int>();

        // Inspect the keys in small batches, as XINFO STREAM returns a stream's first message, which may be large.
        foreach (var batch in keys.Chunk(64))
        {
            foreach (var (key, reply) in batch.Zip(await query([.. batch.Select(key => describe(key.AsMemory()))])))
            {
                var hasGone = reply.ErrorCode is "ERR" or "WRONGTYPE" or "MOVED" or "ASK";
                if (!hasGone && await isFragile(key.AsMemory(), reply.ThrowIfError(), query))
                {
                    found.Add(SlotHash.Of(key.Bytes));
                }
            }
        }

        return (next, SlotSet.Of([.. found]));
    }

    /// <summary>The progress of one scan of a master for keys that a slot migration would damage.</summary>
    /// <param name="Cursor">Null once the scan is complete.</param>
    /// <param name="At">The timestamp of its last progress.</param>
    sealed record Search(SlotSet Scope, string Version, SlotSet Found, string? Cursor, TimeSpan Took, long At);
}
