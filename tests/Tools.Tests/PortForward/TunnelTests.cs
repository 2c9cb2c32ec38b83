using System.Buffers.Binary;
using System.IO.Compression;
using System.Net;
using System.Net.Sockets;
using System.Net.WebSockets;
using System.Text;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Tests.PortForward;

/// <summary>The test plays the container runtime. The first connection has the streams 1 and 3, the second 5 and 7.</summary>
[Trait("Needs", "Linux")]
public sealed class TunnelTests : IDisposable
{
    readonly CancellationTokenSource _late = new(TimeSpan.FromSeconds(30));
    readonly List<Tunnel> _free = [];
    readonly Tunnel _tunnel;
    readonly WebSocket _far;
    readonly WebSocketStream _runtime;

    public TunnelTests()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var near = new Socket(SocketType.Stream, ProtocolType.Tcp);
        near.Connect(listener.LocalEndpoint);
        _tunnel = new Tunnel(WebSocket.CreateFromStream(new NetworkStream(near, ownsSocket: true), new()));
        _far = WebSocket.CreateFromStream(new NetworkStream(listener.AcceptSocket(), ownsSocket: true), new() { IsServer = true });
        _runtime = WebSocketStream.Create(_far, WebSocketMessageType.Binary);
    }

    [Fact]
    public async Task The_next_connection_gets_nothing_of_the_one_before()
    {
        await using (var first = await _tunnel.ConnectAsync(6379, _free.Add, _late.Token))
        {
            using var left = new CancellationTokenSource();
            var reading = first.ReadAsync(new byte[1], left.Token).AsTask();
            await left.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        }

        await using var second = await Assert.Single(_free).ConnectAsync(6381, _free.Add, _late.Token);
        await second.WriteAsync("request"u8.ToArray(), _late.Token);
        await SendAsync(3, 0, new string('x', 5000));
        await SendAsync(1, 0, "an error of the first");
        await SendAsync(3, SpdyFrames.Fin, "");
        await SendAsync(7, 0, "re");
        await SendAsync(7, SpdyFrames.Fin, "ply");
        await SendAsync(5, SpdyFrames.Fin, "");

        Assert.Equal("reply", await new StreamReader(second).ReadToEndAsync(_late.Token));
        using var headers = new MemoryStream();
        List<string> frames = [];
        for (var header = new byte[SpdyFrames.HeaderLength]; frames.LastOrDefault() != "7 request";)
        {
            await _runtime.ReadExactlyAsync(header, _late.Token);
            var content = new byte[header[7]];
            await _runtime.ReadExactlyAsync(content, _late.Token);
            headers.Write(header is [0x80, 3, 0, 1, ..] ? content.AsSpan(10) : []);
            frames.Add(header switch
            {
                [0x80, 3, 0, var kind, ..] => $"{(kind == 1 ? "open" : "reset")} {BinaryPrimitives.ReadInt32BigEndian(content)}",
                _ => $"{header[3]} {(header[4] == SpdyFrames.Fin ? "ends" : Encoding.ASCII.GetString(content))}",
            });
        }

        Assert.Equal(["open 1", "open 3", "3 ends", "reset 3", "1 ends", "reset 1", "open 5", "open 7", "7 request"], frames);
        headers.Position = 0;

        // The stream of headers has no end, so a second read would fail.
        var plain = new byte[4096];
        var length = await new ZLibStream(headers, CompressionMode.Decompress).ReadAsync(plain, _late.Token);
        var text = Encoding.ASCII.GetString(plain, 0, length);
        Assert.EndsWith("\0\0\0\u0003\0\0\0\nstreamtype\0\0\0\u0004data\0\0\0\u0004port\0\0\0\u00046381\0\0\0\trequestid\0\0\0\u00017", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_error_ends_the_connection_and_the_tunnel()
    {
        var connection = await _tunnel.ConnectAsync(6379, _free.Add, _late.Token);
        await SendAsync(3, SpdyFrames.Fin, "");
        await SendAsync(1, 0, "connection refused");

        var error = await Assert.ThrowsAsync<IOException>(() => connection.ReadAsync(new byte[1], _late.Token).AsTask());
        await connection.DisposeAsync();

        Assert.Equal("connection refused", error.Message);
        Assert.Empty(_free);
        await Assert.ThrowsAsync<WebSocketException>(() => _runtime.CopyToAsync(Stream.Null, _late.Token));
    }

    public void Dispose()
    {
        _tunnel.Dispose();
        _far.Dispose();
        _runtime.Dispose();
        _late.Dispose();
    }

    // in two messages that cut the header
    async Task SendAsync(int stream, byte flags, string content)
    {
        byte[] frame = [0, 0, 0, (byte)stream, flags, 0, (byte)(content.Length >> 8), (byte)content.Length, .. Encoding.ASCII.GetBytes(content)];
        await _runtime.WriteAsync(frame.AsMemory(..4), _late.Token);
        await _runtime.WriteAsync(frame.AsMemory(4..), _late.Token);
    }
}
