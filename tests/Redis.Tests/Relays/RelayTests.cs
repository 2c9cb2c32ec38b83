using System.Buffers;
using System.Text;
using Slotwise.Redis.Relays;
using static Slotwise.Redis.Tests.Relays.RelayedClusters;

namespace Slotwise.Redis.Tests.Relays;

/// <summary>The relay between a client and real servers.</summary>
[Trait("Needs", "Linux")]
public sealed class RelayTests(RelayedClusters clusters) : IClassFixture<RelayedClusters>
{
    const string Oldest = "redis 7.0";
    const string StoredId = "ffffffffffffffffffffffffffffffffffffffff";
    const string StoredLine = StoredId + " 127.0.9.2:6379@16379,inside-2 master - 0 0 1 connected 0-5";

    public static MatrixTheoryData<string, int> Dialects => new(Versions, [2, 3]);

    public static TheoryData<string> AllVersions => [.. Versions];

    [Theory]
    [MemberData(nameof(Dialects))]
    public async Task Every_address_is_an_outside_one(string version, int protocol)
    {
        var ports = (await clusters.OfAsync(version)).Select(server => server.Endpoint.Port).ToArray();
        await using var client = await clusters.ConnectAsync(version, protocol);
        var id = await client.AskAsync("CLUSTER MYID");
        foreach (var preferred in new[] { "hostname", "unknown-endpoint", "ip" })
        {
            await client.AskAsync($"CONFIG SET cluster-preferred-endpoint-type {preferred}");
            var slots = await client.AskAsync("cluster SLOTS");
            var shards = await client.AskAsync("CLUSTER shards");
            var nodes = await client.AskAsync("Cluster Nodes");
            var replicas = await client.AskAsync($"CLUSTER SLAVES {id}");

            Assert.Equal(
                ["outside-1 7001", "outside-3 7003", "outside-2 7002"],
                slots.Items.ToArray().SelectMany(range => range.Items[2..].ToArray()).Select(node => $"{node.Items[0]} {node.Items[1]}"));
            Assert.Contains("port, 7003, ip, outside-3, endpoint, outside-3, hostname, outside-3, role, replica", shards.ToString(), StringComparison.Ordinal);
            Assert.Equal(protocol == 3 ? RespKind.Map : RespKind.Array, shards.Items[0].Kind);
            Assert.Contains($"{id} outside-1:7001@{ports[0] + 10000},outside-1 myself,master - ", nodes.AsText(), StringComparison.Ordinal);
            Assert.Equal(protocol == 3 ? RespKind.VerbatimString : RespKind.BulkString, nodes.Kind);
            Assert.Contains(" outside-3:7003@", Assert.Single(replicas.Items.ToArray()).AsText(), StringComparison.Ordinal);
            Assert.All([slots, shards, nodes, replicas], reply => Assert.False(NamesInside(reply.ToString()), reply.ToString()));

            // without a host a redirection names no node, and means the host that the client dialled
            Assert.Equal(preferred == "unknown-endpoint" ? $"MOVED 15495 :{ports[1]}" : "MOVED 15495 outside-2:7002", (await client.AskAsync("GET a")).ErrorText);
        }
    }

    [Theory]
    [MemberData(nameof(Dialects))]
    public async Task An_unknown_replica_is_left_out_and_an_unknown_master_keeps_its_address(string version, int protocol)
    {
        await using var client = await RelayedClient.ConnectAsync((await clusters.OfAsync(version))[0], Book(1));
        await client.AskAsync($"HELLO {protocol}");

        foreach (var question in new[] { "SLOTS", "SHARDS", "NODES" })
        {
            var reply = (await client.AskAsync($"CLUSTER {question}")).ToString();
            Assert.Contains("outside-1", reply, StringComparison.Ordinal);
            Assert.Contains("127.0.9.2", reply, StringComparison.Ordinal);
            Assert.DoesNotContain("127.0.9.3", reply, StringComparison.Ordinal);
        }

        Assert.Equal(RespValue.Array(), await client.AskAsync($"CLUSTER REPLICAS {await client.AskAsync("CLUSTER MYID")}"));
        Assert.StartsWith("MOVED 15495 127.0.9.2:", (await client.AskAsync("GET a")).ErrorText, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(AllVersions))]
    public async Task A_slot_on_the_move_is_asked_for_outside(string version)
    {
        var target = await AskAsync((await clusters.OfAsync(version))[1], "CLUSTER MYID");
        await using var client = await clusters.ConnectAsync(version);
        await client.AskAsync($"CLUSTER SETSLOT 7365 MIGRATING {target}");

        var reply = await client.AskAsync("GET c");
        await client.AskAsync("CLUSTER SETSLOT 7365 STABLE");

        Assert.Equal("ASK 7365 outside-2:7002", reply.ErrorText);
    }

