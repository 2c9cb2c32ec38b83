using System.Collections.Concurrent;

namespace Slotwise.Data.Servers;

/// <summary>Connections to a cluster in which exactly one master claims each slot.</summary>
sealed class ConnectedCluster(IPlatform platform) : IAsyncDisposable, IDisposable
{
    /// <summary>How long to wait for a stable cluster: enough for a failover or a batch of migrating slots.</summary>
    static readonly TimeSpan SettleTimeout = TimeSpan.FromSeconds(60);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    readonly ConcurrentBag<Server> _opened = [];
    TransferException? _failure;

    /// <summary>The shards, ordered by their first slot.</summary>
    public IReadOnlyList<Shard> Shards { get; private set; } = [];

    public IReadOnlyList<Server> Masters => [.. Shards.Select(shard => shard.Master)];

    public static async Task<ConnectedCluster> OpenAsync(
        ServerList servers, IPlatform platform, TransferProgress progress, CancellationToken token)
    {
        for (var began = platform.Now; ; await platform.DelayAsync(Second / 2, token))
        {
            var cluster = new ConnectedCluster(platform);
            if (await cluster.FindProblemAsync(await servers(token), token) is not { } problem)
            {
                return cluster;
            }

            await cluster.DisposeAsync();
            if (cluster is { Shards: [], _failure: { Reason: Failure.ServerRefused } refusal })
            {
                throw refusal;
            }

            progress.Begin($"waiting, as {problem}");
            if (platform.Now - began > SettleTimeout)
            {
                var remedy = cluster._failure?.Message ?? "try again when the cluster is Ready";
                throw new TransferException(
                    Failure.ClusterUnavailable, $"{problem}, after {SettleTimeout.TotalSeconds} s: {remedy}");
            }
        }
    }

    /// <summary>Opens another connection to a server, which is closed with this object at the latest.</summary>
    public async Task<Server> ConnectAgainAsync(Server server, CancellationToken token)
    {
        var again = await server.ConnectAgainAsync(token);
        _opened.Add(again);
        return again;
    }

    public Task AssertUnchangedAsync(CancellationToken token) =>
        Task.WhenAll(Shards.Select(shard => shard.AssertUnchangedAsync(token)));

    public async Task<long> CountKeysAsync(CancellationToken token) =>
        (await Task.WhenAll(Masters.Select(master => master.QueryAsync(ServerCommands.Info("keyspace"), token))))
        .Sum(info => info.KeyCount);

    /// <summary>
    /// Pings until the work completes, because proxies and the timeout directive close idle connections.
    /// </summary>
    public async Task KeepAliveAsync(Task work, CancellationToken token)
    {
        while (await Task.WhenAny(work, platform.DelayAsync(Second, CancellationToken.None)) != work)
        {
            await Task.WhenAny(work, Task.WhenAll(_opened.Select(one => one.RunAsync(ServerCommands.Ping, token))));
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in _opened)
        {
            await server.DisposeAsync();
        }
    }

    public void Dispose() => DisposeAsync().AsTask().Await();

    async Task<string?> FindProblemAsync(IReadOnlyList<ServerAddress> addresses, CancellationToken token)
    {
        var answers = await Task.WhenAll(addresses.Select(address => TryQueryAsync(address, token)));
        var members = answers.OfType<(Server Server, ClusterNode Node)>().DistinctBy(one => one.Node.Id).ToList();
        Shards =
        [
            .. from master in members
               where master.Node is { IsMaster: true, Slots.IsEmpty: false }
               where !master.Server.Info.IsLoading
               orderby master.Node.Slots.First()
               let replicas = members.Where(one => one.Node.MasterId == master.Node.Id).Select(one => one.Server)
               select new Shard(master.Server, master.Node, [.. replicas]),
        ];
        var missing = Shards.Aggregate(SlotSet.Full, (slots, shard) => slots.Except(shard.Node.Slots));
        return !missing.IsEmpty ? $"no master answers for {Plural.Of(missing.Count, "slot")}"
            : Shards.Sum(shard => shard.Node.Slots.Count) > SlotSet.SlotCount ? "two masters claim a slot"
            : members.Exists(one => one.Node.IsMaster && Shard.HasOpenSlots(one.Node)) ? "slots are moving"
            : null;
    }

    async Task<(Server, ClusterNode)?> TryQueryAsync(ServerAddress address, CancellationToken token)
    {
        try
        {
            var server = await Server.ConnectAsync(address, platform, token);
            _opened.Add(server);
            var node = (await server.QueryAsync(ClusterCommands.Nodes, token)).Myself!;

            // Ignore a master whose cluster state is not ok: a partitioned or restarted one may have been replaced.
            return node.IsMaster && !(await server.QueryAsync(ClusterCommands.Info, token)).IsOk
                ? null
                : (server, node);
        }
        catch (TransferException error)
        {
            _failure = error;
            return null;
        }
    }
}
