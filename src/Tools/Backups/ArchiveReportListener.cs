using System.Buffers;
using System.Net;
using System.Net.Sockets;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Tools.Backups;

/// <summary>Serves the archiver's status over RESP, so the operator and the CLI can query it like Redis.</summary>
sealed class ArchiveReportListener : IAsyncDisposable
{
    const int MaxConnections = 32;
    const int MaxRequestBytes = 1024;

    readonly CancellationTokenSource _shutdown = new();
    readonly TcpListener _listener;
    readonly Func<string, ArchiveReport?> _reportFor;
    readonly Task _serving;

    /// <param name="reportFor">Returns the archiver's status, or null if the given UID is not its cluster's.</param>
    public ArchiveReportListener(TcpListener listener, Func<string, ArchiveReport?> reportFor)
    {
        _listener = listener;
        _reportFor = reportFor;
        listener.Start();
        _serving = ServeAsync();
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public async ValueTask DisposeAsync()
    {
        await _shutdown.CancelAsync();
        await _serving;
        _listener.Dispose();
        _shutdown.Dispose();
    }

    static ArchiveReport Shorten(ArchiveReport report) => report with
    {
        History = report.History with
        {
            Ranges = [.. report.History.Ranges.TakeLast(ArchiveStatus.MaxListed)],
            Gaps = [.. report.History.Gaps.TakeLast(1)],
            Flushes = [.. report.History.Flushes.TakeLast(ArchiveStatus.MaxListed)],
        },
    };

    /// <summary>
    /// Accepts connections to the archiver's status port. At the connection limit it closes the oldest, so leaked
    /// connections never lock out the operator.
    /// </summary>
    async Task ServeAsync()
    {
        List<(Socket Socket, Task Handler)> open = [];
        while (!_shutdown.IsCancellationRequested)
        {
            try
            {
                var socket = await _listener.AcceptSocketAsync(_shutdown.Token);
                open.RemoveAll(one => one.Handler.IsCompleted);
                open.Add((socket, Task.Run(() => HandleAsync(socket))));
            }
            catch (Exception error) when (error is SocketException or OperationCanceledException)
            {
                await Task.WhenAny(Task.Delay(100, _shutdown.Token));
            }

            if (open.Count > MaxConnections)
            {
                open[0].Socket.Dispose();
                await open[0].Handler;
            }
        }

        await Task.WhenAll(open.Select(one => one.Handler));
    }

    async Task HandleAsync(Socket socket)
    {
        var reader = new RespReader(new RespLimits(MaxRequestBytes, MaxDepth: 2, MaxRequestBytes / 2));
        var buffer = new byte[MaxRequestBytes];
        var kept = 0;
        try
        {
            while (await socket.ReceiveAsync(buffer.AsMemory(kept), _shutdown.Token) is > 0 and var count)
            {
                var unread = new ReadOnlySequence<byte>(buffer, 0, kept + count);
                while (reader.TryRead(ref unread, out var request))
                {
                    var reply = new ArrayBufferWriter<byte>();
                    RespWriter.WriteReply(reply, Answer(request), isResp3: false);
                    await socket.SendAsync(reply.WrittenMemory, _shutdown.Token);
                }

                kept = (int)unread.Length;
                unread.CopyTo(buffer);
            }
        }
        catch (Exception error) when (error
            is SocketException or ObjectDisposedException or OperationCanceledException or RedisProtocolException)
        {
            // A broken or invalid request needs no error reply: the connection is closed below.
        }
        finally
        {
            socket.Dispose();
        }
    }

    /// <summary>
    /// Returns the archiver's status if the request has the cluster's UID. Any other request gets "unknown command",
    /// which does not reveal what service this is.
    /// </summary>
    RespValue Answer(RespValue request) =>
        request.Items is [var name, var uid] && name.AsText() == ArchiverObserver.ReportCommand
        && _reportFor(uid.AsText() ?? "") is { } report
            ? RespValue.Text(Shorten(report).ToJson())
            : RespValue.Error("ERR unknown command");
}
