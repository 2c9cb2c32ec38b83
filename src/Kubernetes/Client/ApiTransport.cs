using System.Net;
using System.Net.Http.Headers;
using System.Net.WebSockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Kubernetes.Client;

/// <summary>Progress starts the time-out anew, for answers that are long but do not stall.</summary>
delegate Task<T> AnswerReader<T>(HttpContent content, Action onProgress, CancellationToken ended);

/// <summary>Sends one request as the configured user and says plainly what went wrong when no answer comes.</summary>
sealed class ApiTransport(KubernetesConfiguration configuration, TimeProvider time) : IDisposable
{
    readonly string _base = configuration.Server.AbsoluteUri.TrimEnd('/');
    readonly Lock _lock = new();
    HttpClient? _client;
    X509Certificate2? _clientCertificate;

    /// <summary>
    /// Logs in, then sends a request and reads the answer within <see cref="KubernetesApi.RequestTimeout"/>.
    /// <paramref name="create"/> is called for each try, as a message can be sent only once.
    /// </summary>
    public Task<T> SendAsync<T>(Func<HttpRequestMessage> create, AnswerReader<T> read, CancellationToken cancellationToken) =>
        LogInAndAsync(
            async (credential, timeout, ended) =>
            {
                using var response = await SendOnceAsync(create, credential, ended);
                return await read(response.Content, () => timeout.CancelAfter(KubernetesApi.RequestTimeout), ended);
            },
            cancellationToken);

    /// <summary>Opens a watch. The time-out covers the start only, as a server answers at once.</summary>
    public Task<HttpResponseMessage> OpenAsync(Func<HttpRequestMessage> create, CancellationToken cancellationToken) =>
        LogInAndAsync((credential, _, ended) => SendOnceAsync(create, credential, ended), cancellationToken);

    /// <summary>Fails as other requests do. ClientWebSocket would hide why, and refuses the names of Kubernetes' protocols.</summary>
    public Task<WebSocket> OpenWebSocketAsync(string path, string protocol, CancellationToken cancellationToken) =>
        LogInAndAsync(
            async (credential, _, ended) =>
            {
                var response = await SendOnceAsync(() => UpgradeRequest(path, protocol), credential, ended);
                if (response.StatusCode != HttpStatusCode.SwitchingProtocols)
                {
                    response.Dispose();
                    throw new IOException("something on the way does not let a WebSocket through");
                }

                var options = new WebSocketCreationOptions { KeepAliveInterval = WebSocket.DefaultKeepAliveInterval };
                return WebSocket.CreateFromStream(await response.Content.ReadAsStreamAsync(ended), options);
            },
            cancellationToken);

    public static bool IsNoAnswer(Exception exception, CancellationToken cancellationToken) =>
        exception is HttpRequestException or IOException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested);

    public KubernetesUnreachableException Unreachable(Exception exception)
    {
        var (cause, remedy) = Explain(exception);
        var source = configuration.Source.Length == 0 ? "" : $" (from {configuration.Source})";
        return new KubernetesUnreachableException($"cannot reach the Kubernetes API server at {configuration.Server}{source}: {cause}; {remedy}", exception);
    }

    public void Dispose() => _client?.Dispose();

    /// <summary>Logs in and sends; when the credential is refused, once more with a newer one.</summary>
    async Task<T> LogInAndAsync<T>(Func<Credential, CancellationTokenSource, CancellationToken, Task<T>> send, CancellationToken cancellationToken)
    {
        for (var attempt = 0; ; attempt++)
        {
            var credential = await CredentialAsync(cancellationToken);
            using var timeout = new CancellationTokenSource(KubernetesApi.RequestTimeout, time);
            using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, timeout.Token);
            try
            {
                return await send(credential, timeout, ended.Token);
            }
            catch (KubernetesApiException refusal) when (refusal.IsUnauthorized)
            {
                if (!configuration.Credentials.Renew(credential) || attempt > 0)
                {
                    throw Unauthorized(refusal);
                }
            }
            catch (Exception exception) when (IsNoAnswer(exception, cancellationToken))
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
            // a plugin or a token file may work again later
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

    static HttpRequestMessage UpgradeRequest(string path, string protocol) => new(HttpMethod.Get, path)
    {
        Headers =
        {
            { "Accept", "*/*" },
            { "Connection", "Upgrade" },
            { "Upgrade", "websocket" },
            { "Sec-WebSocket-Version", "13" },
            { "Sec-WebSocket-Key", Convert.ToBase64String(RandomNumberGenerator.GetBytes(16)) },
            { "Sec-WebSocket-Protocol", protocol },
        },
    };

    static (string Cause, string Remedy) Explain(Exception exception)
    {
        if (exception is OperationCanceledException or TimeoutException)
        {
            return ("no answer in time", "check that the server is up and that nothing between drops packets");
        }

        var inner = exception;
        while (inner is not (null or AuthenticationException))
        {
            inner = inner.InnerException;
        }

        return inner is null
            ? (exception.GetBaseException().Message, "check that the server is up and its address is right")
            : ($"TLS: {inner.Message}", "check certificate-authority and tls-server-name");
    }

    async Task<HttpResponseMessage> SendOnceAsync(Func<HttpRequestMessage> create, Credential credential, CancellationToken cancellationToken)
    {
        using var request = create();
        var description = $"{request.Method} {request.RequestUri}";
        using var measure = new RequestMeasure(request.Method, request.RequestUri!.OriginalString, time);
        request.RequestUri = new Uri(_base + request.RequestUri);
        request.Version = request.Headers.Upgrade.Count == 0 ? HttpVersion.Version20 : HttpVersion.Version11;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionOrLower;
        if (!request.Headers.Contains("Accept"))
        {
            request.Headers.Accept.Add(new MediaTypeWithQualityHeaderValue("application/json"));
        }

        // the server notes this name as the manager of the fields that are written
        var version = typeof(ApiTransport).Assembly.GetName().Version?.ToString(3);
        request.Headers.UserAgent.Add(new ProductInfoHeaderValue("slotwise", version));
        request.Headers.Host = configuration.TlsServerName; // the handler takes the name to verify from here
        if (credential.Authorization is { } authorization)
        {
            request.Headers.TryAddWithoutValidation("Authorization", authorization);
        }

        foreach (var (name, value) in configuration.ImpersonationHeaders)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        var response = await ClientFor(credential).SendAsync(request, HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        measure.Code = response.StatusCode;
        if (response.IsSuccessStatusCode || response.StatusCode == HttpStatusCode.SwitchingProtocols)
        {
            return response;
        }

        using (response)
        {
            var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
            throw StatusReader.Read(response.StatusCode, response.Headers, body, description, time.GetUtcNow());
        }
    }

    /// <summary>A connection keeps its client certificate; a renewed one needs new connections.</summary>
    HttpClient ClientFor(Credential credential)
    {
        lock (_lock)
        {
            if (_client is null || !Equals(_clientCertificate?.Thumbprint, credential.Certificate?.Thumbprint))
            {
                var handler = new SocketsHttpHandler();
                ServerConnection.Configure(handler, configuration, credential);
                _client = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
                _clientCertificate = credential.Certificate;
            }

            return _client;
        }
    }
}