    // Random conversations, cut at random. What the server really sent is the measure of what the client gets.
    [Theory]
    [MemberData(nameof(AllVersions))]
    public async Task Real_topologies_are_rewritten_and_stored_ones_never(string version)
    {
        await using var setup = await clusters.ConnectAsync(version);
        var id = (await setup.AskAsync("CLUSTER MYID")).ToString();
        await setup.WriteAsync(
            RelayedClient.Request("MSET", "{b}nodes", StoredLine + "\n", "{b}moved", $"\r\n-MOVED 1 127.0.9.2:6379\r\n{StoredId}")
            + RelayedClient.Request("RPUSH", "{b}replicas", StoredLine) + RelayedClient.Request("RPUSH", "{b}message", "message", "x", StoredLine)
            + RelayedClient.Request("RPUSH", "{b}confirmation", "subscribe", "x", "1"));
        await setup.AskAsync("PING");

        for (var seed = 0; seed < 60; seed++)
        {
            var requests = RandomConversation.Of(new Random(seed), id, StoredLine);
            await using var client = await clusters.ConnectAsync(version, seed: seed);
            await client.WriteAsync(requests + "RESET\r\nECHO last\r\n");

            // one reply too few would end it early here, and one too many would keep a drain waiting
            List<RespValue> got = [];
            if (seed % 2 == 0)
            {
                client.CloseSendingHalf();
            }

            while (got.LastOrDefault().AsText() != "last")
            {
                got.Add(await client.ReadAsync());
            }

            client.Drain();
            await client.Ended;

            var sent = new ReadOnlySequence<byte>(((ChoppedStream)client.Server).Received.ToArray());
            var reader = new RespReader();
            foreach (var reply in got)
            {
                Assert.True(reader.TryRead(ref sent, out var original));
                AssertRelayed(original, reply, seed);
            }
        }
    }

    [Theory]
    [MemberData(nameof(Dialects))]
    public async Task A_channel_whose_slot_moves_away_is_no_reply(string version, int protocol)
    {
        await using var client = await clusters.ConnectAsync(version, protocol);
        await client.AskAsync("SSUBSCRIBE f");
        var servers = await clusters.OfAsync(version);
        await AskAsync(servers[0], $"CLUSTER SETSLOT 3168 NODE {await AskAsync(servers[1], "CLUSTER MYID")}");
        await AskAsync(servers[0], $"CLUSTER SETSLOT 3168 NODE {await AskAsync(servers[0], "CLUSTER MYID")}");

        Assert.Equal("[sunsubscribe, f, 0]", (await client.ReadAsync()).ToString());
        Assert.False(NamesInside((await client.AskAsync("CLUSTER NODES")).ToString()));
    }

    [Fact]
    public async Task A_refused_CLIENT_REPLY_alters_no_value()
    {
        await using var client = await clusters.ConnectAsync(Oldest);
        await client.AskAsync("ACL SETUSER talkative on nopass ~* +@all -client|reply");
        await client.AskAsync("AUTH talkative x");

        await client.WriteAsync($"CLIENT REPLY SKIP\r\nECHO '{StoredLine}'\r\nPING\r\nCLUSTER NODES\r\n");

        Assert.Equal("NOPERM", (await client.ReadAsync()).ErrorCode);
        Assert.Equal(StoredLine, (await client.ReadAsync()).AsText());
    }

