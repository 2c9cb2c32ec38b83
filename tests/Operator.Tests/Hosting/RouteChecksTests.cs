using System.Net;
using System.Net.Sockets;
using System.Text;
using Slotwise.Kubernetes.Models;
using Slotwise.Operator.Hosting;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Operator.Tests.Hosting;

public sealed class RouteChecksTests
{
    const string Expected = "+slotwise 00aa";

    static readonly NamespacedName Cluster = new("shop", "orders");

    [Theory]
    [InlineData("+slotwise 00aa 11bb\r\n", RouteResult.Confirmed, "")]
    [InlineData("+slotwise 22cc 11bb\r\n", RouteResult.UnexpectedReply, "+slotwise 22cc 11bb")]
    [InlineData("-NOAUTH words of a stranger, which go on for longer than any answer of a gateway does\r\n", RouteResult.UnexpectedReply, "")]
    [InlineData("", RouteResult.NoReply, "")]
    public async Task An_address_gets_the_question_and_nothing_else(string answer, RouteResult result, string kept)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var changed = new TaskCompletionSource<NamespacedName>(TaskCreationOptions.RunContinuationsAsynchronously);

        // The clock stands still, so a busy machine causes no time-out.
        using var checks = new RouteChecks(new Testing.FakeTimeProvider()) { Changed = cluster => changed.TrySetResult(cluster) };
        RouteProbe[] questions = [new(new RedisEndpoint("127.0.0.1", ((IPEndPoint)listener.LocalEndpoint).Port), Expected)];
        Assert.Equal(RouteResult.NotProbedYet, checks.Track(Cluster, questions)[0].Result);

        using (var client = await listener.AcceptTcpClientAsync(cancellationToken))
        {
            var asked = new byte[GatewaySettings.ProbeRequest.Length];
            await client.GetStream().ReadExactlyAsync(asked, cancellationToken);
            Assert.Equal(GatewaySettings.ProbeRequest, Encoding.ASCII.GetString(asked));
            await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes(answer), cancellationToken);
        }

        Assert.Equal(Cluster, await changed.Task.WaitAsync(TimeSpan.FromMinutes(1), cancellationToken));
        Assert.Equal(new RouteCheck(questions[0], result, kept), checks.Track(Cluster, questions)[0]);
    }
}
