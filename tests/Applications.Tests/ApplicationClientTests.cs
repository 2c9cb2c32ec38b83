using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Slotwise.Applications.Tests;

/// <summary>What is repeated, and what a caller learns. The key "a" lies in the last shard.</summary>
public sealed class ApplicationClientTests
{
    static readonly RedisCommand Count = new("INCR", "a");
    static readonly RedisCommand Get = new("GET", "a");
    static readonly RedisCallOptions Read = new() { IsIdempotent = true };
    static readonly int Slot = SlotHash.Of("a");

    [Theory]
    [InlineData("+@all")]
    [InlineData("+get +incr +asking")]
    public async Task A_moving_slot_is_followed_to_a_new_server_and_it_is_known_who_answered(string rules)
    {
        await using var cluster = await FormedCluster.StartAsync(2);
        await using var added = await RedisServer.StartAsync();
        var user = await cluster.AddUserAsync(rules, added);
        await using var target = await added.ConnectAsync();
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint], user);
        Assert.Equal((RespValue.Null, cluster[1].Endpoint), await client.ExecuteWithServerAsync(Get, Read));
        await cluster.RunAsync(1, "CLUSTER", "MEET", "127.0.0.1", added.Endpoint.Port);
        await FormedCluster.UntilAsync("it joins", async () => (await target.ExecuteAsync(ClusterCommands.Info)).IsOk);
        var id = await target.ExecuteAsync(ClusterCommands.MyId);

        await target.ExecuteAsync(ClusterCommands.SetSlotImporting(Slot, cluster.IdOf(1)));
        await cluster.RunAsync(1, "CLUSTER", "SETSLOT", Slot, "MIGRATING", id);
        Assert.Equal((RespValue.Integer(1), added.Endpoint), await client.ExecuteWithServerAsync(Count, new()));
        var before = client.Redirects;
        Assert.Equal((RespValue.Text("1"), added.Endpoint), await client.ExecuteWithServerAsync(Get, Read));
        Assert.True(client.Redirects > before);

        await target.ExecuteAsync(ClusterCommands.SetSlotNode(Slot, id));
        await cluster.RunAsync(1, "CLUSTER", "SETSLOT", Slot, "NODE", id);
        Assert.Equal((RespValue.Text("1"), added.Endpoint), await client.ExecuteWithServerAsync(Get, Read));
        Assert.Equal(added.Endpoint, client.MasterOf(Slot));
    }

    [Theory]
    [InlineData("+@all")]
    [InlineData("+incr")]
    public async Task A_write_for_a_dead_master_waits_for_its_successor(string rules)
    {
        await using var cluster = await FormedCluster.StartAsync(2, replicas: 1);
        var user = await cluster.AddUserAsync(rules);
        await cluster[1].KillAsync();
        await using var client = await ApplicationClient.ConnectAsync([cluster[1].Endpoint, cluster[0].Endpoint], user);

        var writing = client.ExecuteWithServerAsync(Count, new());
        await FormedCluster.UntilAsync("it tries", () => Task.FromResult(client.Redirects > 1 || writing.IsCompleted));
        await cluster.RunAsync(3, "CLUSTER", "FAILOVER", "TAKEOVER");

        Assert.Equal((RespValue.Integer(1), cluster[3].Endpoint), await writing);
    }

    [Fact]
    public async Task A_look_at_the_cluster_does_not_undo_a_redirection()
    {
        await using var cluster = await FormedCluster.StartAsync(2);
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint]);
        await client.ExecuteAsync(Get);
        await client.ExecuteAsync(new RedisCommand("GET", "b"));
        await cluster.MoveEmptySlotAsync(Slot, to: 0);
        await client.ExecuteAsync(Count);
        await FormedCluster.UntilAsync("it looks", () => Task.FromResult(client.MasterOf(Slot) == cluster[0].Endpoint));
        var before = client.Redirects;

        await client.ExecuteAsync(Count);

        Assert.Equal(before, client.Redirects);
    }

    [Fact]
    public async Task A_read_is_not_believed_from_a_master_that_does_not_know_of_its_successor()
    {
        await using var cluster = await FormedCluster.StartAsync(1, replicas: 1);
        await cluster.RunAsync(0, "SET", "a", "old");
        await cluster.RunAsync(0, "CLUSTER", "FORGET", cluster.IdOf(1));
        await cluster.RunAsync(1, "CLUSTER", "FAILOVER", "TAKEOVER");
        await using var client =
            await ApplicationClient.ConnectAsync([cluster[1].Endpoint], null, new() { Timeout = TimeSpan.Zero });

        await cluster[1].KillAsync();

        await FormedCluster.UntilAsync("the old master answers", async () =>
        {
            var failure =
                await Assert.ThrowsAnyAsync<RedisConnectionException>(() => client.ExecuteWithServerAsync(Get, Read));
            return failure.Message.Contains("is not a master");
        });
        Assert.Equal((RespValue.Text("old"), cluster[0].Endpoint), await client.ExecuteWithServerAsync(Get, new()));
    }

    [Fact]
    public async Task After_a_lost_answer_only_an_idempotent_command_is_repeated()
    {
        await using var cluster = await FormedCluster.StartAsync(1);
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint]);
        await cluster.RunAsync(0, "CLIENT", "PAUSE", 60_000, "WRITE");
        var counting = client.ExecuteAsync(Count);
        var setting = client.ExecuteWithServerAsync(new("SET", "b", 1), Read);
        await FormedCluster.UntilAsync(
            "the write waits", async () => $"{await cluster.RunAsync(0, "INFO")}".Contains("blocked_clients:1"));

        await cluster.RunAsync(0, "CLIENT", "KILL", "TYPE", "normal");
        await cluster.RunAsync(0, "CLIENT", "UNPAUSE");

        Assert.True((await Assert.ThrowsAsync<RedisConnectionException>(() => counting)).MayHaveExecuted);
        Assert.Equal(RespValue.Ok, (await setting).Reply);
        Assert.Equal(RespValue.Null, await client.ExecuteAsync(Get));
    }

    [Fact]
    public async Task A_write_that_timed_out_is_uncertain_and_loses_its_connection()
    {
        await using var cluster = await FormedCluster.StartAsync(1);
        await using var client =
            await ApplicationClient.ConnectAsync([cluster[0].Endpoint], null, new() { Connection = new() });
        await cluster.RunAsync(0, "CLIENT", "PAUSE", 60_000, "WRITE");

        var failure = await Assert.ThrowsAsync<RedisTimeoutException>(() => client.ExecuteAsync(Count));

        Assert.True(failure.MayHaveExecuted);
        Assert.Equal(RespValue.Null, (await client.ExecuteWithServerAsync(Get, Read)).Reply);
        await cluster.RunAsync(0, "CLIENT", "UNPAUSE");
        Assert.Equal(RespValue.Integer(1), await client.ExecuteAsync(Count));
    }

    [Fact]
    public async Task A_cluster_that_is_down_is_waited_for_until_the_time_is_up()
    {
        await using var server = await RedisServer.StartAsync();
        await using var direct = await server.ConnectAsync();
        await using var patient = await ApplicationClient.ConnectAsync([server.Endpoint]);
        await using var hasty =
            await ApplicationClient.ConnectAsync([server.Endpoint], null, new() { Timeout = TimeSpan.Zero });
        var counting = patient.ExecuteAsync(Count);

        Assert.Equal("CLUSTERDOWN", (await hasty.ExecuteAsync([Count]))[0].ErrorCode);
        await direct.ExecuteAsync(ClusterCommands.AddSlotsRange(SlotPartition.Split(1)[0]));

        Assert.Equal(RespValue.Integer(1), await counting);
    }

    [Fact]
    public async Task A_command_is_repeated_with_growing_delays_until_its_timeout()
    {
        await using var server = await RedisServer.StartAsync();
        await using var direct = await server.ConnectAsync();
        await using var client =
            await ApplicationClient.ConnectAsync([server.Endpoint], null, new() { Timeout = TimeSpan.FromSeconds(2) });
        var took = Stopwatch.StartNew();

        var refusal = await Assert.ThrowsAsync<RedisServerException>(() => client.ExecuteAsync(Count));

        Assert.Equal("CLUSTERDOWN", refusal.Code);
        Assert.True(took.Elapsed >= TimeSpan.FromSeconds(1.9), $"it gave up after {took.Elapsed}");

        // The delays of 5, 10, 20, 40, 80 and then 100 ms allow 24 attempts. A busy machine makes fewer.
        var calls = (await direct.ExecuteAsync(ServerCommands.Info("commandstats")))["cmdstat_incr"];
        Assert.InRange(int.Parse(calls!.Split("rejected_calls=")[1].Split(',')[0], provider: null), 2, 24);
    }

    [Theory]
    [InlineData(2, null)]
    [InlineData(int.MaxValue, typeof(RedisTimeoutException))]
    public async Task Connecting_is_repeated_with_more_time_until_a_dial_times_out(int unansweredDials, Type? thrown)
    {
        await using var cluster = await FormedCluster.StartAsync(1);
        using var unresponsive = new TcpListener(IPAddress.Loopback, 0);
        unresponsive.Start();
        var elsewhere = new RedisEndpoint("127.0.0.1", ((IPEndPoint)unresponsive.LocalEndpoint).Port);

        // Dial 0 discovers the cluster, and the library makes the later ones.
        var dials = -1;
        var options = new ApplicationClientOptions
        {
            Connection = new() { ConnectTimeout = TimeSpan.FromSeconds(1), CommandTimeout = TimeSpan.FromSeconds(3) },
            Remap = announced =>
                Interlocked.Increment(ref dials) is > 0 and var dial && dial <= unansweredDials ? elsewhere : announced,
        };

        var error = await Record.ExceptionAsync(async () =>
        {
            await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint], null, options);
            Assert.Equal(RespValue.Integer(1), await client.ExecuteAsync(Count));
        });

        Assert.Equal(thrown, error?.GetType());
    }

    [Fact]
    public async Task A_server_that_cannot_save_is_read_and_says_why_it_takes_no_write()
    {
        await using var cluster = await FormedCluster.StartAsync(1);
        Directory.CreateDirectory(Path.Combine(cluster[0].Folder, "dump.rdb"));
        await cluster.RunAsync(0, "CONFIG", "SET", "save", "3600 1");
        await cluster.RunAsync(0, "BGSAVE");
        await FormedCluster.UntilAsync(
            "saving fails", async () => $"{await cluster.RunAsync(0, "INFO")}".Contains("bgsave_status:err"));

        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint]);

        Assert.Equal(RespValue.Null, await client.ExecuteAsync(Get));
        Assert.Equal("MISCONF", (await client.ExecuteAsync([Count]))[0].ErrorCode);
    }

    [Fact]
    public async Task A_user_with_few_rights_is_served_and_learns_what_is_refused()
    {
        await using var cluster = await FormedCluster.StartAsync(2);
        await SetRulesAsync("on >secret ~cart:* +get +set +echo +cluster|slots +cluster|nodes");
        await using var client = await ConnectAsync("secret");
        var keys = Enumerable.Range(0, 2500).Select(number => $"cart:{number}").ToList();

        await client.ExecuteAsync([.. keys.Select(key => new RedisCommand("SET", key, key))]);
        var values = await client.ExecuteAsync([.. keys.Select(key => new RedisCommand("GET", key))]);

        Assert.Equal(keys.Select(RespValue.Text), values);
        Assert.Equal("[]", $"{await cluster.RunAsync(0, "ACL", "LOG")}");
        Assert.Equal("NOPERM", (await client.ExecuteAsync([Get]))[0].ErrorCode);
        Assert.False(await client.TrySubscribeAsync("a", _ => { }));
        await Assert.ThrowsAsync<RedisAuthenticationException>(() => ConnectAsync("wrong"));

        string[] changes = ["-cluster|slots", "-echo", "+cluster|slots -cluster|nodes", "+time", "+echo"];
        foreach (var change in changes)
        {
            await SetRulesAsync(change);
            await using var changed = await ConnectAsync("secret");
            Assert.Equal(values, await changed.ExecuteAsync([.. keys.Select(key => new RedisCommand("GET", key))]));
        }

        await SetRulesAsync("-cluster|slots");
        var refusal = await Assert.ThrowsAsync<RedisServerException>(() => ConnectAsync("secret"));
        Assert.Contains("cluster|slots", refusal.Message);

        async Task SetRulesAsync(string rules)
        {
            await cluster.RunAsync(0, ["ACL", "SETUSER", "cart", .. rules.Split(' ')]);
            await cluster.RunAsync(1, ["ACL", "SETUSER", "cart", .. rules.Split(' ')]);
        }

        Task<ApplicationClient> ConnectAsync(string password) =>
            ApplicationClient.ConnectAsync([cluster[0].Endpoint], new RedisCredentials("cart", password));
    }
}
