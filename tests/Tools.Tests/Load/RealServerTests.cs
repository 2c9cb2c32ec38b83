using Slotwise.Applications;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Tools.Check;
using Slotwise.Tools.Load;
using Slotwise.Tools.Status;
using Slotwise.Tools.Tests.Status;

namespace Slotwise.Tools.Tests.Load;

/// <summary><c>slotwise load</c> and <c>slotwise check</c> through StackExchange.Redis.</summary>
[Trait("Needs", "Linux")]
public sealed class RealServerTests
{
    static readonly LedgerOptions Options = new() { Prefix = "load", Keys = 80, Writers = 4, Rate = 500 };

    [Fact]
    public async Task The_ledger_finds_a_planted_loss_and_names_who_acknowledged_it()
    {
        const string Key = "load:big:0:0";
        await using var cluster = await FormedCluster.StartAsync(2);
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint]);
        var ledger = new Ledger(new ClusterLedgerClient(client, _ => null), Options, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var writing = ledger.WriteAsync(stop.Token);
        await UntilAsync("it writes", () => ledger.Report.Acknowledged > 200);
        await stop.CancelAsync();
        await writing;
        var owner = cluster.OwnerOf(SlotHash.Of(Key));

        await cluster.RunAsync(owner, "DEL", Key);
        await ledger.CheckAsync(CancellationToken.None);

        Assert.True(ledger.Report is { IsClean: false, Lost: 1, Wrong: 0, ErrorCount: 0 }, $"{ledger.Report}");
        Assert.Equal(
            (Key, cluster[owner].Endpoint),
            Assert.Single(ledger.Report.LostWrites.Select(lost => (lost.Key, lost.Acknowledged.Server)).Distinct()));
    }

    [Theory]
    [InlineData("+@all")]
    [InlineData("+set +get +del")]
    public async Task A_check_gets_every_key_back_and_leaves_none(string rules)
    {
        await using var cluster = await FormedCluster.StartAsync(1);
        var user = await cluster.AddUserAsync(rules);
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint], user);

        Assert.Equal(1500, await new KeyCheck(client, "check:").RunAsync(1500, CancellationToken.None));

        Assert.Equal(RespValue.Integer(0), await cluster.RunAsync(0, "DBSIZE"));
    }

    [Theory]
    [InlineData("+@all")]
    [InlineData("+set +get +hset +hget +xadd +xrange +pttl +unlink +spublish +ssubscribe")]
    public async Task A_load_sees_no_error_when_a_master_hands_over_and_is_removed(string rules)
    {
        await using var cluster = await FormedCluster.StartAsync(1, replicas: 1);
        var user = await cluster.AddUserAsync(rules);
        var pod = new PodSnapshot("sample-0-0", 0, IsReady: true, null, null) { Endpoint = cluster[0].Endpoint };
        var picture = Task.FromResult(new ClusterSnapshot(Pictures.Resource(null), [pod]));
        var run = new LoadRun(_ => picture, user, EndpointMap.Parse([]), Options, null, TimeProvider.System);
        using var stop = new CancellationTokenSource();
        LedgerReport? shown = null;
        var running = run.RunAsync(progress => shown = progress.Report, stop.Token);
        await UntilAsync("messages arrive", () => shown?.PubSub?.Received > 16);

        await cluster.HandOverAsync(1);
        await UntilAsync("every channel has moved", () => shown!.PubSub!.Interruptions >= 8);
        await cluster[0].KillAsync();
        await cluster.RunAsync(1, "CLUSTER", "FORGET", cluster.IdOf(0));
        var before = shown!.PubSub!.Received;
        await UntilAsync("messages arrive again", () => shown.PubSub!.Received > before + 100);
        await stop.CancelAsync();
        var report = await running;

        TestContext.Current.TestOutputHelper!.WriteLine(LoadText.Full(report));
        Assert.True(report is { IsClean: true, ErrorCount: 0, Uncertain: 0, Redirects: > 0, PubSub.OutOfOrder: 0 });
        Assert.Equal(RespValue.Integer(0), await cluster.RunAsync(1, "DBSIZE"));
    }

    [Theory]
    [InlineData("+@all")]
    [InlineData("+spublish +ssubscribe")]
    public async Task Subscriptions_follow_their_slots_and_outlast_their_connections(string rules)
    {
        await using var cluster = await FormedCluster.StartAsync(2);
        var user = await cluster.AddUserAsync(rules);
        await using var client = await ApplicationClient.ConnectAsync([cluster[0].Endpoint], user);
        var probe = new PubSubProbe(client, "{a}", TimeProvider.System);
        using var stop = new CancellationTokenSource();
        var running = probe.RunAsync(stop.Token);
        await UntilAllListenAsync(1);

        await cluster.MoveEmptySlotAsync(SlotHash.Of("a"), to: 0);
        await UntilAllListenAsync(0);
        await cluster.RunAsync(0, "CLIENT", "KILL", "TYPE", "pubsub");
        await UntilAllListenAsync(0);
        await stop.CancelAsync();
        await running;

        Assert.True(probe.Report is { Interruptions: > 0, OutOfOrder: 0 }, $"{probe.Report}");

        async Task UntilAllListenAsync(int server)
        {
            await FormedCluster.UntilAsync(
                "all listen",
                async () => (await cluster.RunAsync(server, "PUBSUB", "SHARDCHANNELS")).Items.Length == 8);
            var before = probe.Report.Received;
            await UntilAsync("messages arrive", () => probe.Report.Received > before + 16);
        }
    }

    static Task UntilAsync(string what, Func<bool> holds) =>
        FormedCluster.UntilAsync(what, () => Task.FromResult(holds()));
}
