namespace Slotwise.Redis.Relays;

/// <summary>Maps a server's internal address to the one that a relay's clients use.</summary>
public interface IAddressBook
{
    /// <summary>
    /// Looks up a server by IP address or hostname. Either may be empty: a redirection has only one, and a server's
    /// address may be unknown. A remote lookup takes a few seconds at most.
    /// </summary>
    /// <param name="ip">The internal address, without brackets.</param>
    /// <param name="hostname">The announced hostname.</param>
    /// <param name="cancellationToken">Cancels the lookup.</param>
    /// <returns>Null if clients cannot reach the server.</returns>
    ValueTask<RedisEndpoint?> FindAsync(string ip, string hostname, CancellationToken cancellationToken);
}
