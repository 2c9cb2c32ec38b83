namespace Slotwise.Redis;

public static class ServerCommands
{
    public static RedisCommand<string> Ping { get; } = new(Replies.Text, "PING");

    /// <summary>The command that a server's BUSY advises; null if a module keeps the server busy.</summary>
    public static string? KillNamedIn(RedisServerException busy) =>
        Array.Find(["SCRIPT KILL", "FUNCTION KILL"], kill => busy.Message.Contains(kill, StringComparison.Ordinal));

    public static RedisCommand<long> DbSize { get; } = new(Replies.Integer, "DBSIZE");

    /// <summary>
    /// Reads the file with the users again. Redis 7.0 then cuts the connections of all users, also those of replicas.
    /// </summary>
    public static RedisCommand<string> AclLoad { get; } = new(Replies.Done, "ACL", "LOAD");

    public static RedisCommand<string> RewriteAof { get; } = new(Replies.Text, "BGREWRITEAOF");

    /// <summary>A line for each user, in the form of the file.</summary>
    public static RedisCommand<IReadOnlyList<string>> AclList { get; } = new(Replies.Texts, "ACL", "LIST");

    /// <summary>For <see cref="FunctionRestore"/>.</summary>
    public static RedisCommand<byte[]> FunctionDump { get; } = new(reply => Replies.Bytes(reply).ToArray(), "FUNCTION", "DUMP");

    public static RedisCommand<int> FunctionLibraryCount { get; } = new(reply => reply.Items.Length, "FUNCTION", "LIST");

    /// <summary>All or none of the words. Ends no connection, except of subscribers that lose their channel.</summary>
    public static RedisCommand<string> AclSetUser(string name, IEnumerable<string> words) =>
        new(Replies.Done, ["ACL", "SETUSER", name, .. Arguments(words)]);

    /// <summary>Ends the connections of these users; 0 if there is none of them.</summary>
    public static RedisCommand<long> AclDeleteUsers(IEnumerable<string> names) =>
        new(Replies.Integer, ["ACL", "DELUSER", .. Arguments(names)]);

    /// <summary>The given sections, or the usual ones; several since Redis 7.0.</summary>
    public static RedisCommand<RedisInfo> Info(params string[] sections) => new(RedisInfo.Read, ["INFO", .. Arguments(sections)]);

    /// <summary>Several patterns since Redis 7.0.</summary>
    public static RedisCommand<IReadOnlyDictionary<string, string>> ConfigGet(params string[] patterns) =>
        new(Replies.Map, ["CONFIG", "GET", .. Arguments(patterns)]);

    public static RedisCommand<string> ConfigSet(string directive, string value) => new(Replies.Done, "CONFIG", "SET", directive, value);

    /// <summary>All or none (Redis 7.0).</summary>
    public static RedisCommand<string> ConfigSet(IEnumerable<KeyValuePair<string, string>> directives) =>
        new(Replies.Done, ["CONFIG", "SET", .. Arguments(directives.SelectMany(directive => new[] { directive.Key, directive.Value }))]);

    /// <summary>Refused if a library of the same name exists.</summary>
    public static RedisCommand<string> FunctionRestore(byte[] dump) => new(Replies.Done, "FUNCTION", "RESTORE", dump);

    /// <summary>An estimate in bytes; null if there is no such key.</summary>
    public static RedisCommand MemoryUsage(byte[] key) => new("MEMORY", "USAGE", key);

    /// <summary>
    /// Moves keys of one slot, at least one, while both servers stand still; <c>NOKEY</c> if none exists. The timeout
    /// is for each answer of the target, at least 1 ms.
    /// </summary>
    public static RedisCommand Migrate(RedisEndpoint target, TimeSpan timeout, bool isReplacing, RedisCredentials? credentials, IEnumerable<byte[]> keys)
    {
        RedisArgument[] replace = isReplacing ? ["REPLACE"] : [];
        RedisArgument[] login = credentials is null ? [] : ["AUTH2", credentials.User, credentials.Password];
        var milliseconds = Math.Max(1, (long)timeout.TotalMilliseconds);
        var names = keys.Select(key => (RedisArgument)key);
        return new(["MIGRATE", target.Host, target.Port, "", 0, milliseconds, .. replace, .. login, "KEYS", .. names]);
    }

    static RedisArgument[] Arguments(IEnumerable<string> texts) => [.. texts.Select(text => (RedisArgument)text)];
}
