using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;

namespace Slotwise.Data.Replays;

/// <summary>
/// Emulates the master side of a replication link on loopback. Calls block, and throw an <see cref="IOException"/> on
/// failure.
/// </summary>
sealed class StandInMaster : IDisposable
{
    public const string Disconnected = "it has closed the replication link";

    const int MaxArgumentLength = 256;
    const int EofMarkLength = 40;

    readonly TcpListener _listener = Listen();

    /// <summary>
    /// A dummy cluster bus port for this fake master. A replica in cluster mode connects to it, but needs no reply.
    /// </summary>
    readonly TcpListener _bus = Listen();

    Socket? _link;

    /// <summary>A random password, because other local users can reach the port and must not get the keys.</summary>
    public string Password { get; } = RandomNumberGenerator.GetHexString(64);

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    public int BusPort => ((IPEndPoint)_bus.LocalEndpoint).Port;

    /// <summary>The replication offset: the number of bytes sent to the replica after the RDB snapshot.</summary>
    public long Offset { get; private set; }

    /// <summary>Waits until a replica has authenticated and sent PSYNC.</summary>
    public void Accept(CancellationToken token)
    {
        while (true)
        {
            _link = Call(() => _listener.AcceptSocketAsync(token).AsTask().Await());
            using var closing = token.Register(_link.Dispose);
            if (Handshake())
            {
                return;
            }

            _link.Dispose();
        }
    }

    public void SendBase(Action<Stream> write)
    {
        var mark = RandomNumberGenerator.GetHexString(EofMarkLength, lowercase: true);
        Transmit(Encoding.ASCII.GetBytes($"+FULLRESYNC {mark} 0\r\n$EOF:{mark}\r\n"));
        using var chunks = new ChunkWriter(256 << 10, chunk => Transmit(chunk));
        write(chunks);
        chunks.Write(Encoding.ASCII.GetBytes(mark));
        chunks.EndChunk();
    }

    public void Send(ReadOnlySpan<byte> commands)
    {
        Transmit(commands);
        Offset += commands.Length;
    }

    /// <summary>Throws if the replica disconnected, as it does (and then retries) if it cannot load the RDB.</summary>
    public void AssertLinked()
    {
        Span<byte> acknowledgements = stackalloc byte[4096];
        while (Call(() => _link!.Poll(0, SelectMode.SelectRead)))
        {
            Receive(acknowledgements);
        }
    }

    /// <summary>Closes the sockets, which also aborts a call that is blocked on another thread.</summary>
    public void Dispose()
    {
        _listener.Dispose();
        _bus.Dispose();
        _link?.Dispose();
    }

    static TcpListener Listen()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        return listener;
    }

    static T Call<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception error) when (error is SocketException or InvalidOperationException)
        {
            throw ConnectionError(error);
        }
    }

    static IOException ConnectionError(Exception? cause) => new(Disconnected, cause);

    static string[] ReadCommand(RespInput input)
    {
        var words = new string[input.ReadLine() is { Type: RespType.Array, Count: > 0 and < 32 } head ? head.Count : 0];
        for (var index = 0; index < words.Length; index++)
        {
            var word = input.ReadLine() is { Type: RespType.BulkString, Count: >= 0 and <= MaxArgumentLength } line
                ? new byte[line.Count]
                : throw ConnectionError(cause: null);
            input.ReadBlob(word.Length, word);
            words[index] = Encoding.ASCII.GetString(word);
        }

        return words;
    }

    bool Handshake()
    {
        var input = new RespInput(Receive, bufferSize: 4096);
        var isAuthenticated = false;
        _link!.ReceiveTimeout = (int)Blocking.ReplyTimeout.TotalMilliseconds;
        try
        {
            for (var words = ReadCommand(input); words is not ["PSYNC", ..]; words = ReadCommand(input))
            {
                isAuthenticated |= words is ["AUTH", .., var given] && given == Password;
                Transmit(words is ["PING"] ? "+PONG\r\n"u8 : "+OK\r\n"u8);
            }

            return isAuthenticated;
        }
        catch (Exception error) when (error is IOException or RedisException)
        {
            return false;
        }
    }

    int Receive(Span<byte> buffer)
    {
        try
        {
            return _link!.Receive(buffer) is > 0 and var count ? count : throw ConnectionError(cause: null);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            throw ConnectionError(error);
        }
    }

    void Transmit(ReadOnlySpan<byte> bytes)
    {
        try
        {
            while (!bytes.IsEmpty)
            {
                bytes = bytes[_link!.Send(bytes)..];
            }
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            throw ConnectionError(error);
        }
    }
}
