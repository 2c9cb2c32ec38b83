using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;

namespace Slotwise.Tools.Tests.PortForward;

/// <summary>
/// An API server before 1.31 with the cluster default/sample, whose pods can be watched and forwarded to. Their servers know inline
/// commands: WHO names the pod, GO HOST redirects there, BREAK fails the forward, and anything else is echoed.
/// </summary>
sealed class ForwardingApi : IAsyncDisposable
{
    const string PodsPath = "/api/v1/namespaces/default/pods";

    readonly ConcurrentDictionary<string, string> _pods = [];
    readonly Channel<string> _changes = Channel.CreateUnbounded<string>();
    CancellationTokenSource _outage = new();

    ForwardingApi(ApiServer server) => Server = server;

    public ApiServer Server { get; }

    /// <summary>Pods that count as ready, though their port is closed (false) or their host is lost (true).</summary>
    public ConcurrentDictionary<string, bool> Dead { get; } = [];

    public bool MayWatch { get; set; } = true;

    /// <summary>With one, the servers speak TLS on 6381 and nothing else, and want a certificate of clients.</summary>
    public X509Certificate2? Certificate { get; set; }

    public static async Task<ForwardingApi> StartAsync(int pods, string spec = "")
    {
        var api = new ForwardingApi(await ApiServer.StartAsync());
        api.Server.Answer = api.Answer;
        api.SetSpec(spec);
        for (var shard = 0; shard < pods; shard++)
        {
            api._pods[$"sample-{shard}-0"] = Pod($"sample-{shard}-0", $"10.1.{shard / 256}.{shard % 256}");
        }

        return api;
    }

    public void SetSpec(string more) => Server.Objects["/apis/redis.slotwise.dev/v1beta1/namespaces/default/redisclusters/sample"] =
        $$"""{"metadata": {"name": "sample", "namespace": "default"}, "spec": {"shards": 3, "image": "redis:7.0"{{more}} } }""";

    public void SetSecret(string name, params (string Key, string Text)[] data) => Server.Objects[$"/api/v1/namespaces/default/secrets/{name}"] = new JsonObject
    {
        ["metadata"] = new JsonObject { ["name"] = name },
        ["data"] = new JsonObject(data.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)Convert.ToBase64String(Encoding.UTF8.GetBytes(entry.Text))))),
    }.ToJsonString();

    public void SetPod(string name, string address) => _changes.Writer.TryWrite($$"""{"type": "MODIFIED", "object": {{_pods[name] = Pod(name, address)}} }""");

    /// <summary>Cuts all connections, and every new one.</summary>
    public void GoAway() => _outage.Cancel();

    public void ComeBack() => _outage = new();

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        _outage.Dispose();
    }

    static string Pod(string name, string address) =>
        $$"""{"metadata": {"name": "{{name}}", "namespace": "default", "resourceVersion": "1"}, "status": {"podIP": "{{address}}", """
        + """ "conditions": [{"type": "Ready", "status": "True"}], "containerStatuses": [{"name": "redis", "state": {"running": {}}}]}}""";

    public static Task SendAsync(WebSocket socket, byte channel, params ReadOnlySpan<byte> bytes) =>
        socket.SendAsync((byte[])[channel, .. bytes], WebSocketMessageType.Binary, endOfMessage: true, CancellationToken.None);

    public static async Task PassDownAsync(Stream server, WebSocket socket)
    {
        var buffer = new byte[32 << 10];
        while (await server.ReadAsync(buffer) is > 0 and var length)
        {
            await SendAsync(socket, 0, buffer.AsSpan(0, length));
        }
    }

    public static async Task PassUpAsync(WebSocket socket, Stream server)
    {
        var buffer = new byte[32 << 10];
        for (var header = 1; await socket.ReceiveAsync(buffer, CancellationToken.None) is { MessageType: WebSocketMessageType.Binary } part; header = part.EndOfMessage ? 1 : 0)
        {
            await server.WriteAsync(buffer.AsMemory(header..part.Count));
        }
    }

    Task? Answer(HttpContext context)
    {
        var cutting = _outage.Token.Register(context.Abort);
        context.Response.RegisterForDispose(cutting);
        return context.Request.Path.Value![1..].Split('/') switch
        {
            [.., "pods", var pod, "portforward"] => ForwardAsync(context, pod),
            _ when context.Request.Path != PodsPath => null,
            _ when context.Request.Query.ContainsKey("watch") => WatchAsync(context),
            _ => context.Response.WriteAsync($$"""{"metadata": {"resourceVersion": "1"}, "items": [{{string.Join(',', _pods.Values)}}]}"""),
        };
    }

    async Task WatchAsync(HttpContext context)
    {
        if (!MayWatch)
        {
            context.Response.StatusCode = StatusCodes.Status403Forbidden;
            return;
        }

        await context.Response.Body.FlushAsync();
        await foreach (var change in _changes.Reader.ReadAllAsync(context.RequestAborted))
        {
            await context.Response.WriteAsync(change + "\n");
        }
    }

    async Task ForwardAsync(HttpContext context, string pod)
    {
        if (!context.Request.Query.ContainsKey("ports"))
        {
            context.Response.StatusCode = StatusCodes.Status400BadRequest;
            return;
        }

        if (Dead.GetValueOrDefault(pod))
        {
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        }

        using var socket = await context.WebSockets.AcceptWebSocketAsync("v4.channel.k8s.io");
        await SendAsync(socket, 0, 0xEB, 0x18);
        await SendAsync(socket, 1, 0xEB, 0x18);
        if (Dead.ContainsKey(pod) || context.Request.Query["ports"] != (Certificate is null ? "6379" : "6381"))
        {
            await SendAsync(socket, 1, "error forwarding port: connect: connection refused"u8);
            await Task.Delay(Timeout.Infinite, context.RequestAborted);
        }

        using var listener = new TcpListener(IPAddress.Loopback, 0);
        using var near = new TcpClient { NoDelay = true };
        listener.Start();
        await near.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        _ = ServeAsync(await listener.AcceptSocketAsync(), pod, socket);
        await Task.WhenAny(PassUpAsync(socket, near.GetStream()), PassDownAsync(near.GetStream(), socket));
    }

    async Task ServeAsync(Socket far, string pod, WebSocket socket)
    {
        await using var plain = new NetworkStream(far, ownsSocket: true);
        await using Stream stream = Certificate is null ? plain : new SslStream(plain);
        if (stream is SslStream encrypted)
        {
#pragma warning disable CA5359 // any certificate of a client will do
            await encrypted.AuthenticateAsServerAsync(new SslServerAuthenticationOptions
            {
                ServerCertificate = Certificate,
                ClientCertificateRequired = true,
                RemoteCertificateValidationCallback = (_, shown, _, _) => shown is not null,
            });
#pragma warning restore CA5359
        }

        using var reader = new StreamReader(stream);
        while (await reader.ReadLineAsync() is { } line)
        {
            await (line.Split(' ') switch
            {
                ["BREAK"] => SendAsync(socket, 1, "lost connection to pod"u8),
                ["GO", var host] => ReplyAsync($"-MOVED 1 {host}:6379"),
                ["WHO"] => ReplyAsync($"+{pod}"),
                _ => ReplyAsync($"+{line}"),
            });
        }

        async Task ReplyAsync(string reply) => await stream.WriteAsync(Encoding.UTF8.GetBytes(reply + "\r\n"));
    }
}
