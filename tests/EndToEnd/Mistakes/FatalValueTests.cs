using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>Values that end a server, on real servers.</summary>
public sealed class FatalValueTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Samples = "maxmemory-samples";
    const string Quoted = "+select|0\"";

    [Fact]
    public async Task A_quote_in_a_rule_reaches_no_server_and_its_correction_does()
    {
        var (ns, cluster) = await FormAsync("quote");
        await ns.StartOperatorAsync();
        await WaitAsync(ns);
        await ns.KubectlAsync("create", "secret", "generic", "app", "--from-literal=password=secret");
        var processes = await cluster.ProcessesAsync();

        await SetRulesAsync(cluster, "~* +@read +select|0\\\"");
        await cluster.WaitForConditionAsync("Stalled", "BadUser", $"{Quoted} has a quote");
        await SetRulesAsync(cluster, "~* +@read +select|0");
        await WaitAsync(ns);

        Assert.All(await cluster.AskAllAsync("ACL", "LIST"), users => Assert.Contains("+select|0", users));
        Assert.Equal(processes, await cluster.ProcessesAsync());
    }

    /// <summary>No directive is known to abort a server, so the test aborts the first server that has one.</summary>
    [Fact]
    public async Task A_directive_that_ends_the_replica_reaches_no_other_process_also_under_a_new_operator()
    {
        var (ns, cluster) = await FormAsync("fatal");
        var first = await ns.StartOperatorAsync();
        await WaitAsync(ns);
        await cluster.WriteKeysAsync(100);

        var aborted = AbortFirstWithAsync(cluster, "9");
        await cluster.ChangeAsync($$""" "config": {"{{Samples}}": 9} """);
        Assert.False(await aborted, "the first server was the master");
        await cluster.WaitForConditionAsync("Stalled", "HarmfulChange", "BUG REPORT END");

        first.Kill();
        await ns.StartOperatorAsync();
        await cluster.ChangeAsync(""" "update": {"maxParallelShards": 2} """);
        await ns.KubectlAsync("wait", "rdc/shop", "--for=condition=Stalled", "--timeout=75s");
        await cluster.WaitForConditionAsync("Stalled", "HarmfulChange", $"spec.config.{Samples}");
        await cluster.WaitUntilReadyAsync();
        Assert.All(await cluster.AskAllAsync("CONFIG", "GET", Samples), value => Assert.EndsWith("\n5", value.Trim()));

        await cluster.ChangeAsync($$""" "config": {"{{Samples}}": 7} """);
        await WaitAsync(ns);
        Assert.All(await cluster.AskAllAsync("CONFIG", "GET", Samples), value => Assert.EndsWith("\n7", value.Trim()));
        Assert.Equal(100, await cluster.CountKeysAsync());
    }

    /// <summary>The server's last words do not name this directive.</summary>
    [Fact]
    public async Task A_directive_with_which_no_server_starts_is_corrected()
    {
        var (ns, cluster) = await FormAsync("locale", "config: {locale-collate: no_SUCH.locale}");
        await ns.StartOperatorAsync();
        await cluster.WaitForConditionAsync("Ready", "CrashLoopBackOff", "LOCALE");

        await cluster.ChangeAsync(""" "config": {"locale-collate": "C"} """);

        await WaitAsync(ns);
        await cluster.AssertWholeAsync(1, 1);
    }

    [Theory]
    [InlineData("maxclients", "100", "1000")]
    [InlineData("maxmemory-clients", "1mb", "100mb")]
    public async Task A_limit_that_the_clients_of_a_master_exceed_reaches_no_server(
        string directive, string tooLow, string enough)
    {
        var (ns, cluster) = await FormAsync(directive);
        await ns.StartOperatorAsync();
        await WaitAsync(ns);
        var master = await FindMasterAsync(cluster);
        var clients = await Task.WhenAll(Enumerable.Range(0, 120).Select(_ => RedisConnection.ConnectAsync(master)));
        foreach (var client in clients)
        {
            // The commands of an open transaction count as the client's memory.
            await client.ExecuteAsync([new("MULTI"), new RedisCommand("SET", "key", new string('x', 30_000))]);
        }

        await cluster.ChangeAsync($$""" "config": {"{{directive}}": "{{tooLow}}"} """);
        await cluster.WaitForConditionAsync("Stalled", "BadConfig", $"spec.config.{directive} is {tooLow}");
        await cluster.ChangeAsync($$""" "config": {"{{directive}}": "{{enough}}"} """);
        await WaitAsync(ns);

        await using var another = await RedisConnection.ConnectAsync(master);
        Assert.InRange((await another.ExecuteAsync(ServerCommands.Info("clients"))).Connections, 121, 140);
        await Task.WhenAll(clients.Select(client => client.DisposeAsync().AsTask()));
    }

    static async Task<RedisEndpoint> FindMasterAsync(TestCluster cluster)
    {
        var first = new RedisEndpoint((await cluster.AddressesAsync())[0], cluster.Port);
        await using var server = await RedisConnection.ConnectAsync(first);
        var nodes = await server.ExecuteAsync(ClusterCommands.Nodes);
        return new RedisEndpoint(nodes.Nodes.Single(node => node.IsMaster).Ip, cluster.Port);
    }

    /// <summary>As a script does: kubectl waits for a condition of the newest generation.</summary>
    static async Task WaitAsync(TestNamespace ns) =>
        await ns.KubectlAsync("wait", "rdc/shop", "--for=condition=Ready", "--timeout=75s");

    static Task SetRulesAsync(TestCluster cluster, string rules) => cluster.ChangeAsync($$"""
        "users": [{"name": "app", "passwordSecrets": [{"name": "app"}], "rules": "{{rules}}"}]
        """);

    /// <returns>Whether that server was the master.</returns>
    static async Task<bool> AbortFirstWithAsync(TestCluster cluster, string samples)
    {
        using var patience = new CancellationTokenSource(Patience);
        for (var addresses = await cluster.AddressesAsync(); ; await Task.Delay(50, patience.Token))
        {
            foreach (var address in addresses)
            {
                await using var server = await RedisConnection.ConnectAsync(new RedisEndpoint(address, cluster.Port));
                if ((await server.ExecuteAsync(ServerCommands.ConfigGet(Samples)))[Samples] == samples)
                {
                    var isMaster = (await server.ExecuteAsync(ServerCommands.Info("replication"))).IsMaster;

                    // That test of the memory may crash too, before the report's last line.
                    await server.ExecuteAsync(ServerCommands.ConfigSet("crash-memcheck-enabled", "no"));
                    await server.ExecuteAsync(ServerCommands.AclSetUser("fatal", [Quoted]));
                    await Assert.ThrowsAnyAsync<RedisException>(() => server.ExecuteAsync(ServerCommands.AclList));
                    return isMaster;
                }
            }
        }
    }

    async Task<(TestNamespace Namespace, TestCluster Cluster)> FormAsync(string name, params string[] more)
    {
        var ns = await CreateNamespaceAsync(name, hasOperator: false);
        var cluster = ns.Cluster("shop") with { Image = "valkey/valkey:9.1" };
        await cluster.ApplyAsync(1, 1, ["auth: {enabled: false}", .. more]);
        return (ns, cluster);
    }
}
