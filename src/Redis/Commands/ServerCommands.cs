namespace Slotwise.Redis;

public static class ServerCommands
{
    public static RedisCommand<string> Ping { get; } = new(Replies.Text, "PING");

    /// <summary>Returns the KILL command that a BUSY error suggests; null if a module blocks the server.</summary>
    public static string? SuggestedKillCommand(RedisServerException busy) =>
        Array.Find(["SCRIPT KILL", "FUNCTION KILL"], kill => busy.Message.Contains(kill, StringComparison.Ordinal));

    public static RedisCommand<long> DbSize { get; } = new(Replies.Integer, "DBSIZE");

    public static RedisCommand<string> RewriteAof { get; } = new(Replies.Text, "BGREWRITEAOF");

    /// <summary>Returns one line per user, in ACL file format.</summary>
    public static RedisCommand<IReadOnlyList<string>> AclList { get; } = new(Replies.Texts, "ACL", "LIST");

    /// <summary>Serializes all function libraries, for <see cref="FunctionRestore"/>.</summary>
    public static RedisCommand<byte[]> FunctionDump { get; } = new(reply => Replies.Bytes(reply).ToArray(), "FUNCTION", "DUMP");

    public static RedisCommand<int> FunctionLibraryCount { get; } = new(reply => reply.Items.Length, "FUNCTION", "LIST");

    /// <summary>Applies all rules or none. Disconnects only subscribers that lose access to their channel.</summary>
    public static RedisCommand<string> AclSetUser(string name, IEnumerable<string> rules) =>
        new(Replies.Status, ["ACL", "SETUSER", name, .. Arguments(rules)]);

    /// <summary>Deletes the users and closes their connections. Returns 0 if none of them exists.</summary>
    public static RedisCommand<long> AclDeleteUsers(IEnumerable<string> names) =>
        new(Replies.Integer, ["ACL", "DELUSER", .. Arguments(names)]);

    /// <summary>Reads the given sections, or the default ones. Several sections need Redis 7.0.</summary>
    public static RedisCommand<RedisInfo> Info(params string[] sections) => new(RedisInfo.Read, ["INFO", .. Arguments(sections)]);

    /// <summary>Several patterns need Redis 7.0.</summary>
    public static RedisCommand<IReadOnlyDictionary<string, string>> ConfigGet(params string[] patterns) =>
        new(Replies.Map, ["CONFIG", "GET", .. Arguments(patterns)]);

    public static RedisCommand<string> ConfigSet(string directive, string value) =>
        new(Replies.Status, "CONFIG", "SET", directive, value);

    /// <summary>Sets all directives or none (Redis 7.0).</summary>
    public static RedisCommand<string> ConfigSet(IEnumerable<KeyValuePair<string, string>> directives) =>
        new(Replies.Status, [
            "CONFIG",
            "SET",
            .. Arguments(directives.SelectMany(directive => new[] { directive.Key, directive.Value })),
        ]);

    /// <summary>Loads the libraries of a dump. Fails if a library of the same name exists.</summary>
    public static RedisCommand<string> FunctionRestore(byte[] dump) => new(Replies.Status, "FUNCTION", "RESTORE", dump);

    /// <summary>An estimate in bytes; null if there is no such key.</summary>
    public static RedisCommand MemoryUsage(byte[] key) => new("MEMORY", "USAGE", key);

    /// <summary>Like <see cref="MemoryUsage"/>, but it measures every element instead of the first five.</summary>
    public static RedisCommand ExactMemoryUsage(byte[] key) => new("MEMORY", "USAGE", key, "SAMPLES", 0);

    /// <summary>
    /// Moves one or more keys of one slot, which blocks both servers. Replies <c>NOKEY</c> if none exists. The timeout
    /// applies to each reply of the target, and is at least 1 ms.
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
