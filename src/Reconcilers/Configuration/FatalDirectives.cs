using Slotwise.Reconcilers.Planning;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Refuses values that servers accept, but that block a server or cut it off. Some affect only the next connection, or
/// only a master under load, so a canary test could miss them.
/// </summary>
public static class FatalDirectives
{
    /// <summary>The connections reserved on each server for the operator, the probes and the preStop hook.</summary>
    public const int ReservedConnections = 8;

    /// <summary>
    /// The highest allowed <c>maxclients</c>. A server allocates memory for every possible client, and lowers its open
    /// file limit in steps of 16.
    /// </summary>
    const long MaxClients = 10_000_000;

    /// <summary>
    /// The lowest allowed limit, other than 0, for the buffer of a client or a cluster bus link. Buffers grow in 16kb
    /// blocks, and exceeding the limit closes the connection.
    /// </summary>
    const long MinBuffer = 64 << 10;

    /// <summary>
    /// The lowest <c>maxmemory-clients</c>. A client needs about 20kb, so less would keep only a few.
    /// </summary>
    const long MinClientMemory = 1 << 20;

    /// <summary>Returns a refusal for a value that is known to be fatal; null if a canary may try it.</summary>
    /// <param name="maxMemory">The desired <c>maxmemory</c>; 0 for no limit.</param>
    public static Refusal? Refuse(RedisClusterSpec spec, string name, string value, long maxMemory) =>
        FindProblem(spec, name, value, maxMemory) is { } problem
            ? new Refusal("BadConfig", $"spec.config.{name} is {ConfigSyntax.Write(name, value)}: {problem}")
            : null;

    static string? FindProblem(RedisClusterSpec spec, string name, string value, long maxMemory)
    {
        // The two cluster bus links to every other server count as clients, and so do replicas.
        var shards = spec.Autoscaling?.MaxShards ?? spec.Shards;
        var minClients = (2 * shards * spec.ServersPerShard) + spec.ReplicasPerShard + ReservedConnections;
        return name switch
        {
            "maxclients" when DirectiveValues.ParseBytes(value) is > 0 and var clients && clients < minClients =>
                $"the servers, the probes and the operator need {minClients} connections to each server: raise it",
            "maxclients" when DirectiveValues.ParseBytes(value) > MaxClients =>
                $"a server would stop answering while it prepares for so many: write at most {MaxClients}",
            "maxmemory-clients" when DirectiveValues.ParseBytes(value) is > 0 and < MinClientMemory =>
                "servers would disconnect almost all clients: write 0, at least 1mb, or a percentage such as 10%",
            MemoryLimit.Backlog when maxMemory > 0 && DirectiveValues.ParseBytes(value) > maxMemory / 2
                && spec.Config.Keys.Contains(name, StringComparer.OrdinalIgnoreCase) =>
                $"the backlog counts towards maxmemory ({ByteText.Of(maxMemory)}), so masters would evict their keys "
                + "or refuse writes as it fills: write at most half of maxmemory",
            "cluster-link-sendbuf-limit" when IsTiny(value) =>
                "servers would close their links to each other: write 0, or at least 64kb",
            "client-output-buffer-limit" when value.Split(' ') is ["normal", var hard, var soft, ..]
                && (IsTiny(hard) || IsTiny(soft)) =>
                "servers would close the connections of the operator and of clients: "
                + "give the class normal limits of 0, or of at least 64kb",
            "bind-source-addr" when value is not ("" or "0.0.0.0" or "::") =>
                "every pod has an address of its own, so servers could not call each other: remove it",
            _ => null,
        };
    }

    static bool IsTiny(string limit) => DirectiveValues.ParseBytes(limit) is > 0 and < MinBuffer;
}
