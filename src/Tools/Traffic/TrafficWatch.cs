using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

/// <summary>Reads all servers twice, a second apart. A failing server is recorded and blocks no other.</summary>
sealed class TrafficWatch(LiveApi api, string ns)
{
    const double HotShare = 0.02;

    static readonly TimeSpan Window = TimeSpan.FromSeconds(1);

    /// <summary>How long client owners are cached. IP addresses get reused by other pods.</summary>
    static readonly TimeSpan OwnersCacheTime = TimeSpan.FromMinutes(1);

    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("default", "commandstats", "debug");
    static readonly RedisCommand<RedisInfo> Replication = ServerCommands.Info("replication");

    Dictionary<ServerClient, (CommandTable Table, HotKeySearch HotKeys)> _servers = [];
    (ClientOwners Names, long Since) _owners = (new(api, ns), TimeProvider.System.GetTimestamp());

    public static Option<int?> NewMonitorOption() => new Option<int?>("--monitor")
    {
        Description = "Find hot keys with MONITOR, once and for at most so many seconds. That slows the servers",
        HelpName = "SECONDS",
    }.Within(1, 10);

    /// <param name="monitor">For how many seconds MONITOR may run; null for not at all.</param>
    public async Task<ClusterTraffic> PollAsync(
        IReadOnlyList<ServerClient> servers, int? monitor, DataGaps gaps, CancellationToken token)
    {
        _servers = servers.ToDictionary(one => one, one => _servers.GetValueOrDefault(one, (new(one), new(one))));
        var readings = await Task.WhenAll(
            servers.Select(server => gaps.TryAsync(server, "figures", () => ReadAsync(server, monitor, gaps, token))));
        var answered = await Task.WhenAll(
            from one in servers.Zip(readings)
            where one.Second is not null
            select AddOffsetAsync(one.First, one.Second, gaps, token));
        if (TimeProvider.System.GetElapsedTime(_owners.Since) > OwnersCacheTime)
        {
            _owners = (new(api, ns), TimeProvider.System.GetTimestamp());
        }

        var addresses = answered.SelectMany(server => server.Applications.Select(client => client.Now.Address)
            .Concat(server.SlowLog.Where(entry => !entry.IsOwn).Select(entry => entry.Address)));
        await _owners.Names.ResolveAsync(addresses, gaps, token);
        return new(answered, _owners.Names.Known);
    }

    static bool IsIdle(RedisInfo info) => info.Number("instantaneous_ops_per_sec") < 200
        && double.TryParse(info["instantaneous_output_kbps"], out var kilobytes) && kilobytes < 1000;

    /// <summary>Adds the replication offset. All servers are queried at once, so offsets are comparable.</summary>
    static async Task<ServerTraffic> AddOffsetAsync(
        ServerClient server, ServerTraffic traffic, DataGaps gaps, CancellationToken token) => traffic with
        {
            Offset = (await gaps.TryAsync(server, "lag", () => server.QueryAsync(Replication, token)))?.MasterOffset,
        };

    static async Task<List<string>> FindReadsAsync(ServerTraffic server, CommandTable table, CancellationToken token)
    {
        var run = from name in server.Info.Commands
                  where server.Info.IsReplica && server.Rate(name, "calls") > 0
                  select Array.ConvertAll(name.Split('|'), KeyName.ToBytes);
        var calls = await table.DescribeAsync([.. run], token);
        return [.. calls.Where(call => call.Flags.Contains("readonly")).Select(call => call.Name)];
    }

    async Task<ServerTraffic> ReadAsync(ServerClient server, int? monitor, DataGaps gaps, CancellationToken token)
    {
        var (table, search) = _servers[server];
        var earlier = await server.QueryAsync(Info, token);
        var window = Task.Delay(Window, token);
        var earlierClients = await ReadClientsAsync();
        var hot = await gaps.TryAsync(server, "hot keys", async () =>
            monitor is { } seconds ? await MonitorSample.TakeAsync(server, table, TimeSpan.FromSeconds(seconds), token)
            : IsIdle(earlier) ? []
            : await search.FindAsync(earlier, Window, gaps, token));
        await window;
        var traffic = new ServerTraffic(server.Pod, server.Shard, earlier, await server.QueryAsync(Info, token));
        var reads = await gaps.TryAsync(server, "list of reads", () => FindReadsAsync(traffic, table, token)) ?? [];
        var clients = await ReadClientsAsync();
        var master = clients.Find(client => client.IsMaster)?.Address;
        var log = await gaps.TryAsync(server, "slow log", () => SlowLogEntry.ReadAsync(server, table, token)) ?? [];
        return traffic with
        {
            EarlierClients = earlierClients,
            Clients = clients,
            SlowLog = log.FindAll(entry => entry.Address != master),
            Reads = reads,

            // Skip a replica that serves no reads: its hot keys only repeat those of its master.
            HotKeys = traffic.Info.IsMaster || reads.Count > 0
                ? hot?.FindAll(key => key.Share is null or >= HotShare)
                : [],
        };

        async Task<List<ClientEntry>> ReadClientsAsync() =>
            await gaps.TryAsync(server, "list of clients", () => ClientEntry.ReadAsync(server, token)) ?? [];
    }
}
