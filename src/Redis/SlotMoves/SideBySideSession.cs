namespace Slotwise.Redis.SlotMoves;

/// <summary>
/// Spreads batches of SETSLOT over several connections to one server, each of which has proved whom it leads to.
/// Valkey 8.0 blocks a connection until the replicas confirm a change: thousands of empty slots would take minutes.
/// What is about one slot stays in order on one connection; everything else uses the first.
/// </summary>
public sealed class SideBySideSession(IReadOnlyList<IRedisSession> sessions) : IRedisSession
{
    public const int Connections = 8;

    /// <summary>Fewer slots than this are done before further connections are.</summary>
    public const int LeastSlots = 32;

    /// <summary>
    /// While writes are throttled, a connection completes one SETSLOT for each pause. So many slots get their answers
    /// in time. A usual group would time out, and be opened and closed again without end.
    /// </summary>
    public const int MostThrottledSlots = 4 * Connections;

    public RedisEndpoint Endpoint => sessions[0].Endpoint;

    public async Task<IReadOnlyList<RespValue>> ExecuteAsync(IReadOnlyList<RedisCommand> commands, TimeSpan timeout, CancellationToken cancellationToken)
    {
        if (!commands.All(IsAboutSlot))
        {
            return await sessions[0].ExecuteAsync(commands, timeout, cancellationToken);
        }

        // By their rank, as the slots that an interrupted batch has left are no even sample of numbers.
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
