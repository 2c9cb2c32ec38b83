using System.Net;
using Slotwise.Reconcilers.Memory;
using Slotwise.Redis;

namespace Slotwise.Reconcilers.Tests.Memory;

public sealed class StalledReadersTests
{
    readonly PlayedServer _server = new("master") { Peers = "0700F40A:9C38 " };
    readonly StalledReaders _readers = new();

    [Theory]
    [InlineData(384, 45, true)]
    [InlineData(384, 36, false)]
    [InlineData(200, 90, false)]
    [InlineData(440, 9, false)]
    public void Stalled_peers_go_only_if_growing_sockets_endanger_the_server(int keys, int sockets, bool isDropped)
    {
        _server.Keys = keys;
        Report(sockets: 0);

        Assert.Equal(isDropped ? ["10.244.0.7:39992"] : [], Report(sockets));
    }

    [Fact]
    public void An_old_report_disconnects_nobody_as_its_peers_may_read_again()
    {
        Assert.Empty(Report(sockets: 54));
        Assert.Empty(Report(sockets: 54));
        Assert.Empty(Report(sockets: 45));
        Assert.Single(Report(sockets: 54));
    }

    [Theory]
    [InlineData("B80D0120000000000000000007000000:0050 0100007F:18EB", "[2001:db8::7]:80 127.0.0.1:6379")]
    [InlineData("", "")]
    [InlineData("ARM64-COW-BUG 0100007G:18EB 0100007F:-8EB 0100007F:18EB:1", "")]
    public void Peers_are_read_as_the_kernel_prints_them(string report, string expected)
    {
        _server.Peers = report;
        Report(sockets: 0);

        Assert.Equal(expected, string.Join(' ', Report(sockets: 54)));
    }

    [Fact]
    public void Clients_that_read_and_replicas_and_our_own_connections_stay()
    {
        ListedClient[] clients =
        [
            new("subscriber", "default", "", "P", "10.0.0.1:1"),
            new("frozen", "default", "", "N", "[2001:db8::7]:2"),
            new("same port", "default", "", "P", "10.0.0.2:1"),
            new("same pod", "default", "", "N", "10.0.0.1:2"),
            new("replica", "slotwise-replication", "", "S", "10.0.0.1:3"),
            new("master", "", "", "M", "10.0.0.1:4"),
            new("job", "slotwise-backup", "", "e", "10.0.0.1:5"),
            new("local", "default", "", "U", "/run/slotwise/redis.sock:0"),
        ];
        string[] peers = ["10.0.0.1:1", "[2001:db8::7]:2", "10.0.0.1:3", "10.0.0.1:4", "10.0.0.1:5"];

        var found = StalledReaders.FindIn(clients, peers.Select(IPEndPoint.Parse));

        Assert.Equal(["subscriber", "frozen"], found.Select(client => client.Id));
    }

    List<string> Report(int sockets)
    {
        _server.Sockets = sockets;
        _server.Answer(_server.Track.AnsweredAt + TimeSpan.FromSeconds(0.1) ?? TimeSpan.Zero);
        return _readers.Update(_server.Track).ConvertAll(peer => $"{peer}");
    }
}
