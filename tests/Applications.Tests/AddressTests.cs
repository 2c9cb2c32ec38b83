using Slotwise.Testing;

namespace Slotwise.Applications.Tests;

/// <summary>Where the client finds the servers. The key "a" lies in the last shard.</summary>
public sealed class AddressTests
{
    static readonly RedisCommand Count = new("INCR", "a");
    static readonly RedisCommand Get = new("GET", "a");
    static readonly RedisCallOptions Read = new() { IsIdempotent = true };
    static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task Servers_that_all_changed_their_addresses_are_found_again()
    {
        await using var cluster = await FormedCluster.StartAsync(2);
        RedisEndpoint[] moved = [new("127.0.0.1", FreePort.Find()), new("127.0.0.1", FreePort.Find())];
        await using var client = await ApplicationClient.ConnectAsync(
            [cluster[0].Endpoint],
            options: new() { FindSeedsAsync = _ => Task.FromResult<IReadOnlyList<RedisEndpoint>>(moved) });
        await client.ExecuteAsync(Count);

        foreach (var (index, (_, port)) in moved.Index())
        {
            await using var server = await cluster[index].ConnectAsync();
            await server.ExecuteAsync(new RedisCommand(
                "CONFIG", "SET", "cluster-announce-bus-port", cluster[index].BusPort, "port", port));
            await server.ExecuteAsync(new RedisCommand("CLIENT", "KILL", "TYPE", "normal"));
        }

        Assert.Equal((RespValue.Text("1"), moved[1]), await client.ExecuteWithServerAsync(Get, Read));
    }

