namespace Slotwise.Redis;

/// <summary>
/// The function library that every master has from before an exact restore changes a key, until the result is checked
/// and on the replicas. It is copied and saved with the keys.
/// </summary>
public static class HalfMark
{
    public const string Library = "slotwise_restoring";

    /// <summary>Comes with the mark and stays, so that a standby also learns of a restore that it has missed.</summary>
    public const string Trace = "slotwise_exact";

    /// <summary>What clients lose meanwhile. Standbys and backups from a terminal read by PSYNC, as clients.</summary>
    public const string Denial = "resetkeys -@write -@read -psync -sync";

    static readonly byte[] StartOfCode = Encoding.ASCII.GetBytes($"#!lua name={Library}\n");

    public static RedisCommand<bool> Read { get; } =
        new(reply => !reply.Items.IsEmpty, "FUNCTION", "LIST", "LIBRARYNAME", Library);

    public static RedisCommand Write { get; } = new(
        "FUNCTION", "LOAD", "REPLACE", $"#!lua name={Library}\nredis.register_function('{Library}', function() end)");

    public static RedisCommand Remove { get; } = new("FUNCTION", "DELETE", Library);

    /// <param name="id">A hash that no other restore has.</param>
    public static RedisCommand[] Begin(string id)
    {
        var code = $"#!lua name={Trace}\nredis.register_function('{Trace}', function() return '{id}' end)";
        return [Write, new("FUNCTION", "LOAD", "REPLACE", code)];
    }

    /// <summary>A full server refuses libraries. Its limit is lifted and put back within one packet.</summary>
    public static RedisCommand[] BeginWhenFull(string id, string maxMemory) =>
        [ServerCommands.ConfigSet("maxmemory", "0"), .. Begin(id), ServerCommands.ConfigSet("maxmemory", maxMemory)];

    public static bool IsCode(ReadOnlySpan<byte> word) => word.StartsWith(StartOfCode);
}
