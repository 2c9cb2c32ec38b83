using System.Text;

namespace Slotwise.Redis.Tests.Relays;

/// <summary>The relay before a server that says what real ones say too seldom to wait for.</summary>
[Trait("Needs", "Linux")]
public sealed class ScriptedRelayTests
{
    const string Id = "0123456789012345678901234567890123456789";
    const string Inside = Id + " fd00::2:6379@16379 master - 0 0 1 connected\n";
    const string Outside = Id + " 2001:db8::2:7002@16379 master - 0 0 1 connected\n";

    static readonly AddressTable Book = new() { ["fd00::2"] = new("2001:db8::2", 7002), ["pod"] = new("example.com", 7003) };

    public static TheoryData<string, string, string?> Exchanges => new()
    {
        { "GET a\n", "-MOVED 1 fd00::2:6379\r\n", "-MOVED 1 2001:db8::2:7002\r\n" },
        { "GET a\n", "-ASK 1 [fd00::2]:6379\r\n", "-ASK 1 2001:db8::2:7002\r\n" },
        { "GET a\n", "-MOVED 1 ?:6379\r\n", null },
        { "GET a\n", "-MOVED to pod:6379\r\n", null },
        { "EXEC\n", "*2\r\n-MOVED 1 pod:6379\r\n:1\r\n", "*2\r\n-MOVED 1 example.com:7003\r\n:1\r\n" },
        { "CLUSTER NODES\n", "|1\r\n+a\r\n+b\r\n" + Bulk(Inside), "|1\r\n+a\r\n+b\r\n" + Bulk(Outside) },
        { "CLUSTER NODES\n", Bulk(Inside + "no node\n"), null },
        { "CLUSTER SLOTS\n", "*1\r\n" + Bulk(Inside), null },
        { "CLUSTER NODES\n", Bulk($"{Id} :0@0,pod,tcp-port=6379 slave,noaddr - 0 0 1 disconnected\n"), Bulk($"{Id} example.com:7003@0,example.com slave,noaddr - 0 0 1 disconnected\n") },
        {
            "CLUSTER SHARDS\n",
            $"*1\r\n%1\r\n+nodes\r\n*1\r\n%3\r\n+id\r\n+{Id}\r\n+tls-port\r\n:6380\r\n+endpoint\r\n+pod\r\n",
            $"*1\r\n%1\r\n+nodes\r\n*1\r\n%4\r\n+id\r\n+{Id}\r\n+tls-port\r\n:7003\r\n+endpoint\r\n{Bulk("example.com")}{Bulk("port")}:7003\r\n"
        },

        // Redis 7.0 puts pushes and lines of MONITOR into the reply of EXEC
        {
            "MONITOR\nMULTI\nECHO x\nCLUSTER NODES\nEXEC\n",
            $"+OK\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n>1\r\n+push\r\n+1.000000 [0] x\r\n{Bulk(Inside)}{Bulk(Inside)}",
            $"+OK\r\n+OK\r\n+QUEUED\r\n+QUEUED\r\n*2\r\n>1\r\n+push\r\n+1.000000 [0] x\r\n{Bulk(Inside)}{Bulk(Outside)}"
        },

        // the slot moves while SUNSUBSCRIBE is on its way
        {
            "SUNSUBSCRIBE a\nGET x\nCLUSTER NODES\n",
            $"*3\r\n{Bulk("sunsubscribe")}{Bulk("a")}:0\r\n-MOVED 15495 other:1\r\n{Bulk(Inside)}{Bulk(Inside)}",
            $"*3\r\n{Bulk("sunsubscribe")}{Bulk("a")}:0\r\n-MOVED 15495 other:1\r\n{Bulk(Inside)}{Bulk(Outside)}"
        },
        { "CLIENT REPLY SKIP\nAUTH x\nGET x\nCLUSTER NODES\n", $"-NOAUTH Authentication required.\r\n{Bulk(Inside)}{Bulk(Inside)}", null },
        { "MULTI\nSUBSCRIBE a b\nEXEC\nGET x\nCLUSTER NODES\n", $"+OK\r\n+QUEUED\r\n*1\r\n*0\r\n*0\r\n{Bulk(Inside)}", null },
        { "PSYNC ? -1\n", "+FULLRESYNC x 0\r\n$3\r\nrdb\r\n-MOVED 1 pod:6379\r\n", null },
    };

    [Theory]
    [MemberData(nameof(Exchanges))]
    public async Task The_client_gets(string requests, string replies, string? changed)
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var (near, server) = await RelayedClient.PairAsync();
            await using var client = await RelayedClient.ConnectAsync(near, Book, seed);

            await client.WriteAsync(requests);
            await server.ReadExactlyAsync(new byte[requests.Length], client.Stop);
            await server.WriteAsync(Encoding.Latin1.GetBytes(replies), client.Stop);
            await server.DisposeAsync();

            Assert.Equal(changed ?? replies, await client.ReadToEndAsync());
        }
    }

    // Each piece must arrive before the next is sent, which it could not if the relay collected them.
    [Theory]
    [InlineData(true, "*2\r\n$3\r\nSET\r\n$536870912\r\n")]
    [InlineData(true, "an endless line")]
    [InlineData(true, "*x")]
    [InlineData(false, "$536870912\r\n")]
    [InlineData(false, "-MOVED ")]
    public async Task Long_values_and_endless_lines_stream_through(bool isRequest, string beginning)
    {
        var (near, server) = await RelayedClient.PairAsync();
        await using var _ = server;
        await using var client = await RelayedClient.ConnectAsync(near, Book);
        var (from, to) = isRequest ? (client.Stream, server) : (server, client.Stream);

        for (var i = 0; i < 100; i++)
        {
            var piece = Encoding.Latin1.GetBytes((i == 0 ? beginning : "") + new string('x', 30_000));
            var arrived = new byte[piece.Length];
            await from.WriteAsync(piece, client.Stop);
            await to.ReadExactlyAsync(arrived, client.Stop);
            Assert.True(piece.AsSpan().SequenceEqual(arrived));
        }
    }

    static string Bulk(string text) => $"${text.Length}\r\n{text}\r\n";
}
