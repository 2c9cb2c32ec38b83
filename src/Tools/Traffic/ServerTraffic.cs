namespace Slotwise.Tools.Traffic;

/// <summary>What one server did between two readings.</summary>
sealed record ServerTraffic(string Pod, int Shard, RedisInfo Earlier, RedisInfo Info)
{
    public IReadOnlyList<ClientEntry> EarlierClients { get; init; } = [];

    public IReadOnlyList<ClientEntry> Clients { get; init; } = [];

    public IReadOnlyList<SlowLogEntry> SlowLog { get; init; } = [];

    /// <summary>The server's replication offset, for computing replica lag.</summary>
    public long? Offset { get; init; }

    /// <summary>The read-only commands that the server has run, if it is a replica.</summary>
    public IReadOnlyList<string> Reads { get; init; } = [];

    /// <summary>The server's hot keys: empty if it is idle, null if it is active but could not report them.</summary>
    public IReadOnlyList<HotKey>? HotKeys { get; init; } = [];

    /// <summary>The time of the reading, by the server's clock like the slow log's times.</summary>
    public DateTimeOffset At => DateTimeOffset.FromUnixTimeMilliseconds(Info.ClockMilliseconds ?? 0);

    public double Seconds => Math.Max(1, Info.ClockMilliseconds - Earlier.ClockMilliseconds ?? 0) / 1000.0;

    public double Commands => Rate("total_commands_processed");

    /// <summary>The CPU use of the server's main thread between the two INFO readings, in cores.</summary>
    public double CpuCores => Info.CpuSecondsSince(Earlier) / Seconds;

    public double Rate(string field) => Math.Max(0, Info.Number(field) - Earlier.Number(field)) / Seconds;

    /// <summary>Returns by how much one command's INFO commandstats counter grows per second.</summary>
    /// <param name="part">The counter: <c>calls</c> or <c>usec</c>.</param>
    public double Rate(string command, string part) =>
        Math.Max(0, Info.Number($"cmdstat_{command}", part) - Earlier.Number($"cmdstat_{command}", part)) / Seconds;

    /// <summary>The applications' CLIENT LIST entries, each with its entry in the previous list, if any.</summary>
    public IEnumerable<(ClientEntry Now, ClientEntry? Earlier)> Applications => Clients
        .Where(client => !client.IsOwn)
        .LeftJoin(EarlierClients, now => now.Id, earlier => earlier.Id, (now, earlier) => (now, earlier));
}

/// <param name="Owners">The Deployments or pods of clients, by IP address.</param>
sealed record ClusterTraffic(IReadOnlyList<ServerTraffic> Servers, IReadOnlyDictionary<string, string> Owners)
{
    public static readonly ClusterTraffic None = new([], new Dictionary<string, string>());

    public string OwnerOf(string address) =>
        Owners.GetValueOrDefault(ClientOwners.HostOf(address)) ?? ClientOwners.HostOf(address);

    public string Describe(string address, string name) =>
        name == "" ? OwnerOf(address) : $"{OwnerOf(address)} ({name})";
}
