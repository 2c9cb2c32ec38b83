namespace Slotwise.Redis;

/// <summary>
/// A function library that marks an exact restore as incomplete. Every master has it from before the first key changes
/// until the result is verified and replicated. It is replicated and persisted with the keys.
/// </summary>
public static class PartialRestoreMarker
{
    public const string Library = "slotwise_restoring";

    /// <summary>
    /// A function library with the ID of the last Exact restore. It stays after the restore, so a standby can detect
    /// one that it missed.
    /// </summary>
    public const string TraceLibrary = "slotwise_exact";

    /// <summary>
    /// The ACL rules that restrict clients during the restore. PSYNC is denied too, because standbys and CLI backups
    /// use it to read as ordinary clients.
    /// </summary>
    public const string DenyRules = "resetkeys -@write -@read -psync -sync";

    static readonly byte[] StartOfCode = Encoding.ASCII.GetBytes($"#!lua name={Library}\n");

    public static RedisCommand<bool> Read { get; } =
        new(reply => !reply.Items.IsEmpty, "FUNCTION", "LIST", "LIBRARYNAME", Library);

    public static RedisCommand Write { get; } = new(
        "FUNCTION", "LOAD", "REPLACE", $"#!lua name={Library}\nredis.register_function('{Library}', function() end)");

    public static RedisCommand Remove { get; } = new("FUNCTION", "DELETE", Library);

    /// <summary>Returns the commands that mark a master as being restored, and record the restore's ID.</summary>
    /// <param name="id">A hash that is unique to this restore.</param>
    public static RedisCommand[] Begin(string id)
    {
        var code =
            $"#!lua name={TraceLibrary}\nredis.register_function('{TraceLibrary}', function() return '{id}' end)";
        return [Write, new("FUNCTION", "LOAD", "REPLACE", code)];
    }

    /// <summary>
    /// Marks a master at maxmemory as being restored. Such a server rejects FUNCTION LOAD, so the limit is lifted and
    /// set again in the same packet.
    /// </summary>
    public static RedisCommand[] BeginWhenFull(string id, string maxMemory) =>
        [ServerCommands.ConfigSet("maxmemory", "0"), .. Begin(id), ServerCommands.ConfigSet("maxmemory", maxMemory)];

    public static bool IsLibraryCode(ReadOnlySpan<byte> word) => word.StartsWith(StartOfCode);
}
