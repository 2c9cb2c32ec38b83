using System.Text.Json.Serialization;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Top;

/// <summary>The output of <c>slotwise top</c>, also as JSON. Rates are per second, and shares 0 to 1.</summary>
sealed record TopReport(
    string Cluster,
    IReadOnlyList<ShardLoad> Shards,
    IReadOnlyList<CommandFigures> Commands,
    IReadOnlyList<HotKey> HotKeys,
    IReadOnlyList<SlowCalls> SlowLog,
    IReadOnlyList<ClientFigures> Clients,
    IReadOnlyList<string> Gaps)
{
    const int MaxRows = 20;

    /// <summary>
    /// The server time, in microseconds per second, from which <c>slotwise top</c> also lists the routine commands of
    /// probes, replicas and the operator.
    /// </summary>
    const int NotableHousekeeping = 10_000;

    public static TopReport Of(string cluster, ClusterTraffic traffic, IReadOnlyList<string> gaps) => new(
        cluster,
        [.. traffic.Servers.GroupBy(server => server.Shard).Select(OfShard).OfType<ShardLoad>()],
        [.. FindCommands(traffic).Take(MaxRows)],
        [.. FindHotKeys(traffic).Take(MaxRows)],
        [.. FindSlowCalls(traffic).Take(MaxRows)],
        [.. FindClients(traffic).Take(MaxRows)],
        [.. gaps, .. FindUnlinked(traffic)]);

    static IEnumerable<string> FindUnlinked(ClusterTraffic traffic) =>
        from server in traffic.Servers
        where server.Info is { IsReplica: true, IsMasterLinkUp: false }
        select $"{server.Pod}: no lag, as the replica has no link to its master";

    static ShardLoad? OfShard(IEnumerable<ServerTraffic> servers)
    {
        if (servers.Where(server => server.Info.IsMaster).MaxBy(server => server.Info.KeyCount) is not { } master)
        {
            return null;
        }

        var hits = servers.Sum(server => server.Rate("keyspace_hits"));
        var reads = hits + servers.Sum(server => server.Rate("keyspace_misses"));

        // Use the replicas' own offsets, as the master receives them only once a second.
        var lags = from replica in servers
                   where replica.Info is { IsReplica: true, IsMasterLinkUp: true }
                   select replica.Offset > master.Offset ? 0 : master.Offset - replica.Offset;
        return new(
            master.Shard,
            master.Pod,
            Math.Round(master.Commands + servers.Sum(server => server.Reads.Sum(name => server.Rate(name, "calls")))),
            master.CpuCores,
            master.Info.UsedMemory,
            master.Info.MaxMemory,
            reads > 0 ? hits / reads : null,
            Math.Round(master.Rate("evicted_keys")),
            lags.Max());
    }

    /// <summary>
    /// Sums each Redis command's call rate and time over all servers. On replicas only reads count, as they replay
    /// their masters' writes.
    /// </summary>
    static IEnumerable<CommandFigures> FindCommands(ClusterTraffic traffic) =>
        from server in traffic.Servers
        from name in server.Info.Commands
        where server.Info.IsMaster || server.Reads.Contains(name)
        group (Calls: server.Rate(name, "calls"), Time: server.Rate(name, "usec")) by name into command
        let calls = command.Sum(one => one.Calls)
        let time = command.Sum(one => one.Time)
        where calls > 0 && (time > NotableHousekeeping || !CommandCall.IsHousekeeping(command.Key))
        orderby time descending
        select new CommandFigures(CommandCall.TitleOf(command.Key), calls, time / 1e6, time / calls);

    static IEnumerable<HotKey> FindHotKeys(ClusterTraffic traffic) =>
        from server in traffic.Servers
        from key in server.HotKeys ?? []
        orderby key.Share * server.CpuCores descending, key.Frequency descending
        select key;

    static IEnumerable<SlowCalls> FindSlowCalls(ClusterTraffic traffic) =>
        from server in traffic.Servers
        from same in server.SlowLog.GroupBy(entry =>
            (entry.Call.Name, entry.Key, Client: traffic.Describe(entry.Address, entry.IsOwn ? "" : entry.ClientName)))
        let calls = new SlowCalls(
            server.Pod,
            CommandCall.TitleOf(same.Key.Name),
            same.Key.Key,
            same.Key.Client,
            same.Count(),
            same.Max(entry => entry.Took).TotalMilliseconds,
            Math.Max(0, (long)(server.At - same.Max(entry => entry.At)).TotalSeconds))
        orderby calls.SecondsAgo / 60, same.First().IsOwn, calls.Count * calls.LongestMilliseconds descending
        select calls;

    static IEnumerable<ClientFigures> FindClients(ClusterTraffic traffic) =>
        from server in traffic.Servers
        from client in server.Applications
        let rate = (client.Now.Commands - (client.Earlier?.Commands ?? 0)) / server.Seconds
        group (client.Now, Rate: rate) by traffic.OwnerOf(client.Now.Address) into same
        let figures = new ClientFigures(
            same.Key,
            [.. same.Select(one => one.Now.Name).Where(name => name != "").Distinct().Take(3)],
            same.Count(),
            same.Count(one => one.Now.Idle <= 1),
            same.Any(one => one.Now.Commands > 0) ? Math.Round(same.Sum(one => one.Rate)) : null,
            same.Sum(one => one.Now.Memory))
        orderby figures.Connections + (figures.Commands ?? 100.0 * figures.Active) descending
        select figures;
}

sealed record ShardLoad(
    int Shard,
    string Master,
    double Commands,
    double Cpu,
    long Memory,
    long MaxMemory,
    double? Hits,
    double Evictions,
    long? LagBytes);

sealed record CommandFigures(string Command, double Calls, double Cpu, double MicrosecondsPerCall);

sealed record SlowCalls(
    string Pod, string Command, string? Key, string Client, int Count, double LongestMilliseconds, long SecondsAgo);

sealed record ClientFigures(
    string Client, IReadOnlyList<string> Names, int Connections, int Active, double? Commands, long Memory);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, WriteIndented = true)]
[JsonSerializable(typeof(TopReport))]
sealed partial class TopJson : JsonSerializerContext;
