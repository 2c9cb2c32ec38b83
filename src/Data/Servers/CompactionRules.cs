namespace Slotwise.Data.Servers;

/// <summary>The rules of time series, which DUMP leaves out.</summary>
static class CompactionRules
{
    /// <summary>A series that may not be asked counts as one with rules.</summary>
    public static bool MayBeAmong(IReadOnlyList<byte[]> keys, Server server, CancellationToken token)
    {
        var types = keys is [] ? [] : server.Send([.. keys.Select(key => new RedisCommand("TYPE", key))], token);
        var questions = keys.Where((_, index) => types[index].AsText() == ModuleCommands.TimeSeriesType)
            .Select(key => ModuleCommands.HasCompactionRules(key))
            .ToArray();
        return questions is [var first, ..] && server.Send(questions, token)
            .Any(reply => reply.IsError ? reply.ErrorCode == "NOPERM" : first.Read(reply));
    }
}
