using System.Net.Sockets;
using System.Text;

namespace Slotwise.EndToEnd.Memory;

/// <summary>One blocking connection that sends and reads exactly when the test says. It throws for any error.</summary>
sealed class RawClient : IDisposable
{
    readonly TcpClient _client;
    readonly NetworkStream _stream;
    readonly StreamReader _replies;

    public RawClient(string address)
    {
        _client = new(address, 6379) { NoDelay = true, ReceiveTimeout = 60_000, SendTimeout = 60_000 };
        _stream = _client.GetStream();
        _replies = new(_stream, Encoding.Latin1, false, 4096);
    }

    public static string Command(params string[] words) =>
        $"*{words.Length}\r\n{string.Concat(words.Select(word => $"${word.Length}\r\n{word}\r\n"))}";

    public void Send(string text) => _stream.Write(Encoding.Latin1.GetBytes(text));

    /// <summary>The next reply, or the last item of an array. An error reply is an exception.</summary>
    public string Read() => TryRead() is var reply && reply is ['-', ..] ? throw new IOException(reply) : reply;

    /// <summary>The same, but an error reply is returned with its minus sign.</summary>
    public string TryRead() => (_replies.ReadLine() ?? throw new IOException("the server closed the connection")) switch
    {
        ['*', .. var count] => Enumerable.Range(0, int.Parse(count)).Select(_ => TryRead()).ToList()[^1],
        ['$', not '-', ..] line => ReadBulk(int.Parse(line[1..])),
        var line => line,
    };

    public string Ask(params string[] words)
    {
        Send(Command(words));
        return Read();
    }

    public void Dispose() => _client.Dispose();

    string ReadBulk(int length)
    {
        var text = new char[length + 2];
        return _replies.ReadBlock(text) == text.Length
            ? new string(text, 0, length)
            : throw new IOException("the server closed the connection");
    }
}
