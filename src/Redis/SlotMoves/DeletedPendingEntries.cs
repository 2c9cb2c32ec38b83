namespace Slotwise.Redis.SlotMoves;

/// <summary>Finds out whether a stream has pending entries whose messages were deleted or trimmed.</summary>
static class DeletedPendingEntries
{
    /// <summary>The most pending entries checked per consumer group. With that many, one is assumed deleted.</summary>
    const int MaxChecked = 256;

    public static RedisCommand Describe(RedisArgument key) => new("XINFO", "STREAM", key, "FULL", "COUNT", 1);

    /// <summary>
    /// Whether a consumer group of the stream has a pending entry whose message was deleted or trimmed.
    /// </summary>
    /// <param name="stream">The reply to <see cref="Describe"/>.</param>
    public static async Task<bool> ExistInAsync(RedisArgument key, RespValue stream, FragileKeyScanner.QueryAsync query)
    {
        var lastDeleted = Field(stream, "max-deleted-entry-id");
        foreach (var group in Field(stream, "groups").Items.ToArray())
        {
            if (Field(group, "pending").Items is not [{ Items: [var oldest, ..] }, ..])
            {
                continue;
            }

            var isTrimmed = Field(stream, "entries").Items.IsEmpty
                || IdOf(oldest) < IdOf(Field(stream, "recorded-first-entry-id"));
            if (isTrimmed || (IdOf(oldest) <= IdOf(lastDeleted) && await HasDeletedEntryAsync(Field(group, "name"))))
            {
                return true;
            }
        }

        return false;

        // A queue deletes acknowledged messages out of order, so each message has to be checked. The second XPENDING
        // excludes entries that were acknowledged meanwhile.
        async Task<bool> HasDeletedEntryAsync(RespValue group)
        {
            var list = new RedisCommand("XPENDING", key, group.AsMemory(), "-", lastDeleted.AsMemory(), MaxChecked);
            var ids = IdsIn((await query([list]))[0]);
            var replies = await query([.. ids.Select(id => new RedisCommand("XRANGE", key, id, id)), list]);
            var gone = ids.Where((_, index) => replies[index].Items.IsEmpty);
            return ids.Length == MaxChecked || gone.Intersect(IdsIn(replies[^1])).Any();
        }
    }

    static string[] IdsIn(RespValue pending) => [.. pending.Items.ToArray().Select(entry => $"{entry.Items[0]}")];

    static RespValue Field(RespValue map, string name) => map.TryGetEntry(name, out var value) ? value : default;

    static UInt128 IdOf(RespValue id) =>
        $"{id}".Split('-') is [var time, var count] && ulong.TryParse(time, out var high)
        && ulong.TryParse(count, out var low)
            ? new UInt128(high, low)
            : UInt128.MaxValue;
}
