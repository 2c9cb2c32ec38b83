using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;

namespace Slotwise.Redis;

static class RedisDialer
{
    public static async Task<RedisConnection> DialAsync(
        RedisEndpoint endpoint,
        RedisCredentials? credentials,
        RedisConnectionOptions options,
        CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(options.ConnectTimeout, options.TimeProvider, cancellationToken);
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.NoDelay = true;
            deadline.IsSocketReady = () => IsReady(socket, SelectMode.SelectWrite);
            await ConnectAsync(socket, endpoint, deadline.Token);
            return await HandshakeAsync(endpoint, socket, credentials, options, cancellationToken);
        }
        catch (OperationCanceledException e)
        {
            socket.Dispose();
            throw deadline.ToException(e, endpoint, "not connected", wasSent: false, isUnreachable: true);
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or CryptographicException or ArgumentException or RedisProtocolException)
        {
            socket.Dispose();
            var code = (e as SocketException)?.SocketErrorCode;

            // SslStream wraps the reason of a failed handshake in a general message.
            var cause = e is AuthenticationException ? e.GetBaseException() : e;
            throw new RedisConnectionException(endpoint, "cannot connect: " + cause.Message, e)
            {
                IsRefused = code == SocketError.ConnectionRefused,
                IsUnreachable = code is SocketError.HostUnreachable or SocketError.NetworkUnreachable,
            };
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <summary>Whether a read or write would not block. That is also true of a closed socket.</summary>
    public static bool IsReady(Socket socket, SelectMode mode)
    {
        try
        {
            return socket.Poll(TimeSpan.Zero, mode);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            return true;
        }
    }

    // TLS and HELLO use the command timeout. The connect timeout is short because the kernel alone accepts a
    // connection; with that timeout, a CPU-starved server would never complete the handshake.
    static async Task<RedisConnection> HandshakeAsync(
        RedisEndpoint endpoint,
        Socket socket,
        RedisCredentials? credentials,
        RedisConnectionOptions options,
        CancellationToken cancellationToken)
    {
        using var deadline = new Deadline(options.CommandTimeout, options.TimeProvider, cancellationToken);
        deadline.IsSocketReady = () => IsReady(socket, SelectMode.SelectRead);
        try
        {
            var stream = await OpenStreamAsync(socket, endpoint.Tls?.For(endpoint), deadline.Token);
            var connection = new RedisConnection(endpoint, options, socket, stream);
            connection.Protocol = await SendHelloAsync(connection, credentials, options, deadline.Token);
            return connection;
        }
        catch (OperationCanceledException e)
        {
            throw deadline.ToException(
                e, endpoint, "no answer to the handshake", wasSent: false, duringHandshake: true);
        }
    }

    static ValueTask ConnectAsync(Socket socket, RedisEndpoint endpoint, CancellationToken cancellationToken) =>
        IPAddress.TryParse(endpoint.Host, out var address)
            ? socket.ConnectAsync(new IPEndPoint(address, endpoint.Port), cancellationToken)
            : socket.ConnectAsync(endpoint.Host, endpoint.Port, cancellationToken);

    static async Task<Stream> OpenStreamAsync(Socket socket, SslClientAuthenticationOptions? tls, CancellationToken cancellationToken)
    {
        if (tls is null)
        {
            return new NetworkStream(socket, ownsSocket: true);
        }

        var encrypted = new SslStream(new TlsRecordStream(socket));
        await encrypted.AuthenticateAsClientAsync(tls, cancellationToken);
        return encrypted;
    }

    static async Task<int> SendHelloAsync(
        RedisConnection connection,
        RedisCredentials? credentials,
        RedisConnectionOptions options,
        CancellationToken cancellationToken)
    {
        RedisArgument[] naming = options.Name is null ? [] : ["SETNAME", options.Name];
        var hello = credentials is null
            ? new RedisCommand("HELLO", 3)
            : new RedisCommand(["HELLO", 3, "AUTH", credentials.User, credentials.Password, .. naming]);

        // If a server rejects CLIENT NO-EVICT, the connection still works.
        var isOwn = credentials?.User.StartsWith("slotwise-", StringComparison.Ordinal) == true;
        RedisCommand[] handshake =
            options.IsEvictionExempt && isOwn ? [hello, new("CLIENT", "NO-EVICT", "on")] : [hello];
        var reply = (await connection.ExchangeAsync(handshake, cancellationToken))[0];
        if (!reply.IsError)
        {
            return 3;
        }

        // The server will answer every command with NOAUTH, which is what callers without credentials check for.
        if (reply.ErrorCode == "NOAUTH" && credentials is null)
        {
            return 2;
        }

        if (reply.ErrorCode == "WRONGPASS")
        {
            throw new RedisAuthenticationException(connection.Endpoint, new RedisServerException(reply.ErrorText));
        }

        var isHelloUnsupported = reply.ErrorCode is "NOPROTO" or "NOPERM"
            || reply.ErrorText.Contains("unknown command", StringComparison.OrdinalIgnoreCase);
        if (!isHelloUnsupported)
        {
            throw new RedisConnectionException(connection.Endpoint, "the server refused the connection: " + reply.ErrorText);
        }

        if (credentials is not null)
        {
            var answer = await SendAsync(new RedisCommand("AUTH", credentials.User, credentials.Password));
            if (answer.IsError)
            {
                throw new RedisAuthenticationException(connection.Endpoint, new RedisServerException(answer.ErrorText));
            }
        }

        return 2;

        async Task<RespValue> SendAsync(RedisCommand command) =>
            (await connection.ExchangeAsync([command], cancellationToken))[0];
    }
}
