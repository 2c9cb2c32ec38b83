namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Detects from Redis 8's INFO keysizes that a server has only strings, lists, sets, sorted sets and hashes, which all
/// migrate safely.
/// </summary>
public static class SimpleKeyTypes
{
    /// <summary>The INFO keysizes fields. Each is a histogram of keys by size, such as <c>1=20,64=3,1K=1</c>.</summary>
    static readonly string[] Fields = ["strings_sizes", "lists_items", "sets_items", "zsets_items", "hashes_items"];

    /// <summary>
    /// Checks whether all of a server's keys are strings, lists, sets, sorted sets or hashes, which migrate safely.
    /// False if the server does not report the counts.
    /// </summary>
    public static RedisCommand<bool> CoverAllKeys { get; } = new(ReadCoverAllKeys, "INFO", "keysizes", "keyspace");

    static bool ReadCoverAllKeys(RespValue reply)
    {
        var info = ServerCommands.Info().Read(reply);
        var counted = Fields
            .SelectMany(field => info[$"db0_distrib_{field}"]?.Split(',') ?? [])
            .Sum(bin => long.TryParse(bin.Split('=')[^1], CultureInfo.InvariantCulture, out var keys) ? keys : 0);
        return counted > 0 && counted == info.KeyCount;
    }
}
