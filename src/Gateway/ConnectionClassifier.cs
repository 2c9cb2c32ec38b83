using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Text;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway;

/// <summary>
/// Classifies a connection by its first bytes, before any server is contacted: TLS, plaintext, the operator's route
/// probe, or a health check.
/// </summary>
sealed class ConnectionClassifier(GatewayOptions options, SettingsFile settings, SlowClients slow, GatewayLog log)
{
    const byte TlsHandshake = 0x16;

    /// <summary>The size of the first read, which holds most first commands.</summary>
    const int FirstBytes = 256;

    const string TlsIsRequired = "-ERR this cluster requires TLS: connect to the same port with TLS, as redis-cli --tls does\r\n";

    static readonly byte[] RouteProbe = Encoding.ASCII.GetBytes(GatewaySettings.ProbeRequest);

    /// <summary>
    /// Waits for a new connection's first command, after any TLS handshake, and returns its stream. Null if the
    /// connection is refused, or is a health check or probe that needs no Redis server.
    /// </summary>
    public async Task<ClientStream?> ReceiveAsync(NetworkStream network, ClientConnection client)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(client.Draining, client.Aborted);
        deadline.CancelAfter(options.FirstCommandTimeout);
        var first = new byte[FirstBytes];
        if (await network.Socket.ReceiveAsync(first.AsMemory(0, 1), SocketFlags.Peek, deadline.Token) == 0)
        {
            return null;
        }

        deadline.CancelAfter(options.HandshakeTimeout);
        return first[0] == TlsHandshake ? await ReceiveTlsAsync(network, first, client, deadline) : await ReceivePlainAsync(network, first, client, deadline.Token);
    }

    async Task<ClientStream?> ReceivePlainAsync(NetworkStream network, byte[] first, ClientConnection client, CancellationToken cancellationToken)
    {
        var count = 0;
        while (count < RouteProbe.Length && RouteProbe.AsSpan().StartsWith(first.AsSpan(0, count)))
        {
            count += await network.ReadAtLeastAsync(first.AsMemory(count), 1, cancellationToken: cancellationToken);
        }

        var plain = new ClientStream(first.AsMemory(0, count), network, encrypted: null, write => slow.WaitAsync(write, client));
        if (first.AsSpan(0, count).StartsWith(RouteProbe))
        {
            var now = settings.Current;
            if (now.RouteAt(client.Route.ListenPort) is { } route)
            {
                await plain.CloseAsync(now.ProbeReplyOf(route), cancellationToken);
            }

            return null;
        }

        // Mark the client before checking RequiresTls, so that a concurrent reload that requires TLS disconnects it.
        client.MarkAsPlaintext();
        if (settings.Current.RequiresTls)
        {
            log.Refused(network.Socket.RemoteEndPoint, "it came without TLS, but spec.tls.mode is Required");
            await plain.CloseAsync(TlsIsRequired, cancellationToken);
            return null;
        }

        return plain;
    }

    async Task<ClientStream?> ReceiveTlsAsync(NetworkStream network, byte[] first, ClientConnection client, CancellationTokenSource deadline)
    {
        var peer = network.Socket.RemoteEndPoint;
        if (settings.Current.Tls is not { } tls)
        {
            log.Refused(peer, "it came with TLS, but the cluster has no spec.tls");
            return null;
        }

        var encrypted = new SslStream(network);
        ClientStream? commands = null;
        try
        {
            await encrypted.AuthenticateAsServerAsync(tls.ForClient(), deadline.Token);
            deadline.CancelAfter(options.FirstCommandTimeout);
            var count = await encrypted.ReadAsync(first, deadline.Token);
            commands = count == 0 ? null : new ClientStream(first.AsMemory(0, count), network, encrypted, write => slow.WaitAsync(write, client));
        }
        catch (AuthenticationException error)
        {
            log.HandshakeFailed(peer, error.GetBaseException().Message);
        }
        finally
        {
            if (commands is null)
            {
                await encrypted.DisposeAsync();
            }
        }

        return commands;
    }
}
