using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>
/// The client name of connections that block or unblock writes on a source. CONFIG SET is unconditional, so a request
/// that is delayed in the network or in a stalled follower could unblock what a later attempt has blocked. Only killing
/// its connection stops such a request.
/// </summary>
/// <param name="Run">See <see cref="FollowReport.Run"/>.</param>
/// <param name="Follower">A number that increases with each follower process.</param>
sealed record GateClientName(string Run, long Follower)
{
    /// <summary>
    /// Names a connection to the source, so that a later attempt to block or unblock writes can find and kill it. It is
    /// sent before min-replicas-to-write is read. A source may reject it.
    /// </summary>
    public RedisCommand Command => new("CLIENT", "SETNAME", $"{Prefix}{Follower}");

    string Prefix => $"slotwise-gate-{Run}-";

    /// <summary>
    /// Kills the other write-blocking connections of this and earlier follower processes to a source server, so that a
    /// delayed CONFIG SET of theirs cannot take effect.
    /// </summary>
    /// <returns>False if the server does not allow that.</returns>
    public async Task<bool> TryKillEarlierAsync(Server server, CancellationToken token)
    {
        var list = await server.SendAsync([new("CLIENT", "LIST", "TYPE", "normal")], Blocking.ReplyTimeout, token);

        // The list should include this connection, which CLIENT KILL skips. If it is empty, the source rejected CLIENT
        // SETNAME, so earlier connections cannot be found.
        RedisCommand[] kills =
        [
            .. from line in $"{list[0]}".Split('\n')
               let fields = line.Split(' ')
               where fields.Any(IsOwnOrEarlier)
               select new RedisCommand("CLIENT", "KILL", "ID", fields[0].Split('=')[^1]),
        ];
        return kills is [_, ..]
            && (await server.SendAsync(kills, Blocking.ReplyTimeout, token)).All(reply => !reply.IsError);
    }

    bool IsOwnOrEarlier(string field) => field.Split($"name={Prefix}") is ["", var number]
        && long.TryParse(number, CultureInfo.InvariantCulture, out var follower) && follower <= Follower;
}
