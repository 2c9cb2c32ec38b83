using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;
using Slotwise.LocalKubernetes.Clusters;
using Slotwise.Redis;
using Slotwise.Scenarios.Writers;

namespace Slotwise.Scenarios.NodeLoss;

/// <summary>One fault of one node, with a writer at every server from before it until the cluster has healed.</summary>
sealed class Incident : IAsyncDisposable
{
    /// <summary>Below the cluster's node timeout, after which the servers would act by themselves.</summary>
    static readonly TimeSpan OperatorActsWithin = TimeSpan.FromSeconds(55);

    /// <summary>For a promotion that is under way when the fault ends.</summary>
    static readonly TimeSpan Aftermath = TimeSpan.FromSeconds(2);

    static readonly TimeSpan ReplicationLag = TimeSpan.FromSeconds(1);

    readonly FastCluster _cluster;
    readonly string _name;
    readonly ClusterHost _host;
    readonly HostNetwork _network;
    readonly List<int> _hitShards;
    TimeSpan _start;
    bool _isCut;

    Incident(FastCluster cluster, string name, string host)
    {
        _cluster = cluster;
        _name = name;
        _host = cluster.Local.Host(host);
        _network = new HostNetwork(cluster.Local, _host);
        _hitShards = [.. Enumerable.Range(0, cluster.Shards).Where(shard => cluster.Master(shard).Host == host)];
        Writers = [.. SlotPartition.Split(cluster.Shards).Select((slots, shard) =>
        {
            var (master, replica) = (cluster.Master(shard), cluster.Replica(shard));
            return new ShardWriters(
                cluster.Local, slots, (master.Host, master.Address), (replica.Host, replica.Address));
        })];
    }

    /// <summary>By shard.</summary>
    public IReadOnlyList<ShardWriters> Writers { get; }

    public string Host => _host.Name;

    /// <summary>Inflicts the fault, mends the network, waits for the healing, and judges every shard.</summary>
    /// <param name="takeover">Of the masters on that node. No other master may be replaced.</param>
    /// <param name="host">By default that of the first shard's master.</param>
    public static async Task RunAsync(
        FastCluster cluster, string name, Takeover takeover, Func<Incident, Task> inflictAsync, string? host = null)
    {
        TestContext.Current.TestOutputHelper?.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {name}");
        await using var incident = new Incident(cluster, name, host ?? cluster.Master().Host);
        await incident.WaitAsync("the writers have begun", () => incident.Writers.All(shard => shard.HaveBegun));
        incident._start = Stopwatch.GetElapsedTime(0);
        await inflictAsync(incident);
        await incident.MendAsync();
        await Task.Delay(Aftermath);
        await cluster.WaitUntilProtectedAsync();
        await incident.WaitAsync("all shards take writes", () => incident.Writers.All(shard => shard.IsWritable));
        for (var shard = 0; shard < cluster.Shards; shard++)
        {
            await incident.JudgeAsync(shard, incident._hitShards.Contains(shard) ? takeover : Takeover.Forbidden);
        }
    }

    /// <summary>Cuts the node off from everything: other nodes, the API server and this machine.</summary>
    public Task CutAsync(Traffic lost = Traffic.All)
    {
        _isCut = true;
        return _network.IsolateAsync(lost, CancellationToken.None);
    }

    /// <summary>Cuts the node's pods off from one end of <see cref="HostLinks"/>.</summary>
    public Task CutFromAsync(string end)
    {
        _isCut = true;
        return HostLinks.CutAsync(_cluster.Local, _host, [end], CancellationToken.None);
    }

    public async Task CutForAsync(double seconds)
    {
        // Mending takes as long as cutting, so the time counts from call to call.
        await Task.WhenAll(Task.Delay(TimeSpan.FromSeconds(seconds)), CutAsync());
        await CutAsync(Traffic.None);
    }

    /// <summary>Waits until the replicas of the node's masters have taken writes for a second.</summary>
    public Task WaitForTakeoverAsync() => WaitAsync(
        "the replicas take writes", () => _hitShards.All(shard => Writers[shard].AtReplica.Acknowledged.Count >= 100));

    public Task WaitAsync(string what, Func<bool> isSeen) => Eventually.SeenAsync(
        $"{what} ({_name})", OperatorActsWithin, () => Task.FromResult(isSeen() ? null : string.Join("; ", Writers)));

    public async ValueTask DisposeAsync()
    {
        await MendAsync();
        await Task.WhenAll(Writers.Select(shard => shard.DisposeAsync().AsTask()));
    }

    async Task MendAsync()
    {
        if (_isCut)
        {
            await _network.MendAsync(_host.Address, [], CancellationToken.None);
            _isCut = false;
        }
    }

    async Task JudgeAsync(int shard, Takeover takeover)
    {
        var account = await Writers[shard].StopAsync(_cluster.Master(shard).Endpoint);
        var line = $"{_cluster.NodeLoss}: {_name} | shard {shard} of {_cluster.Shards}"
            + $" | {(account.HasFailedOver ? "new" : "same")} master | outage {account.OutageSeconds:0.00} s"
            + $" | lost {account.Lost.Count} in {account.LostSeconds:0.00} s"
            + $" | refused {Writers[shard].AtMaster.Refusals} + {Writers[shard].AtReplica.Refusals}";
        Console.WriteLine(line);
        if (!account.HasFailedOver)
        {
            Assert.True(takeover != Takeover.Required, $"the replica did not take over\n{line}");
            Assert.True(account.Lost.Count == 0, $"writes are lost without a failover\n{line}");
            return;
        }

        var (last, first) = (account.OfMaster[^1].At - _start, account.OfReplica[0].At - _start);
        Assert.True(takeover != Takeover.Forbidden, $"the replica took over at {first}\n{line}");
        Assert.True(last < first, $"the old master took a write at {last}, and the new one from {first} on\n{line}");
        Assert.False(account.OfReplica.Any(write => write.IsLost), $"writes of the new master are lost\n{line}");
        Assert.True(account.Lost.All(at => at > _start - ReplicationLag), $"earlier writes are lost\n{line}");
    }
}

/// <summary>Whether a fault ends with the replica as the master.</summary>
enum Takeover
{
    Required,
    Allowed,
    Forbidden,
}
