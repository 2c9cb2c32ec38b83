namespace Slotwise.Applications.Tests;

public sealed class MemberTunnelTests
{
    /// <summary>A subscription that stayed open would make its server count a receiver that gets nothing.</summary>
    [Fact]
    public async Task Both_connections_are_closed_if_the_library_has_dialed_a_server_twice()
    {
        var stop = TestContext.Current.CancellationToken;
        await using var cluster = await FormedCluster.StartAsync(1);
        var dialer = new Dialer(null, ApplicationClientOptions.Default);
        var membership = await dialer.DiscoverAsync([cluster[0].Endpoint], stop);
        var tunnel = new MemberTunnel(membership, dialer);
        Stream[] streams = [await SubscribeAsync(), await SubscribeAsync()];
        await UntilReceiversAsync(2);

        tunnel.Close();

        await UntilReceiversAsync(0);
        GC.KeepAlive(streams);

        async Task<Stream> SubscribeAsync()
        {
            var stream = await tunnel.BeforeAuthenticateAsync(
                membership.Members[0].Address, StackExchange.Redis.ConnectionType.Subscription, null, stop);
            await stream!.WriteAsync("SSUBSCRIBE news\r\n"u8.ToArray(), stop);
            return stream;
        }

        Task UntilReceiversAsync(int count) => FormedCluster.UntilAsync(
            $"a message has {count} receivers",
            async () => await cluster.RunAsync(0, "SPUBLISH", "news", "1") == RespValue.Integer(count));
    }
}
