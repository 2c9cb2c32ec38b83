using System.Net.Sockets;
using System.Text;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Busy;

/// <summary>The blocking connections of one thread. They cost far less processor time than a client library.</summary>
sealed class Links : IDisposable
{
    readonly Dictionary<string, (TcpClient Client, BufferedStream Out, StreamReader In)> _links = [];

    /// <summary>A line or a string for each key. A broken connection is an error for all keys.</summary>
    public string[] Send(string host, int[] keys, Action<int, Stream> command, bool isAsking)
    {
        try
        {
            var (_, to, from) = Open(host);
            foreach (var key in keys)
            {
                to.Write(isAsking ? "ASKING\r\n"u8 : []);
                command(key, to);
            }

            to.Flush();
            return [.. keys.Select(_ => isAsking && Read(from) is not "+OK" and var refusal ? refusal : Read(from))];
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            _links.Remove(host, out var broken);
            broken.Client?.Dispose();
            return [.. keys.Select(_ => $"-{host}: {error.Message}")];
        }
    }

    /// <summary>Null if the server does not tell.</summary>
    public ClusterNodesTable? AskOwners(string host) =>
        Send(host, [0], (_, to) => to.Write("CLUSTER NODES\r\n"u8), isAsking: false)[0] is [not '-', ..] table
            ? ClusterNodesTable.Parse(table)
            : null;

    public void Dispose()
    {
        foreach (var link in _links.Values)
        {
            link.Client.Dispose();
        }
    }

    static string Read(StreamReader from)
    {
        var line = from.ReadLine() ?? throw new IOException("the server closed the connection");
        if (line is not ['$', ..])
        {
            return line;
        }

        var text = new char[int.Parse(line[1..]) + 2];
        from.ReadBlock(text);
        return new string(text[..^2]);
    }

    (TcpClient Client, BufferedStream Out, StreamReader In) Open(string host)
    {
        if (!_links.TryGetValue(host, out var link))
        {
            var client = new TcpClient(host, 6379) { NoDelay = true, ReceiveTimeout = 60_000, SendTimeout = 60_000 };
            var stream = client.GetStream();
            _links[host] = link = (client, new(stream, 128 << 10), new(stream, Encoding.ASCII, false, 64 << 10));
        }

        return link;
    }
}
