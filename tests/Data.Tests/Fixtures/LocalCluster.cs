using Slotwise.Data.Servers;
using Slotwise.Redis;
using Slotwise.Redis.Tests;
using Slotwise.Testing;

namespace Slotwise.Data.Tests;

/// <summary>A formed cluster of real servers on loopback.</summary>
sealed class LocalCluster : IAsyncDisposable
{
    static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    int _shards;

    /// <summary>The masters, and then their replicas in the same order.</summary>
    public List<(RedisServer Server, RedisConnection Connection)> Nodes { get; } = [];

    public IEnumerable<RedisConnection> Masters => Nodes.Take(_shards).Select(node => node.Connection);

    public RedisEndpoint Endpoint => Nodes[0].Server.Endpoint;

    public long? MemoryLimit { get; set; }

    /// <param name="server">Such as <c>valkey 9</c>.</param>
    public static Task<RedisServer> StartServerAsync(string server, params string[] directives) =>
        RedisServer.StartAsync(
        [.. ServerPrograms.Find(server.Split(' ')[0], server.Split(' ')[1]).Server, RedisServer.ConfigFile],
        [
            "--repl-diskless-sync-delay", "0",
            .. server == "redis 6.2" ? [] : new[] { "--enable-debug-command", "yes" },
            .. directives,
        ]);

    public static async Task<LocalCluster> StartAsync(
        string server, int shards = 1, int replicas = 0, params string[] directives)
    {
        var cluster = new LocalCluster { _shards = shards };
        for (var index = 0; index < shards * (1 + replicas); index++)
        {
            var started = await StartServerAsync(server, directives);
            var connection = await started.ConnectAsync();
            await connection.ExecuteAsync(ClusterCommands.SetConfigEpoch(index + 1));
            if (index < shards)
            {
                int[] slots = [.. Enumerable.Range(0, SlotSet.SlotCount).Where(slot => cluster.ShardOf(slot) == index)];
                await connection.ExecuteAsync(ClusterCommands.AddSlotsRange(SlotSet.Of(slots)));
            }

            foreach (var (other, _) in cluster.Nodes)
            {
                await connection.ExecuteAsync(ClusterCommands.Meet("127.0.0.1", other.Endpoint.Port, other.BusPort));
            }

            cluster.Nodes.Add((started, connection));
        }

        foreach (var (index, (_, node)) in cluster.Nodes.Index())
        {
            await UntilAsync(async () => (await node.ExecuteAsync(ClusterCommands.Info)).IsOk);
            if (index >= shards)
            {
                var master = await cluster.Nodes[index % shards].Connection.ExecuteAsync(ClusterCommands.MyId);
                await node.ExecuteAsync(ClusterCommands.Replicate(master));
                await UntilAsync(async () => (await node.ExecuteAsync(ServerCommands.Info())).IsMasterLinkUp);
            }
        }

        return cluster;
    }

    /// <summary>One master that is no cluster, and its replicas.</summary>
    public static async Task<LocalCluster> StartSingleAsync(string server, int replicas = 0, params string[] directives)
    {
        var single = new LocalCluster { _shards = 1 };
        for (var index = 0; index <= replicas; index++)
        {
            var started = await StartServerAsync(server, ["--cluster-enabled", "no", .. directives]);
            single.Nodes.Add((started, await started.ConnectAsync()));
            if (index > 0)
            {
                await single.RunOnAsync(index, "REPLICAOF", "127.0.0.1", single.Endpoint.Port);
                await UntilAsync(async () => (await single.InfoAsync(index)).IsMasterLinkUp);
            }
        }

        return single;
    }

    public static async Task UntilAsync(Func<Task<bool>> holds)
    {
        using var limit = new CancellationTokenSource(Patience);
        while (!await holds())
        {
            await Task.Delay(20, limit.Token);
        }
    }

    public Task<IReadOnlyList<ServerAddress>> ListAsync(CancellationToken token)
    {
        // A follower asks from its own threads, also while a failover reorders the nodes.
        lock (Nodes)
        {
            return Task.FromResult<IReadOnlyList<ServerAddress>>(
                [.. Nodes.Select(
                    (node, index) => new ServerAddress($"node-{index}", node.Server.Endpoint, null, MemoryLimit))]);
        }
    }

