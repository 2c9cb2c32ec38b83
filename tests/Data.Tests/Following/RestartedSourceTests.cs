using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Data.Tests.Following;

public sealed class RestartedSourceTests
{
    [Fact]
    public async Task A_single_server_is_closed_after_a_restart_without_any_follower()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await standby.Start().PromoteAsync();
        var file = await AwaitBarInFileAsync(source.Nodes[0].Server);
        await standby.KillAsync();
        await source.Nodes[0].Server.KillAsync();

        await using var restarted =
            await RedisServer.StartAsync([ServerPrograms.Default, file], "--cluster-enabled", "no");

        Assert.StartsWith("NOREPLICAS", await WriteAsync(restarted));
    }

    [Fact]
    public async Task A_single_server_without_a_file_needs_the_word_of_the_user_and_is_closed_then()
    {
        await using var source =
            await RedisServer.StartAsync("--cluster-enabled", "no", "--repl-diskless-sync-delay", "0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        await using var client = await source.ConnectAsync();
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));
        var facts = await standby.CheckSourceAsync();
        Assert.Contains(facts.Warnings, warning => warning.Contains("--writers-stopped"));

        standby.Start().Orders = new() { Promotes = true, ClosesSource = true };
        Assert.Matches("after a restart.*WritersStopped", (await standby.AwaitAsync(Failure.SourceNotClosed)).Problem);
        Assert.Equal(0, writer.Refused);
        await standby.PromoteAsync(closesSource: false);

        Assert.StartsWith("NOREPLICAS", await WriteAsync(source));
        await writer.AssertArrivedAsync(standby.AskAsync);
    }

    [Fact]
    public async Task A_file_that_cannot_be_written_is_reported_and_written_later()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await source.RunAsync("ACL", "SETUSER", "default", "-config|rewrite");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);

        var report = await standby.Start().PromoteAsync(closesSource: false);

        Assert.Contains("would take writes again after a restart", report.UnsavedConfigWarning);
        await source.RunAsync("ACL", "SETUSER", "default", "+config|rewrite");
        await AwaitBarInFileAsync(source.Nodes[0].Server);
    }

    [Theory]
    [InlineData("redis 7.0")]
    [InlineData("redis 8.8")]
    [InlineData("valkey 9")]
    public async Task A_master_of_a_cluster_that_restarts_elsewhere_without_its_file_takes_no_write(string server)
    {
        await using var source = await LocalCluster.StartAsync(server, 3);
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        standby.Orders = new() { IsPromoted = true, KeepsClosed = (await standby.Start().PromoteAsync()).Token };
        var old = source.Nodes[source.ShardOf(SlotHash.Of("a"))].Server;
        await AwaitBarInFileAsync(old);
        await old.KillAsync();

        await using var restarted = await LocalCluster.StartServerAsync(server, "--dir", old.Folder);

        var answer = "";
        await LocalCluster.UntilAsync(async () => !(answer = await WriteAsync(restarted)).Contains("CLUSTERDOWN"));
        Assert.StartsWith("NOREPLICAS", answer);
    }

    [Fact]
    public async Task A_master_that_restarts_takes_no_write_after_its_Service_leads_to_another_cluster()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0", 3);
        await using var other = await LocalCluster.StartAsync("redis 7.0");
        var old = source.Nodes[source.ShardOf(SlotHash.Of("a"))].Server;
        await using var service = new SlowLink(old.Endpoint);
        await using var standby = await Standby.MakeAsync(service.Endpoint, shards: 1);
        standby.Orders = new() { IsPromoted = true, KeepsClosed = (await standby.Start().PromoteAsync()).Token };
        await AwaitBarInFileAsync(old);
        await Task.Delay(TimeSpan.FromSeconds(1));

        service.Server = other.Endpoint;
        await old.KillAsync();
        await using var restarted = await LocalCluster.StartServerAsync("redis 7.0", "--dir", old.Folder);

        var answer = "";
        await LocalCluster.UntilAsync(async () => !(answer = await WriteAsync(restarted)).Contains("CLUSTERDOWN"));
        Assert.StartsWith("NOREPLICAS", answer);
        Assert.Equal("OK", await WriteAsync(other.Nodes[0].Server));
    }

    [Fact(Explicit = true)]
    [Trait("Needs", "Root")]
    public async Task A_source_that_is_down_when_its_Service_leads_to_a_RedisCluster_takes_no_write_on_its_return()
    {
        var file = $"{Directory.CreateDirectory("/run/slotwise").FullName}/{Guid.NewGuid()}.conf";
        await File.WriteAllTextAsync(file, "");
        await using var promoted = await RedisServer.StartAsync([ServerPrograms.Default, file], []);
        File.Delete(file);
        await using var client = await promoted.ConnectAsync();
        await client.ExecuteAsync(new RedisCommand("CLUSTER", "ADDSLOTSRANGE", 0, SlotSet.SlotCount - 1));
        await using var source = await LocalCluster.StartAsync("redis 7.0", 1, 0, "--cluster-announce-ip", "127.0.0.1");
        var old = source.Nodes[0].Server;
        await using SlowLink service = new(old.Endpoint), pod = new(old.Endpoint);
        await source.RunOnAsync(0, "CONFIG", "SET", "cluster-announce-port", pod.Endpoint.Port);
        await using var standby = await Standby.MakeAsync(service.Endpoint, shards: 1);
        standby.Orders = new() { IsPromoted = true, KeepsClosed = (await standby.Start().PromoteAsync()).Token };
        await AwaitBarInFileAsync(old);
        await Task.Delay(TimeSpan.FromSeconds(1));

        service.Server = promoted.Endpoint;
        await old.KillAsync();
        await LocalCluster.UntilAsync(async () =>
            $"{await client.ExecuteAsync(new RedisCommand("INFO", "commandstats"))}".Contains("cluster|nodes"));
        await Task.Delay(TimeSpan.FromSeconds(1));
        await using var restarted = await LocalCluster.StartServerAsync("redis 7.0", "--dir", old.Folder);
        pod.Server = restarted.Endpoint;

        var answer = "";
        await LocalCluster.UntilAsync(async () => !(answer = await WriteAsync(restarted)).Contains("CLUSTERDOWN"));
        Assert.StartsWith("NOREPLICAS", answer);
        Assert.Equal("OK", await WriteAsync(promoted));
    }

    [Fact]
    public async Task A_stranger_at_the_address_of_a_former_node_stays_open()
    {
        await using var source = await LocalCluster.StartAsync("redis 7.0", 2);
        await using var link = new SlowLink(source.Nodes[1].Server.Endpoint);
        await source.RunOnAsync(1, "CONFIG", "SET", "cluster-announce-port", link.Endpoint.Port);
        await LocalCluster.UntilAsync(async () =>
            $"{await source.RunOnAsync(0, "CLUSTER", "NODES")}".Contains($":{link.Endpoint.Port}@"));
        await using var stranger = await LocalCluster.StartAsync("redis 7.0");
        await using var standby = await Standby.MakeAsync(source.Endpoint, shards: 1);
        standby.Orders = new() { IsPromoted = true, KeepsClosed = (await standby.Start().PromoteAsync()).Token };
        await AwaitBarInFileAsync(source.Nodes[1].Server);

        link.Server = stranger.Endpoint;
        await source.Nodes[1].Server.KillAsync();

        await LocalCluster.UntilAsync(async () =>
            int.Parse((await stranger.InfoAsync(0))["total_connections_received"]!, null) > 5);
        Assert.Equal("OK", await WriteAsync(stranger.Nodes[0].Server));
    }

    static async Task<string> AwaitBarInFileAsync(RedisServer server)
    {
        var file = Path.Combine(server.Folder, RedisServer.ConfigFile);
        await LocalCluster.UntilAsync(
            async () => (await File.ReadAllTextAsync(file)).Contains(ReadOnlyMarker.Directive));
        return file;
    }

    static async Task<string> WriteAsync(RedisServer server)
    {
        await using var client = await server.ConnectAsync();
        var replies = await client.ExecuteAsync([new RedisCommand("SET", "a", 1)], TimeSpan.FromSeconds(10), default);
        return replies[0].IsError ? replies[0].ErrorText : "OK";
    }
}
