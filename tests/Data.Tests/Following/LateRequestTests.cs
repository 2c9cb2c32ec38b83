using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>An attempt has failed, and its request to open the source is held up in the network.</summary>
public sealed class LateRequestTests
{
    [Theory]
    [InlineData("redis 6.2")]
    [InlineData("valkey 9")]
    public async Task The_request_does_not_open_the_source_after_a_later_switchover(string server)
    {
        await using var source = await LocalCluster.StartSingleAsync(server);
        await using var link = new SlowLink(source.Endpoint);
        await using var standby = await FailOnceAsync(source, link);
        await standby.PromoteAsync();

        await link.DeliverAsync();

        await source.RunOnAsync(0, "PING");
        await Assert.ThrowsAsync<RedisServerException>(() => source.RunAsync("SET", "a", 1));
    }

    [Fact]
    public async Task A_source_that_forbids_ending_its_connection_is_a_finding()
    {
        await using var source = await LocalCluster.StartSingleAsync("redis 7.0");
        await source.RunAsync("ACL", "SETUSER", "default", "-client");
        await using var link = new SlowLink(source.Endpoint);
        await using var standby = await FailOnceAsync(source, link);

        standby.Orders = new() { Promotes = true, ClosesSource = true };

        var report = await standby.AwaitAsync(report => $"{report.Problem}".Contains("--accept late-opening"));
        await source.RunAsync("SET", "a", 1);
        await standby.PromoteAsync(accepted: Hazard.LateReopening.IdIn(report.Run));
        Assert.Equal("1", await standby.GetAsync("a"));
    }

    static async Task<Standby> FailOnceAsync(LocalCluster source, SlowLink link)
    {
        var standby = await Standby.MakeAsync(link.Endpoint, shards: 1);
        await standby.Start().CatchUpAsync();
        link.CutsAfter = $"{ReadOnlyMarker.Directive}\r\n$7\r\n";
        link.Holds = $"SET\r\n$21\r\n{ReadOnlyMarker.Directive}\r\n$1\r\n0";
        standby.Orders = new() { Promotes = true, ClosesSource = true };
        await LocalCluster.UntilAsync(async () =>
            (await source.RunOnAsync(0, "CONFIG", "GET", ReadOnlyMarker.Directive)).Items[1].AsText() != "0");
        standby.Orders = new();
        link.CutsAfter = null;
        await standby.AwaitAsync(report => link.Holds is null && report.ClosedServers is []);
        return standby;
    }
}