    /// <summary>Adds a master without slots, or a replica of a node.</summary>
    /// <returns>Its place among the nodes.</returns>
    public async Task<int> AddAsync(string server, int? master = null, params string[] directives)
    {
        var started = await StartServerAsync(server, directives);
        var node = await started.ConnectAsync();
        foreach (var (other, _) in Nodes)
        {
            await node.ExecuteAsync(ClusterCommands.Meet("127.0.0.1", other.Endpoint.Port, other.BusPort));
        }

        lock (Nodes)
        {
            Nodes.Add((started, node));
        }

        await UntilAsync(async () => (await node.ExecuteAsync(ClusterCommands.Info)).IsOk);
        if (master is { } index)
        {
            var id = await Nodes[index].Connection.ExecuteAsync(ClusterCommands.MyId);
            await UntilAsync(async () => !(await node.ExecuteAsync([ClusterCommands.Replicate(id)]))[0].IsError);
            await UntilAsync(async () => (await node.ExecuteAsync(ServerCommands.Info())).IsMasterLinkUp);
        }

        return Nodes.Count - 1;
    }

    public int ShardOf(int slot) => slot * _shards / SlotSet.SlotCount;

    /// <summary>Runs a command whose first argument is a key.</summary>
    public Task<RespValue> RunAsync(params RedisArgument[] command) =>
        RunOnAsync(ShardOf(SlotHash.Of(command[1].Bytes.Span)), command);

    public async Task<RespValue> RunOnAsync(int node, params RedisArgument[] command) =>
        (await Nodes[node].Connection.ExecuteAsync([new RedisCommand(command)], Patience, default))[0].ThrowIfError();

    public Task<RedisInfo> InfoAsync(int node) => Nodes[node].Connection.ExecuteAsync(ServerCommands.Info());

    /// <summary>Kills a shard's master. Its replica takes over, and takes its place among the nodes.</summary>
    public async Task FailOverAsync(int shard)
    {
        await Nodes[shard].Server.KillAsync();
        lock (Nodes)
        {
            (Nodes[shard], Nodes[shard + _shards]) = (Nodes[shard + _shards], Nodes[shard]);
        }

        await RunOnAsync(shard, "CLUSTER", "FAILOVER", "TAKEOVER");
    }

    /// <summary>Moves slots key by key. <see cref="RunAsync"/> does not follow them.</summary>
    public async Task MoveAsync(IEnumerable<int> slots, int from, int to)
    {
        var (source, target) = (Nodes[from].Connection, Nodes[to].Connection);
        var ids = await Task.WhenAll(new[] { source, target }.Select(node => node.ExecuteAsync(ClusterCommands.MyId)));
        foreach (var slot in slots)
        {
            await target.ExecuteAsync(ClusterCommands.SetSlotImporting(slot, ids[0]));
            await source.ExecuteAsync(ClusterCommands.SetSlotMigrating(slot, ids[1]));
            while (await source.ExecuteAsync(ClusterCommands.GetKeysInSlot(slot, 1)) is [_, ..] keys)
            {
                await source.ExecuteAsync(ServerCommands.Migrate(target.Endpoint, Patience, false, null, keys));
            }

            await target.ExecuteAsync(ClusterCommands.SetSlotNode(slot, ids[1]));
            await source.ExecuteAsync(ClusterCommands.SetSlotNode(slot, ids[1]));
        }
    }

    /// <summary>Writes keys whose values are hexadecimal digits.</summary>
    public async Task FillAsync(int keys, bool isMixed = false, int digits = 100)
    {
        var random = new Random(1);
        foreach (var batch in Enumerable.Range(0, keys).Select(number => $"key:{number}").Chunk(1_000_000 / digits))
        {
            await Task.WhenAll(batch.GroupBy(key => ShardOf(SlotHash.Of(key))).Select(shard =>
                Nodes[shard.Key].Connection.ExecuteAsync(
                    [.. shard.Select(key => Write(key, random.GetHexString(digits)))],
                    Patience, default)));
        }

        RedisCommand Write(string key, string value) => (isMixed ? random.Next(4) : 0) switch
        {
            0 => new("SET", key, value),
            1 => new("SET", key, value, "EX", 86_400),
            2 => new("HSET", key, "a", value[..50], "b", value[50..]),
            _ => new("RPUSH", key, value[..50], value[50..]),
        };
    }

    public async Task<long> CountAsync() =>
        (await Task.WhenAll(Masters.Select(master => master.ExecuteAsync(ServerCommands.DbSize)))).Sum();

    public Task FlushAsync() =>
        Task.WhenAll(Enumerable.Range(0, _shards).Select(shard => RunOnAsync(shard, "FLUSHALL", "SYNC")));

    public async ValueTask DisposeAsync()
    {
        foreach (var (server, connection) in Nodes)
        {
            await connection.DisposeAsync();
            await server.DisposeAsync();
        }
    }
}
