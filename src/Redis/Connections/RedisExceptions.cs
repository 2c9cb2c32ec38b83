namespace Slotwise.Redis;

/// <summary>The base class of Redis errors. Messages never contain secrets.</summary>
public abstract class RedisException(string message, Exception? innerException = null) : Exception(message, innerException);

public class RedisConnectionException(RedisEndpoint endpoint, string message, Exception? innerException = null)
    : RedisException($"{endpoint}: {message}", innerException)
{
    public RedisEndpoint Endpoint { get; } = endpoint;

    /// <summary>False if no command was sent, so a retry is safe.</summary>
    public bool MayHaveExecuted { get; init; }

    /// <summary>Whether the connection was refused. That never happens with a running server, however busy.</summary>
    public bool IsRefused { get; init; }

    /// <summary>Whether the connection attempt got no answer. The kernel answers even for a busy server.</summary>
    public bool IsUnreachable { get; init; }
}

public sealed class RedisTimeoutException(RedisEndpoint endpoint, string message, Exception? innerException = null)
    : RedisConnectionException(endpoint, message, innerException)
{
    /// <summary>Whether the server accepted the connection, but did not answer the TLS handshake or HELLO.</summary>
    public bool DuringHandshake { get; init; }
}

public sealed class RedisAuthenticationException(RedisEndpoint endpoint, RedisServerException refusal)
    : RedisConnectionException(endpoint, "authentication failed: " + refusal.Message, refusal)
{
    /// <summary>The error code with which the server rejected the login, such as <c>WRONGPASS</c>.</summary>
    public string Code { get; } = refusal.Code;
}

public sealed class RedisServerException(string text, Exception? innerException = null) : RedisException(text, innerException)
{
    /// <summary>The code for a non-error reply that does not have the expected format.</summary>
    public const string UnexpectedReply = "UNEXPECTEDREPLY";

    /// <summary>The first word of the error: <c>ERR</c>, <c>NOAUTH</c>, <c>LOADING</c>, <c>MOVED</c>, ...</summary>
    public string Code { get; } = text.Split(' ', 2)[0];
}

/// <summary>The received data is not valid RESP, or exceeds a limit.</summary>
public sealed class RedisProtocolException(string message) : RedisException(message);
