using Slotwise.Redis.Sizes;

namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Compares keys that exist on both source and target. DEBUG DIGEST-VALUE is usually disabled, so it compares DUMPs,
/// and then the elements for types whose equal contents can serialize differently.
/// </summary>
sealed class KeyComparison(SlotMove move)
{
    // The largest key whose copies on a migration's source and target are compared. Larger ones would keep both servers
    // and the operator busy for too long.
    const long MaxBytes = 16 << 20;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);
    static readonly RedisCommand Asking = new("ASKING");

    /// <summary>
    /// Splits keys by whether a migration's source and target have the same value. Keys that the target lacks count as
    /// Same. Keys too large to compare count as Different.
    /// </summary>
    public async Task<(IReadOnlyList<SizedKey> Same, IReadOnlyList<SizedKey> Different)> CompareAsync(
        IReadOnlyList<SizedKey> keys, CancellationToken cancellationToken)
    {
        var same = new List<SizedKey>();
        var different = new List<SizedKey>();
        foreach (var key in keys)
        {
            var isSame = key.Bytes <= MaxBytes && await AreSameAsync(key.Name, cancellationToken);
            (isSame ? same : different).Add(key);
        }

        return (same, different);
    }

    async Task<bool> AreSameAsync(byte[] key, CancellationToken cancellationToken)
    {
        var (source, target) = await QueryBothAsync(
            [new RedisCommand("TYPE", key), new RedisCommand("DUMP", key)], cancellationToken);
        if (IsGone(source[1]) || IsGone(target[1]) || source[1] == target[1])
        {
            return true;
        }

        if (source[0] != target[0] || Contents(source[0].AsText(), key) is not { } read)
        {
            return false;
        }

        (source, target) = await QueryBothAsync([read], cancellationToken);
        return IsGone(source[0]) || HaveSameContents(source[0], target[0]);
    }

    /// <summary>The source of a migrating slot answers ASK for a key that it does not have.</summary>
    public static bool IsGone(RespValue reply) => reply.IsNull || reply.ErrorCode == "ASK";

    static RedisCommand? Contents(string? type, byte[] key) => type switch
    {
        "hash" => new RedisCommand("HGETALL", key),
        "set" => new RedisCommand("SMEMBERS", key),
        "zset" => new RedisCommand("ZRANGE", key, 0, -1, "WITHSCORES"),
        "list" => new RedisCommand("LRANGE", key, 0, -1),
        _ => null,
    };

    // Hashes and sets have no order.
    static bool HaveSameContents(RespValue one, RespValue other) => one.Kind switch
    {
        RespKind.Map or RespKind.Set => one.Kind == other.Kind && Sorted(one).SequenceEqual(Sorted(other)),
        _ => one == other,
    };

    // Sorts a hash's or set's entries for comparison. Latin-1 maps each byte to one character, so no data is lost.
    static IEnumerable<(string Name, string Value)> Sorted(RespValue reply)
    {
        var width = reply.Kind == RespKind.Map ? 2 : 1;
        return reply.Items.ToArray()
            .Chunk(width)
            .Select(entry => (Name: Latin(entry[0]), Value: width == 1 ? "" : Latin(entry[1])))
            .OrderBy(entry => entry.Name, StringComparer.Ordinal);
    }

    static string Latin(RespValue text) => System.Text.Encoding.Latin1.GetString(text.Bytes);

    // The target does not own the slot yet and answers only after ASKING.
    async Task<(IReadOnlyList<RespValue> Source, IReadOnlyList<RespValue> Target)> QueryBothAsync(
        RedisCommand[] commands, CancellationToken cancellationToken)
    {
        var source = await move.Source.Session.ExecuteAsync(commands, ReplyTimeout, cancellationToken);
        var target = await move.Target.Session.ExecuteAsync(
            [.. commands.SelectMany(command => new[] { Asking, command })], ReplyTimeout, cancellationToken);
        return ([.. source.Select(ThrowIfRefused)], [.. target.Where((_, index) => int.IsOddInteger(index)).Select(ThrowIfRefused)]);
    }

    static RespValue ThrowIfRefused(RespValue reply) => IsGone(reply) ? reply : reply.ThrowIfError();
}
