using System.Net.WebSockets;
using System.Security.Cryptography;
using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// The KubernetesClient.Aot client that carries all traffic to the API server. Each instance has one client
/// certificate. Each call passes its credential, so that a 401 renews exactly the one that was rejected.
/// </summary>
sealed class LibraryClient : k8s.Kubernetes
{
    const string ChannelProtocol = k8s.WebSocketProtocol.V4BinaryWebsocketProtocol;
    const string TunnelProtocol = "SPDY/3.1+portforward.k8s.io";

    readonly Version _httpVersion;

    public LibraryClient(KubernetesConfiguration configuration, Credential credential, TimeProvider time)
        : base(Configure(configuration, credential), new ResponseHandler(configuration.Server, time))
    {
        _httpVersion = ServerConnection.VersionFor(configuration);

        // Default headers also reach WebSockets, for which the library ignores its own TlsServerName.
        HttpClient.DefaultRequestHeaders.Host = configuration.TlsServerName;
        foreach (var (name, value) in configuration.ImpersonationHeaders)
        {
            HttpClient.DefaultRequestHeaders.TryAddWithoutValidation(name, value);
        }

        CreateWebSocketBuilder = () => new SharedHandlerBuilder(HttpClient);
    }

    /// <summary>Sends a request with a relative URI, and returns once the response headers have arrived.</summary>
    public async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, Credential credential, CancellationToken cancellationToken)
    {
        request.Version = _httpVersion;
        request.Headers.Accept.ParseAdd("application/json");
        return await SendRequestRaw("", Complete(request, credential), cancellationToken);
    }

    public Task<WebSocket> ExecAsync(
        NamespacedName pod, ExecRequest exec, Credential credential, CancellationToken cancellationToken) =>
        WebSocketNamespacedPodExecAsync(
            Uri.EscapeDataString(pod.Name),
            Uri.EscapeDataString(pod.Namespace!),
            exec.Command,
            exec.Container,
            stderr: !exec.HasTerminal,
            stdin: exec.HasInput,
            stdout: true,
            tty: exec.HasTerminal,
            ChannelProtocol,
            HeadersOf(credential),
            cancellationToken);

    public Task<WebSocket> ForwardAsync(
        string ns, string pod, int port, Credential credential, CancellationToken cancellationToken) =>
        WebSocketNamespacedPodPortForwardAsync(
            Uri.EscapeDataString(pod),
            Uri.EscapeDataString(ns),
            [port],
            ChannelProtocol,
            HeadersOf(credential),
            cancellationToken);

    /// <summary>Upgrades the connection manually, as ClientWebSocket rejects the slash in the subprotocol.</summary>
    public async Task<WebSocket> OpenTunnelAsync(
        string ns, string pod, Credential credential, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, RequestUri.Object<V1Pod>(ns, pod, "portforward"))
        {
            Headers =
            {
                { "Connection", "Upgrade" },
                { "Upgrade", "websocket" },
                { "Sec-WebSocket-Version", "13" },
                { "Sec-WebSocket-Key", Convert.ToBase64String(RandomNumberGenerator.GetBytes(16)) },
                { "Sec-WebSocket-Protocol", TunnelProtocol },
            },
        };
        var response = await HttpClient.SendAsync(
            Complete(request, credential), HttpCompletionOption.ResponseHeadersRead, cancellationToken);
        var options = new WebSocketCreationOptions { KeepAliveInterval = WebSocket.DefaultKeepAliveInterval };
        return WebSocket.CreateFromStream(await response.Content.ReadAsStreamAsync(cancellationToken), options);
    }

    static k8s.KubernetesClientConfiguration Configure(KubernetesConfiguration configuration, Credential credential) =>
        new()
        {
            Host = configuration.Server.AbsoluteUri,

            // The API server records this name as the manager of the fields that a patch writes.
            UserAgent = $"slotwise/{typeof(LibraryClient).Assembly.GetName().Version?.ToString(3)}",

            // SslCaCerts stays null: with it, the library would replace our check by one that ignores the hostname.
            FirstMessageHandlerSetup = handler =>
            {
                ServerConnection.Configure(handler, configuration, credential);

                // The library enumerates this collection for every WebSocket.
                handler.SslOptions.ClientCertificates ??= [];
            },
        };

    static Dictionary<string, List<string>>? HeadersOf(Credential credential) =>
        credential.Authorization is { } authorization ? new() { ["Authorization"] = [authorization] } : null;

    HttpRequestMessage Complete(HttpRequestMessage request, Credential credential)
    {
        request.RequestUri = new Uri(BaseUri.AbsoluteUri.TrimEnd('/') + request.RequestUri);
        if (credential.Authorization is { } authorization)
        {
            request.Headers.TryAddWithoutValidation("Authorization", authorization);
        }

        return request;
    }

    /// <summary>Opens WebSockets with the same TLS settings, proxy and errors as other requests.</summary>
    sealed class SharedHandlerBuilder(HttpClient client) : k8s.WebSocketBuilder
    {
        public override async Task<WebSocket> BuildAndConnectAsync(Uri uri, CancellationToken cancellationToken)
        {
            try
            {
                await WebSocket.ConnectAsync(uri, client, cancellationToken);
                return WebSocket;
            }
            catch (WebSocketException error)
            {
                throw error.InnerException ?? new IOException(error.Message, error);
            }
        }
    }
}