    [Theory]
    [InlineData("PING\n", "+PONG\r\n")]
    [InlineData("\r\n  get \"a\"\r\n", "-MOVED 15495 outside-2:7002\r\n")]
    [InlineData("*-1\r\nPING\r\n", "+PONG\r\n")]
    [InlineData("PING\r\nECHO \"open\r\n", "+PONG\r\n-ERR Protocol error: unbalanced quotes in request\r\n")]
    [InlineData("*1\r\n+PING\r\n", "-ERR Protocol error: expected '$', got '+'\r\n")]
    [InlineData("*1\r\n$2000000000\r\n", "-ERR Protocol error: invalid bulk length\r\n")]
    [InlineData("*99999999999999999999999\r\n", "-ERR Protocol error: invalid multibulk length\r\n")]
    [InlineData("PING\r\n*2\r\n$3\r\nGET", "+PONG\r\n")]
    public async Task A_client_that_closes_its_sending_half_gets_what_the_server_says(string requests, string replies)
    {
        await using var client = await clusters.ConnectAsync(Oldest);

        await client.WriteAsync(requests);
        client.CloseSendingHalf();

        Assert.Equal(replies, await client.ReadToEndAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public async Task A_blocked_pop_ends_with_its_client(int? seed)
    {
        var server = (await clusters.OfAsync(Oldest))[0];
        await using var client = await clusters.ConnectAsync(Oldest, seed: seed);
        await client.SendAsync("BLPOP {b}jobs 0");
        await UntilBlockedAsync(server, 1);

        client.Stream.Close();

        await UntilBlockedAsync(server, 0);
    }

    /// <summary>None of the tests' servers has this command of Redis 8.10.</summary>
    [Fact]
    public void BLMOVEM_is_taken_for_a_blocked_pop() =>
        Assert.Equal(RequestKind.Blocking, RequestKinds.Of("blmovem", "from", "to", words: 6));

    [Fact]
    public async Task A_drain_waits_for_a_reply_the_rest_of_a_request_and_the_end_of_a_transaction()
    {
        var server = (await clusters.OfAsync(Oldest))[0];
        await using var client = await clusters.ConnectAsync(Oldest);
        await client.WriteAsync("BLPOP {b}drained 0\r\n");
        await UntilBlockedAsync(server, 1);

        client.Drain();
        await AskAsync(server, "RPUSH {b}unrelated x");
        Assert.False(client.Ended.IsCompleted);
        await client.WriteAsync("WATCH {b}w\r\n");
        await FormedCluster.UntilAsync("the server has WATCH", async () => (await AskAsync(server, "CLIENT LIST")).ToString().Contains(" qbuf=12 ", StringComparison.Ordinal));
        await AskAsync(server, "RPUSH {b}drained x");

        Assert.Equal("[{b}drained, x]", (await client.ReadAsync()).ToString());
        Assert.Equal(RespValue.Ok, await client.ReadAsync());
        Assert.Equal(RespValue.Ok, await client.AskAsync("MULTI"));
        Assert.Equal("QUEUED", (await client.AskAsync("PING")).AsText());
        await client.WriteAsync("EXEC\r\nPI");
        Assert.Equal("[PONG]", (await client.ReadAsync()).ToString());
        await client.WriteAsync("NG\r\n");
        Assert.Equal("+PONG\r\n", await client.ReadToEndAsync());
    }

    [Theory]
    [MemberData(nameof(AllVersions))]
    public async Task A_replication_stream_passes_as_it_is(string version)
    {
        await using var client = await clusters.ConnectAsync(version, seed: 1);
        await client.AskAsync("REPLCONF capa eof rdb-only 1");

        await client.SendAsync("SYNC");

        var stream = await client.ReadToEndAsync();
        Assert.StartsWith("$EOF:", stream.TrimStart('\n'), StringComparison.Ordinal);
        Assert.Equal(Encoding.Latin1.GetString(((ChoppedStream)client.Server).Received.ToArray())["+OK\r\n".Length..], stream);
    }

    [Fact]
    public async Task A_pipeline_with_more_topologies_than_are_remembered_is_matched_to_its_end()
    {
        const int Pairs = 6000;
        await using var client = await clusters.ConnectAsync(Oldest);

        var sending = client.WriteAsync(string.Concat(Enumerable.Repeat($"CLUSTER NODES\nECHO '{StoredLine}'\n", Pairs)));

        for (var i = 0; i < Pairs; i++)
        {
            Assert.False(NamesInside((await client.ReadAsync()).ToString()));
            Assert.Equal(StoredLine, (await client.ReadAsync()).AsText());
        }

        await sending;
    }

    static Task UntilBlockedAsync(RedisServer server, int clients) => FormedCluster.UntilAsync(
        $"{clients} clients are blocked",
        async () => (await AskAsync(server, "INFO clients")).ToString().Contains($"blocked_clients:{clients}\r", StringComparison.Ordinal));

    static void AssertRelayed(RespValue original, RespValue relayed, int seed)
    {
        if (!original.Items.IsEmpty && original.ToString().Contains(StoredId, StringComparison.Ordinal))
        {
            Assert.Equal(original.Items.Length, relayed.Items.Length);
            foreach (var (first, second) in original.Items.ToArray().Zip(relayed.Items.ToArray()))
            {
                AssertRelayed(first, second, seed);
            }

            return;
        }

        var mustStay = original.ToString().Contains(StoredId, StringComparison.Ordinal) || !NamesInside(original.ToString()) || original.Kind == RespKind.SimpleString;
        Assert.True(mustStay ? original == relayed : !NamesInside(relayed.ToString()), $"seed {seed}: the server sent {original}, and the client got {relayed}");
    }
}
