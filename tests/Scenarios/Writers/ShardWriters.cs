using System.Net;
using Slotwise.LocalKubernetes.Clusters;
using Slotwise.Redis;

namespace Slotwise.Scenarios.Writers;

/// <summary>Two clients that write to one slot: one stays with the master, and one with its replica.</summary>
sealed class ShardWriters : IAsyncDisposable
{
    static readonly RedisConnectionOptions Patient = new()
    {
        ConnectTimeout = TimeSpan.FromSeconds(10),
        CommandTimeout = TimeSpan.FromSeconds(10),
    };

    public ShardWriters(
        LocalCluster local, SlotSet slots, (string Host, string Address) master, (string Host, string Address) replica)
    {
        var tag = Enumerable.Range(0, int.MaxValue).Select(number => $"{number}")
            .First(text => slots.Contains(SlotHash.Of(text)));
        AtMaster = Start(master.Host, master.Address);
        AtReplica = Start(replica.Host, replica.Address);

        NodeWriter Start(string host, string address) =>
            new(new HostNetwork(local, local.Host(host)).NamespacePath, new(IPAddress.Parse(address), 6379), tag);
    }

    public NodeWriter AtMaster { get; }

    public NodeWriter AtReplica { get; }

    /// <summary>Both have reached their servers, and the master has taken writes for over a second.</summary>
    public bool HaveBegun => AtMaster.Acknowledged.Count > 120 && AtReplica.LastAnswer is not null;

    public bool IsWritable => AtMaster.IsAccepted || AtReplica.IsAccepted;

    /// <summary>Stops writing, and looks which writes the present master has.</summary>
    public async Task<ShardAccount> StopAsync(RedisEndpoint master)
    {
        await Task.WhenAll(AtMaster.StopAsync(), AtReplica.StopAsync());
        await using var connection = await RedisConnection.ConnectAsync(master, options: Patient);
        return new ShardAccount(await CheckAsync(AtMaster), await CheckAsync(AtReplica));

        async Task<List<Acknowledgement>> CheckAsync(NodeWriter writer)
        {
            var members = await connection.ExecuteAsync(new RedisCommand("SMEMBERS", writer.Key));
            var kept = members.Items.ToArray().Select(member => member.AsText()).ToHashSet();
            return [.. writer.Acknowledged.Select(write => write with { IsLost = !kept.Contains($"{write.Number}") })];
        }
    }

    public async ValueTask DisposeAsync()
    {
        await AtMaster.DisposeAsync();
        await AtReplica.DisposeAsync();
    }

    public override string ToString() =>
        $"the master says {AtMaster.LastAnswer ?? "nothing"}, and the replica {AtReplica.LastAnswer ?? "nothing"}";
}
