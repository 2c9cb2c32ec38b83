using Slotwise.Applications;

namespace Slotwise.Tools.Load;

/// <summary>The Redis client through which the lost-write test (<c>slotwise load</c>) writes and reads.</summary>
interface ILedgerClient
{
    /// <summary>The number of redirections followed, or 0 if the client does not report it.</summary>
    long Redirects { get; }

    /// <summary>
    /// Sends one command, whose first argument is its first key. <paramref name="isRead"/> means that it is safe to
    /// retry.
    /// </summary>
    /// <exception cref="RedisServerException">The server rejected the command without running it.</exception>
    /// <exception cref="RedisConnectionException">No reply came. It says whether the command may have run.</exception>
    Task<LedgerReply> ExecuteAsync(RedisCommand command, bool isRead, ReadFrom from, CancellationToken cancellationToken);

    /// <summary>The name of the shard that serves the slot now, or null where that is not known.</summary>
    string? ShardOf(int slot);
}

/// <summary>A reply and its server, which is null if the client does not report it.</summary>
readonly record struct LedgerReply(RespValue Value, RedisEndpoint? Server);
