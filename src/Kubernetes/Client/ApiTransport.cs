using System.Security.Authentication;
using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Kubernetes.Client;

/// <summary>Reads a response. Progress restarts the timeout, for responses that are long but do not stall.</summary>
delegate Task<T> ResponseReader<T>(HttpContent content, Action onProgress, CancellationToken linkedToken);

/// <summary>
/// Calls the <see cref="LibraryClient"/> as the configured user. It applies a timeout, renews a rejected credential,
/// and explains why the server could not be reached.
/// </summary>
sealed class ApiTransport(KubernetesConfiguration configuration, TimeProvider time) : IDisposable
{
    readonly Lock _lock = new();
    LibraryClient? _client;
    string? _thumbprint;
    bool _isDisposed;

    /// <summary>
    /// Authenticates, then sends a request and reads the response within <see cref="KubernetesApi.RequestTimeout"/>.
    /// <paramref name="create"/> is called for each attempt, as a message can be sent only once.
    /// </summary>
    public Task<T> SendAsync<T>(
        Func<HttpRequestMessage> create, ResponseReader<T> read, CancellationToken cancellationToken) =>
        SendAuthenticatedAsync(
            async (credential, timeout, linkedToken) =>
            {
                using var request = create();
                using var response = await ClientFor(credential).SendAsync(request, credential, linkedToken);
                return await read(
                    response.Content, () => timeout.CancelAfter(KubernetesApi.RequestTimeout), linkedToken);
            },
            cancellationToken);

    /// <summary>Opens a watch or a WebSocket. The timeout covers only the opening, which is immediate.</summary>
    public Task<T> OpenAsync<T>(
        Func<LibraryClient, Credential, CancellationToken, Task<T>> open, CancellationToken cancellationToken) =>
        SendAuthenticatedAsync(
            (credential, _, linkedToken) => open(ClientFor(credential), credential, linkedToken), cancellationToken);

    public static bool IsConnectionFailure(Exception exception, CancellationToken cancellationToken) =>
        exception is HttpRequestException or IOException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    public KubernetesUnreachableException Unreachable(Exception exception)
    {
        var (cause, remedy) = Explain(exception);
        var source = configuration.Source.Length == 0 ? "" : $" (from {configuration.Source})";
        return new KubernetesUnreachableException($"cannot reach the Kubernetes API server at {configuration.Server}{source}: {cause}; {remedy}", exception);
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
            _client?.Dispose();
        }
    }

    /// <summary>Authenticates and sends. After a 401, it retries once with a renewed credential.</summary>
    async Task<T> SendAuthenticatedAsync<T>(
        Func<Credential, CancellationTokenSource, CancellationToken, Task<T>> send, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            var credential = await CredentialAsync(cancellationToken);
            using var timeout = new CancellationTokenSource(KubernetesApi.RequestTimeout, time);
            using var linkedToken = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
            try
            {
                return await send(credential, timeout, linkedToken.Token);
            }
            catch (KubernetesApiException refusal) when (refusal.IsUnauthorized)
            {
                if (!configuration.Credentials.Renew(credential) || attempt > 0)
                {
                    throw Unauthorized(refusal);
                }
            }
            catch (Exception exception) when (IsConnectionFailure(exception, cancellationToken))
            {
                throw Unreachable(exception);
            }
        }
    }

    async Task<Credential> CredentialAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await configuration.Credentials.GetAsync(cancellationToken);
        }
        catch (KubernetesConfigurationException exception)
        {
            // Treat missing credentials as transient: a login plugin or a token file may work again later.
            throw new KubernetesUnreachableException(exception.Message, exception);
        }
    }

    /// <summary>The server says only "Unauthorized"; the user needs to know whose credentials those were.</summary>
    KubernetesApiException Unauthorized(KubernetesApiException refusal)
    {
        var source = configuration.Source.Length == 0 ? "used" : $"of {configuration.Source}";
        var message = $"the Kubernetes API server at {configuration.Server} refused the credentials {source} (401 {refusal.Message}): they have expired or are not for this server; log in again";
        return new KubernetesApiException(refusal.Code, refusal.Status with { Message = message }, refusal.RetryAfter);
    }

    static (string Cause, string Remedy) Explain(Exception exception)
    {
        if (exception is OperationCanceledException or TimeoutException)
        {
            return ("no answer in time", "check that the server is up and that no firewall drops packets");
        }

        var inner = exception;
        while (inner is not (null or AuthenticationException))
        {
            inner = inner.InnerException;
        }

        // SslStream wraps the reason of a failed handshake in a general message.
        var cause = exception.GetBaseException().Message;
        return inner is null
            ? (cause, "check that the server is up and its address is right")
            : ($"TLS: {cause}", "check certificate-authority and tls-server-name");
    }

    /// <summary>
    /// Creates a new client when the client certificate changes, as open connections keep the old one.
    /// </summary>
    LibraryClient ClientFor(Credential credential)
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            if (_client is null || _thumbprint != credential.Certificate?.Thumbprint)
            {
                _client = new LibraryClient(configuration, credential, time);
                _thumbprint = credential.Certificate?.Thumbprint;
            }

            return _client;
        }
    }
}