    [Theory]
    [InlineData("+@all")]
    [InlineData("+incr")]
    public async Task Another_cluster_at_the_address_of_a_server_gets_no_write(string rules)
    {
        var starting = FormedCluster.StartAsync(1);
        await using var cluster = await FormedCluster.StartAsync(2);
        var user = await cluster.AddUserAsync(rules);
        await using var other = await starting;
        await other.AddUserAsync(rules);
        var options = new ApplicationClientOptions
        {
            Remap = announced => announced == cluster[1].Endpoint ? other[0].Endpoint : announced,
            Timeout = TimeSpan.FromMilliseconds(300),
        };
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint], user, options);

        var failure = await Assert.ThrowsAsync<RedisConnectionException>(() => client.ExecuteAsync(Count));

        Assert.False(failure.MayHaveExecuted);
        Assert.Equal(RespValue.Integer(0), await other.RunAsync(0, "DBSIZE"));
    }

    /// <summary>The servers only announce IPv6, so the test needs none.</summary>
    [Fact]
    public async Task A_redirection_to_an_IPv6_address_is_followed()
    {
        await using var cluster = await FormedCluster.StartAsync(2);
        await cluster.RunAsync(0, "CONFIG", "SET", "cluster-announce-ip", "::1");
        await FormedCluster.UntilAsync(
            "it is known", async () => $"{await cluster.RunAsync(1, "CLUSTER", "NODES")}".Contains("::1"));
        await using var client = await ApplicationClient.ConnectAsync(
            [cluster[1].Endpoint], null, new() { Remap = announced => announced with { Host = "127.0.0.1" } });
        await client.ExecuteAsync(Get);

        await cluster.MoveEmptySlotAsync(SlotHash.Of("a"), to: 0);

        Assert.Equal(
            cluster[0].Endpoint with { Host = "::1" }, (await client.ExecuteWithServerAsync(Count, new())).Server);
    }

    /// <summary>A new pod is listed before its hostname is, and may become a master seconds later.</summary>
    [Fact]
    public async Task Writes_that_are_redirected_to_an_unknown_hostname_are_carried_out_once()
    {
        const int Writers = 64, Writes = 20;
        await using var cluster = await FormedCluster.StartAsync(1, replicas: 1);
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint]);
        await cluster.RunAsync(0, "CONFIG", "SET", "cluster-preferred-endpoint-type", "hostname");
        await cluster.RunAsync(1, "CONFIG", "SET", "cluster-announce-hostname", "new.localhost");
        await FormedCluster.UntilAsync(
            "it is known", async () => $"{await cluster.RunAsync(0, "CLUSTER", "NODES")}".Contains("new.localhost"));

        // Only after five seconds does a redirection make the library read the slots again, and drop that hostname.
        await Task.Delay(TimeSpan.FromSeconds(5.5));
        await cluster.HandOverAsync(1);
        await Task.WhenAll(Enumerable.Range(0, Writers).Select(async _ =>
        {
            for (var write = 0; write < Writes; write++)
            {
                await client.ExecuteAsync(Count);
            }
        }));

        Assert.Equal(RespValue.Text($"{Writers * Writes}"), await cluster.RunAsync(1, "GET", "a"));
    }

    [Theory]
    [InlineData("+@all")]
    [InlineData("+get +incr +readonly")]
    public async Task With_TLS_hostnames_are_verified_replicas_are_read_and_a_handover_is_followed(string rules)
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        await using var cluster = await FormedCluster.StartAsync(1, replicas: 1);
        var user = await cluster.AddUserAsync(rules);
        var master = await EncryptAsync(cluster, 0, authority);
        var replica = await EncryptAsync(cluster, 1, authority);
        await UntilListedAsync(master, replica);
        await UntilListedAsync(replica, master);
        var options = new ApplicationClientOptions { Remap = OnLoopback };
        await Assert.ThrowsAsync<RedisConnectionException>(
            () => ApplicationClient.ConnectAsync([master with { Host = replica.Host }], user, options));
        await using var client = await ApplicationClient.ConnectAsync([master], user, options);
        var fromReplica = Read with { ReadFrom = ReadFrom.Replica };

        Assert.Equal((RespValue.Integer(1), master), await client.ExecuteWithServerAsync(Count, new()));
        await FormedCluster.UntilAsync(
            "the replica is read",
            async () => await client.ExecuteWithServerAsync(Get, fromReplica) == (RespValue.Text("1"), replica));
        await cluster.HandOverAsync(1);
        await FormedCluster.UntilAsync(
            "the replica is written",
            async () => (await client.ExecuteWithServerAsync(Count, new())).Server == replica);

        await cluster[0].KillAsync();
        Assert.Equal(replica, (await client.ExecuteWithServerAsync(Get, fromReplica)).Server);
    }

    /// <summary>A server drops its link when it learns of the new port, and would lose a request for a vote.</summary>
    static async Task UntilListedAsync(RedisEndpoint asked, RedisEndpoint other)
    {
        // Only a client with TLS is shown that port.
        await using var server = await RedisConnection.ConnectAsync(
            OnLoopback(asked), null, new() { ConnectTimeout = Patience, CommandTimeout = Patience });
        await FormedCluster.UntilAsync("the name and the port are known", async () =>
            (await server.ExecuteAsync(ClusterCommands.Nodes)).Nodes
                .Any(node => node.Hostname == other.Host && node.Port == other.Port && node.IsLinkUp));
    }

    static RedisEndpoint OnLoopback(RedisEndpoint named) =>
        named with { Host = "127.0.0.1", Tls = named.Tls! with { ServerName = named.Host } };

    static async Task<RedisEndpoint> EncryptAsync(FormedCluster cluster, int index, TestAuthority authority)
    {
        var endpoint = new RedisEndpoint($"pod-{index}.localhost", FreePort.Find()) { Tls = new(authority.Root) };
        var (certificate, key) = authority.Issue([endpoint.Host]);
        await File.WriteAllTextAsync(Path.Combine(cluster[index].Folder, "own.pem"), $"{certificate}\n{key}");
        await File.WriteAllTextAsync(Path.Combine(cluster[index].Folder, "ca.pem"), authority.Root);
        await cluster.RunAsync(
            index, "CONFIG", "SET", "tls-cert-file", "own.pem", "tls-key-file", "own.pem", "tls-ca-cert-file", "ca.pem",
            "tls-auth-clients", "no", "tls-port", endpoint.Port, "tls-cluster", "yes", "tls-replication", "yes",
            "cluster-announce-bus-port", cluster[index].BusPort, "cluster-announce-hostname", endpoint.Host,
            "cluster-preferred-endpoint-type", "hostname");
        return endpoint;
    }
}
