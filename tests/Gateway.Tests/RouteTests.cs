using System.Net;
using Slotwise.Reconcilers.Objects;

namespace Slotwise.Gateway.Tests;

public sealed class RouteTests
{
    [Fact]
    public async Task Each_route_leads_to_its_pod_and_the_client_is_not_logged_in()
    {
        await using var cluster = await LoopbackCluster.StartAsync(3);
        await using var gateway = await RunningGateway.StartAsync(cluster);

        for (var shard = 0; shard < 3; shard++)
        {
            using var client = await Caller.ConnectAsync(gateway.PortOf(cluster[shard]));
            Assert.Equal(cluster[shard].Id, await client.AskAsync("CLUSTER MYID"));
            Assert.Equal("default", await client.AskAsync("ACL WHOAMI"));
        }

        await cluster[0].SendAsync("CONFIG", "SET", "requirepass", "of-clients");
        Assert.StartsWith("-NOAUTH", await Caller.AskAsync(gateway.PortOf(cluster[0]), "PING"), StringComparison.Ordinal);
        Assert.Empty(gateway.Lines);
    }

    [Fact]
    public async Task Many_clients_at_once_cost_few_tables()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);

        var answers = await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => Caller.AskAsync(gateway.AnyPort, "PING")));

        Assert.All(answers, answer => Assert.Equal("+PONG", answer));
        Assert.InRange(await cluster[0].CountAsync("cmdstat_cluster|nodes:calls="), 1, 20);
    }

    [Fact]
    public async Task A_pod_is_followed_to_its_next_address()
    {
        await using var cluster = await LoopbackCluster.StartAsync(2);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var client = await Caller.ConnectAsync(gateway.PortOf(cluster[1]));
        Assert.Equal("+PONG", await client.AskAsync("PING"));

        await cluster[1].KillAsync();
        Assert.Null(await client.ReadAsync());
        Assert.Null(await Caller.AskAsync(gateway.PortOf(cluster[1]), "PING"));
        await cluster[1].StartAsync(cluster.NewAddress());

        await LeadsToAsync(gateway, cluster[1]);
    }

    [Fact]
    public async Task Servers_that_no_other_knows_are_found_through_the_Services()
    {
        await using var cluster = await LoopbackCluster.StartAsync(2);
        string[] next = [cluster.NewAddress(), cluster.NewAddress()];
        await using var gateway = await RunningGateway.StartAsync(cluster, options: RunningGateway.Quick with { Seeds = [cluster[0].Ip, .. next] });

        await Task.WhenAll(cluster[0].KillAsync(), cluster[1].KillAsync());
        await Task.WhenAll(cluster[0].StartAsync(next[0]), cluster[1].StartAsync(next[1]));

        await LeadsToAsync(gateway, cluster[0]);
        await LeadsToAsync(gateway, cluster[1]);
    }

    [Theory]
    [InlineData("orders-1-0", "orders", "of-a-former-cluster")]
    [InlineData("carts-1-0", "carts", LoopbackCluster.Password)]
    [InlineData("orders-2-0", "orders", LoopbackCluster.Password)]
    public async Task No_byte_of_a_client_reaches_another_server_at_the_pods_address(string pod, string name, string password)
    {
        await using var cluster = await LoopbackCluster.StartAsync(2);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        var port = gateway.PortOf(cluster[1]);
        Assert.Equal("hello", await Caller.AskAsync(port, "ECHO hello"));

        await cluster[1].KillAsync();
        var other = cluster.Add(pod, name, password);
        await other.StartAsync(cluster[1].Ip);

        Assert.Null(await Caller.AskAsync(port, "ECHO hello"));
        Assert.Null(await Caller.AskAsync(port, "ECHO hello"));
        Assert.Equal(0, await other.CountAsync("cmdstat_echo:calls="));
        Assert.Single(gateway.Warnings, line => line.Contains("pod orders-1-0 are rejected", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Clients_notice_nothing_when_the_gateways_own_connections_are_closed()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var client = await Caller.ConnectAsync(gateway.AnyPort);
        Assert.Equal("+PONG", await client.AskAsync("PING"));

        await cluster[0].SendAsync("CLIENT", "KILL", "USER", GatewaySettings.User);

        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
        Assert.Equal("+PONG", await client.AskAsync("PING"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_servers_may_get_a_new_password_before_the_gateway(bool hasTls)
    {
        await using var cluster = await LoopbackCluster.StartAsync(1, hasTls);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));

        await cluster[0].SendAsync("ACL", "SETUSER", GatewaySettings.User, "resetpass", ">next");
        await gateway.ApplyAsync(cluster.Settings with { Tls = hasTls ? cluster.IssueTls() : null });
        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));

        await gateway.ApplyAsync(gateway.Settings with { Password = "next" });
        await cluster[0].SendAsync("CLIENT", "KILL", "USER", GatewaySettings.User);
        Assert.Equal("+PONG", await Caller.AskAsync(gateway.AnyPort, "PING"));
    }

    [Fact]
    public async Task A_last_reply_reaches_a_client_that_goes_on_sending()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var client = await Caller.ConnectAsync(gateway.AnyPort);
        await client.SendAsync("QUIT\r\n");

        await Eventually.HoldsAsync(async () => await cluster[0].CountAsync("cmdstat_quit:calls=") == 1, "the server has closed the connection");
        await client.SendAsync(new string('\n', 8 << 20));

        Assert.Equal("+OK\r\n", await client.ReadToEndAsync());
    }

    [Fact]
    public async Task The_first_connection_is_spread_over_the_members_that_answer()
    {
        await using var cluster = await LoopbackCluster.StartAsync(3);
        var newcomer = cluster.Add("orders-3-0");
        await newcomer.StartAsync();
        var settings = cluster.Settings with { Routes = [.. cluster.Settings.Routes, LoopbackCluster.NewRoute(newcomer.Pod)] };
        await using var gateway = await RunningGateway.StartAsync(cluster, settings, RunningGateway.Quick with { Seeds = [cluster[0].Ip, newcomer.Ip] });
        await Eventually.HoldsAsync(async () => await Caller.AskAsync(gateway.PortOf(newcomer), "PING") == "+PONG", "the server that has not joined is found");

        await Eventually.HoldsAsync(async () => (await ReachedAsync()).SetEquals([cluster[0].Id, cluster[1].Id, cluster[2].Id]), "all members get clients, and nobody else");
        await cluster[0].KillAsync();
        Assert.Equal([cluster[1].Id, cluster[2].Id], await ReachedAsync());

        // It comes back at its address, but has lost its volume.
        await cluster.Add(cluster[0].Pod).StartAsync(cluster[0].Ip);
        Assert.Equal([cluster[1].Id, cluster[2].Id], await ReachedAsync());

        async Task<HashSet<string?>> ReachedAsync() => [.. await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => Caller.AskAsync(gateway.AnyPort, "CLUSTER MYID")))];
    }

    [Theory]
    [InlineData("ip")]
    [InlineData("hostname")]
    public async Task Redirections_name_the_address_of_the_route_as_it_is_now(string endpointType)
    {
        await using var cluster = await LoopbackCluster.StartAsync(2, hasTls: false, "--cluster-preferred-endpoint-type", endpointType);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var client = await Caller.ConnectAsync(gateway.PortOf(cluster[0]));
        await Eventually.HoldsAsync(async () => await client.AskAsync("GET foo") is not ['-', 'C', ..], "the cluster is up");
        Assert.Equal($"-MOVED 12182 orders.example.com:{cluster.Settings.Routes[2].Port}", await client.AskAsync("GET foo"));

        await gateway.ApplyAsync(cluster.Settings with { Routes = [.. cluster.Settings.Routes.Select(route => route with { Host = "192.0.2.7" })] });
        await cluster[1].KillAsync();
        await cluster[1].StartAsync(cluster.NewAddress());
        await Eventually.HoldsAsync(async () => (await cluster[0].SendAsync("CLUSTER", "NODES")).AsText()!.Contains($"{cluster[1].Ip}:", StringComparison.Ordinal), "gossip has the address");

        Assert.Equal($"-MOVED 12182 192.0.2.7:{cluster.Settings.Routes[2].Port}", await client.AskAsync("GET foo"));
    }

    [Fact]
    public async Task A_redirection_to_an_unknown_address_stays_as_it_is_and_costs_few_tables()
    {
        const string redirection = "MOVED 1 192.0.2.9:6379";
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var client = await Caller.ConnectAsync(gateway.AnyPort);

        for (var call = 0; call < 50; call++)
        {
            Assert.Equal($"-{redirection}", await client.AskAsync($"EVAL \"return redis.error_reply('{redirection}')\" 0"));
        }

        Assert.InRange(await cluster[0].CountAsync("cmdstat_cluster|nodes:calls="), 3, 20);
    }

    [Fact]
    public async Task The_kernel_watches_both_peers_of_an_idle_connection()
    {
        await using var cluster = await LoopbackCluster.StartAsync(1);
        await using var gateway = await RunningGateway.StartAsync(cluster);
        using var client = await Caller.ConnectAsync(gateway.AnyPort);
        var toServer = IPEndPoint.Parse((await client.AskAsync("CLIENT INFO"))!.Split(' ')[1]["addr=".Length..]);

        await Eventually.HoldsAsync(() => HasKeepAlive(gateway.AnyPort) && HasKeepAlive(toServer.Port), "both sockets have the timer of keep-alive");

        static bool HasKeepAlive(int localPort) => Directory.EnumerateFiles("/proc/net", "tcp*").SelectMany(File.ReadLines)
            .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            .Any(fields => fields[1].EndsWith($":{localPort:X4}", StringComparison.Ordinal) && fields[5].StartsWith("02:", StringComparison.Ordinal));
    }

    static Task LeadsToAsync(RunningGateway gateway, LoopbackServer server) =>
        Eventually.HoldsAsync(async () => await Caller.AskAsync(gateway.PortOf(server), "CLUSTER MYID") == server.Id, $"the route leads to {server.Pod}");
}
