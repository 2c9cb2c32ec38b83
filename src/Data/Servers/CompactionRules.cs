namespace Slotwise.Data.Servers;

/// <summary>Detects the compaction rules of time series, which DUMP omits.</summary>
static class CompactionRules
{
    /// <summary>
    /// Whether any of the keys is a time series with compaction rules, which DUMP omits. If ACLs deny the query, every
    /// series is assumed to have some.
    /// </summary>
    public static bool MayExistFor(IReadOnlyList<byte[]> keys, Server server, CancellationToken token)
    {
        var types = keys is [] ? [] : server.Send([.. keys.Select(key => new RedisCommand("TYPE", key))], token);
        var queries = keys.Where((_, index) => types[index].AsText() == ModuleCommands.TimeSeriesType)
            .Select(key => ModuleCommands.HasCompactionRules(key))
            .ToArray();
        return queries is [var first, ..] && server.Send(queries, token)
            .Any(reply => reply.IsError ? reply.ErrorCode == "NOPERM" : first.Read(reply));
    }
}
