namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Spreads SETSLOT batches over several connections to one server, whose identity was verified on each. Valkey 8.0
/// blocks a connection until the replicas confirm a change, so thousands of empty slots would take minutes. Commands
/// for one slot stay in order on one connection; all other commands use the first connection.
/// </summary>
public sealed class ParallelSession(IReadOnlyList<IRedisSession> sessions) : IRedisSession
{
    public const int Connections = 8;

    /// <summary>
    /// The fewest slots for which a migration opens extra connections. Fewer move faster than connections open.
    /// </summary>
    public const int MinSlots = 32;

    /// <summary>
    /// The most slots to migrate at once while the operator throttles writes with CLIENT PAUSE. A connection then
    /// completes only one SETSLOT per pause, so more slots would time out, and be retried forever.
    /// </summary>
    public const int MaxThrottledSlots = 4 * Connections;

    public RedisEndpoint Endpoint => sessions[0].Endpoint;

    public async Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!commands.All(IsAboutSlot))
        {
            return await sessions[0].ExecuteAsync(commands, timeout, cancellationToken);
        }

        // Assign slots to connections round-robin, not by slot number: an interrupted batch leaves uneven numbers.
        var slots = commands.Select(Slot).Distinct().Order().ToList();
        var shares = Enumerable.Range(0, commands.Count)
            .ToLookup(index => slots.BinarySearch(Slot(commands[index])) % sessions.Count);
        var replies = new RespValue[commands.Count];
        await Task.WhenAll(shares.Select(async share =>
        {
            var answers = await sessions[share.Key].ExecuteAsync([.. share.Select(index => commands[index])], timeout, cancellationToken);
            foreach (var (index, answer) in share.Zip(answers))
            {
                replies[index] = answer;
            }
        }));
        return replies;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var session in sessions)
        {
            await session.DisposeAsync();
        }
    }

    static bool IsAboutSlot(RedisCommand command) => command.Name is "CLUSTER SETSLOT" or "CLUSTER COUNTKEYSINSLOT";

    static int Slot(RedisCommand command) => int.Parse(command.ArgumentText(2), System.Globalization.CultureInfo.InvariantCulture);
}
