using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway.Tests;

public sealed class ReceptionTests
{
    [Fact]
    public async Task The_question_may_come_in_pieces_and_so_may_a_command_that_begins_like_it()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var asking = await Caller.ConnectAsync(gateway.AnyPort);
        using var client = await Caller.ConnectAsync(gateway.AnyPort);

        await asking.SendAsync(GatewaySettings.ProbeRequest[..3]);
        await client.SendAsync("SLO");
        await Task.Delay(50);
        await asking.SendAsync(GatewaySettings.ProbeRequest[3..]);

        Assert.Equal(cluster.Settings.ProbeReplyOf(cluster.Settings.Routes[0], GatewaySettings.StampOf(cluster.Settings.ToJson())), await asking.ReadToEndAsync());
        Assert.StartsWith(":", await client.AskAsync("WLOG LEN"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Health_checks_cost_no_connection_to_a_server_and_no_line()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        var before = await cluster[0].CountAsync("total_connections_received:");

        for (var check = 0; check < 30; check++)
        {
            (await Caller.ConnectAsync(gateway.AnyPort)).Dispose();
            (await Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root)).Dispose();
            Assert.True(await gateway.AnswersAsync());
        }

        // The count's own connection, and the one on which the gateway follows the cluster.
        Assert.InRange(await cluster[0].CountAsync("total_connections_received:") - before, 1, 3);
        Assert.Empty(gateway.Lines);
    }

    [Fact]
    public async Task A_handshake_that_stalls_is_ended_and_a_silent_pool_is_not()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls: true);
        await using var gateway = await RunningGateway.StartAsync(cluster, options: RunningGateway.Quick with { HandshakeTimeout = TimeSpan.FromSeconds(3) });
        using var plain = await Caller.ConnectAsync(gateway.AnyPort);
        using var encrypted = await Caller.ConnectWithTlsAsync(gateway.AnyPort, cluster.Authority.Root);
        using var stalled = await Caller.ConnectAsync(gateway.AnyPort);

        await stalled.SendAsync("\u0016\u0003");

        Assert.Null(await stalled.ReadAsync());
        Assert.Equal("+PONG", await plain.AskAsync("PING"));
        Assert.Equal("+PONG", await encrypted.AskAsync("PING"));
    }

    [Fact]
    public async Task A_client_that_does_not_log_in_gives_its_server_back()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        var options = RunningGateway.Quick with { LoginTimeout = TimeSpan.FromSeconds(5) };
        await using var gateway = await RunningGateway.StartAsync(cluster, cluster.Settings with { RequiresLogin = true }, options);
        using var known = await Caller.ConnectAsync(gateway.AnyPort);
        Assert.Equal("+OK", await known.AskAsync("ACL SETUSER default resetpass >secret"));

        using var stranger = await Caller.ConnectAsync(gateway.AnyPort);
        Assert.Equal("+RESET", await stranger.AskAsync("RESET"));
        Assert.StartsWith("-NOAUTH", await stranger.AskAsync("PING"), StringComparison.Ordinal);

        Assert.Null(await stranger.ReadAsync());
        Assert.Equal("+PONG", await known.AskAsync("PING"));
    }

    [Fact]
    public async Task Silence_has_an_end()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster, options: RunningGateway.Quick with { FirstCommandTimeout = TimeSpan.FromMilliseconds(500) });

        using var silent = await Caller.ConnectAsync(gateway.AnyPort);

        Assert.Null(await silent.ReadAsync());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task At_the_limit_clients_are_told_so_and_the_question_is_still_answered(bool hasTls)
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls);
        var options = hasTls ? RunningGateway.Quick with { MaxTlsConnections = 1 } : RunningGateway.Quick with { MaxConnections = 1 };
        await using var gateway = await RunningGateway.StartAsync(cluster, options: options);
        using var first = await Caller.ConnectAsync(gateway.AnyPort);
        Assert.Equal("+PONG", await first.AskAsync("PING"));

        Assert.Equal("-ERR max number of clients reached", await Caller.AskAsync(gateway.AnyPort, "PING"));
        Assert.Equal("-ERR max number of clients reached", await Caller.AskAsync(gateway.AnyPort, "PING"));
        Assert.Contains("at its limit", Assert.Single(gateway.Warnings), StringComparison.Ordinal);
        Assert.True(await gateway.AnswersAsync());
        Assert.Equal("+PONG", await first.AskAsync("PING"));

        first.Dispose();
        await Eventually.HoldsAsync(async () => await Caller.AskAsync(gateway.AnyPort, "PING") == "+PONG", "there is room again");
    }

    [Fact]
    public async Task Of_too_many_clients_that_do_not_read_only_those_beyond_the_limit_are_cut_off()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster, options: RunningGateway.Quick with { MaxConnections = 3 });
        using var first = await Caller.ConnectAsync(gateway.AnyPort);
        using var second = await Caller.ConnectAsync(gateway.AnyPort);
        const string command = "EVAL \"return string.rep('x', 8000000)\" 0\r\nQUIT\r\n";

        await Task.WhenAll(first.SendAsync(command), second.SendAsync(command));
        await Eventually.HoldsAsync(() => gateway.Warnings.Any(line => line.Contains("slow to read", StringComparison.Ordinal)), "a client is cut off");

        var replies = await Task.WhenAll(first.ReadAsync(), second.ReadAsync());
        Assert.Single(replies, reply => reply?.Length == 8_000_000);
    }

    [Fact]
    public async Task Silent_connections_keep_nobody_out()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster, options: RunningGateway.Quick with { MaxConnections = 2 });
        using var working = await Caller.ConnectAsync(gateway.AnyPort);
        Assert.Equal("+PONG", await working.AskAsync("PING"));
        using var oldest = await Caller.ConnectAsync(gateway.AnyPort);

        var silent = await Task.WhenAll(Enumerable.Range(0, 2 * ClientList.Headroom).Select(_ => Caller.ConnectAsync(gateway.AnyPort)));

        Assert.Null(await oldest.ReadAsync());
        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
        Assert.Equal("+PONG", await working.AskAsync("PING"));
        Array.ForEach(silent, caller => caller.Dispose());
    }
}
