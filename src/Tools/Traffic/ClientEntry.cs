using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

/// <summary>A line of CLIENT LIST.</summary>
sealed record ClientEntry(string Line)
{
    public long Id => Number("id");

    public string Address => Field("addr");

    /// <summary>The client's name, or empty if Valkey's log has redacted it.</summary>
    public string Name => Field("name") is var name and not "*redacted*" ? name : "";

    /// <summary>The name that the client's library has set; empty before Redis 7.2.</summary>
    public string Library => Field("lib-name");

    public string LastCommand => Field("cmd");

    public long Age => Number("age");

    public long Idle => Number("idle");

    public long Memory => Number("tot-mem");

    /// <summary>The bytes of unread replies. Redis 8.8 counts references to values separately.</summary>
    public long Unread => Math.Max(Number("omem"), Number("omem-shared") + Number("omem-unshared"));

    /// <summary>This counter is 0 before Redis 8.2 and Valkey 8.</summary>
    public long SentBytes => Number("tot-net-out");

    /// <summary>The number of commands that the client has run. It is 0 before Redis 8.2 and Valkey 8.</summary>
    public long Commands => Number("tot-cmds");

    /// <summary>A subscriber, or a client in a blocking command.</summary>
    public bool IsWaiting => Field("flags").AsSpan().ContainsAny('P', 'b');

    public bool IsMaster => Field("flags").Contains('M');

    /// <summary>Whether the connection belongs to replication, the operator, its Jobs or the CLI.</summary>
    public bool IsOwn => Field("flags").AsSpan().ContainsAny('M', 'S')
        || Field("user").StartsWith("slotwise-", StringComparison.Ordinal)
        || Name == ServerClient.ClientName;

    public static async Task<List<ClientEntry>> ReadAsync(ServerClient server, CancellationToken token)
    {
        var list = (await server.QueryAsync(new RedisCommand("CLIENT", "LIST"), token)).AsText() ?? "";
        return [.. list.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(one => new ClientEntry($" {one} "))];
    }

    long Number(string name) => long.TryParse(Field(name), out var number) ? number : 0;

    /// <summary>Returns a field's value. Servers allow no spaces or control characters in these fields.</summary>
    string Field(string name) => Line.IndexOf($" {name}=", StringComparison.Ordinal) is >= 0 and var at
        ? Line[(at + name.Length + 2)..Line.IndexOf(' ', at + 1)]
        : "";
}
