namespace Slotwise.Redis;

/// <summary>What a server tells about its modules, and about the types of its keys.</summary>
public static class ModuleCommands
{
    /// <summary>The loaded modules, with those that are built into the server.</summary>
    public static RedisCommand<IReadOnlyList<(string Name, string Path)>> List { get; } =
        new(reply => [.. reply.Items.ToArray().Select(ReadModule)], "MODULE", "LIST");

    public static RedisCommand<IReadOnlyList<string>> SearchIndexes { get; } = new(Replies.Texts, "FT._LIST");

    public static RedisCommand<IReadOnlyList<string>> CommandsOf(string module) =>
        new(Replies.Texts, "COMMAND", "LIST", "FILTERBY", "MODULE", module);

    /// <summary>Empty for a category that the server does not know.</summary>
    public static RedisCommand<IReadOnlyList<string>> CommandsIn(string category) =>
        new(Replies.Texts, "COMMAND", "LIST", "FILTERBY", "ACLCAT", category);

    /// <summary>A scan begins and ends with the cursor 0.</summary>
    public static RedisCommand<(string Cursor, RespValue[] Keys)> Scan(string cursor, int count) =>
        new(ReadScan, "SCAN", cursor, "COUNT", count);

    static (string, string) ReadModule(RespValue module) =>
        module.TryGetEntry("name", out var name) && module.TryGetEntry("path", out var path)
            ? (name.AsText() ?? "", path.AsText() ?? "")
            : throw new FormatException("a module lacks its name or its path");

    static (string, RespValue[]) ReadScan(RespValue reply) =>
        reply.Items is [var cursor, var keys] && cursor.AsText() is { } next
            ? (next, keys.Items.ToArray())
            : throw new FormatException("a cursor and keys were expected");
}
