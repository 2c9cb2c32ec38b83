using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.PortForward;

/// <summary>Connects to the server of a pod through the API server, with TLS where the cluster has it.</summary>
sealed class PodDialer(
    LiveApi api, TunnelPool tunnels, NamespacedName cluster, RedisTls? tls, ServerEndpoints endpoints)
{
    static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>The minimum interval for rereading the TLS Secrets after a failure.</summary>
    static readonly TimeSpan EndpointsCacheTime = TimeSpan.FromSeconds(2);

    // Cached because loading certificates is expensive, and redis-cli -c reconnects at every redirection.
    readonly ConcurrentDictionary<RedisEndpoint, SslClientAuthenticationOptions> _loaded = [];
    readonly Lock _lock = new();
    Task<ServerEndpoints>? _reading;
    long _readAt;
    ServerEndpoints _endpoints = endpoints;

    /// <summary>Returns a connection on which the server has answered.</summary>
    /// <exception cref="PodUnreachableException">The pod is gone, or its server is down.</exception>
    /// <exception cref="UserErrorException">A permission is missing, or the TLS handshake fails.</exception>
    public async Task<Stream> DialAsync(string pod, CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        deadline.CancelAfter(ConnectTimeout);
        try
        {
            return await DialAnyEndpointAsync(pod, deadline.Token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            throw new UserErrorException($"you may not forward ports in namespace {cluster.Namespace}: ask for a role that allows get and create on pods/portforward, or use another --context", error);
        }
        catch (KubernetesApiException error) when (!error.IsUnauthorized)
        {
            throw Unreachable(pod, error.Code == HttpStatusCode.NotFound ? "it does not run" : error.Message, error);
        }
        catch (RedisConnectionException error) when (IsAboutTls(error))
        {
            var cause = error.GetBaseException().Message.TrimEnd('.');
            throw new UserErrorException(
                $"TLS with pod {pod} fails ({cause}): give the cluster's CA certificates with --ca-file, "
                + "and --cert-file and --key-file if it asks for a certificate", error);
        }
        catch (RedisConnectionException error)
        {
            throw Unreachable(
                pod,
                error.IsRefused ? $"nothing listens on port {error.Endpoint.Port}" : error.InnerException!.Message,
                error);
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            throw Unreachable(pod, $"no answer within {ConnectTimeout.TotalSeconds} s", error);
        }
    }

    static bool IsAboutTls(RedisConnectionException error) =>
        error.InnerException is AuthenticationException or CryptographicException || error.InnerException?.InnerException is CryptographicException;

    async Task<Stream> HandshakeAsync(Stream server, RedisEndpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            if (endpoint.Tls is not null)
            {
                server = new SslStream(server);
                await ((SslStream)server).AuthenticateAsClientAsync(
                    _loaded.GetOrAdd(endpoint, endpoint.Tls.For), cancellationToken);
            }

            await ConnectionProbe.VerifyAsync(server, cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    PodUnreachableException Unreachable(string pod, string cause, Exception error) =>
        new($"pod {pod} cannot be reached ({cause}): if that lasts, see slotwise status {cluster.Name} -n {cluster.Namespace}", error);

    // Rereads the TLS Secrets on failure, as TLS may have been switched on or off, or its CA changed.
    async Task<Stream> DialAnyEndpointAsync(string pod, CancellationToken cancellationToken)
    {
        var tried = _endpoints;
        try
        {
            return await tried.QueryAsync(pod, pod, endpoint => DialAsync(pod, endpoint, cancellationToken));
        }
        catch (RedisConnectionException) when (tls is null)
        {
            var current = _endpoints = await ReadEndpointsAsync().WaitAsync(cancellationToken);
            if (current.Of(pod, pod).SequenceEqual(tried.Of(pod, pod)))
            {
                throw;
            }

            return await current.QueryAsync(pod, pod, endpoint => DialAsync(pod, endpoint, cancellationToken));
        }
    }

    Task<ServerEndpoints> ReadEndpointsAsync()
    {
        lock (_lock)
        {
            if (_reading is null
                || (_reading.IsCompleted && TimeProvider.System.GetElapsedTime(_readAt) > EndpointsCacheTime))
            {
                _readAt = TimeProvider.System.GetTimestamp();
                _reading = ReadAsync();
            }

            return _reading;
        }

        async Task<ServerEndpoints> ReadAsync() =>
            await new ClusterSecrets(api.Client, await api.GetClusterAsync(cluster, CancellationToken.None), tls)
                .GetEndpointsAsync(CancellationToken.None);
    }

    async Task<Stream> DialAsync(string pod, RedisEndpoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            return await tunnels.ConnectAsync(
                pod, endpoint.Port, (server, token) => HandshakeAsync(server, endpoint, token), cancellationToken);
        }
        catch (Exception error) when (error is IOException or AuthenticationException or CryptographicException)
        {
            throw new RedisConnectionException(endpoint, error.Message, error)
            {
                IsRefused = error.Message.Contains("refused", StringComparison.OrdinalIgnoreCase),
            };
        }
    }
}
