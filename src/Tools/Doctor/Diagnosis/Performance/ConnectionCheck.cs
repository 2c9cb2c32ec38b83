using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Checks that clients close their connections and read their replies.</summary>
static class ConnectionCheck
{
    const string Name = "clients";
    const int MaxFindings = 3;

    /// <summary>
    /// The number of unused connections from one address to one server that counts as a leak. Connection pools are
    /// smaller, and reuse their connections.
    /// </summary>
    const int LeakedConnections = 200;

    /// <summary>
    /// The number of unused connections that counts as a leak if many clients may share the address, as behind a
    /// sidecar or a router.
    /// </summary>
    const int SharedConnections = 500;
    const int UsedSeconds = 2;
    const long ManyUnread = 1 << 20;

    public static IEnumerable<Finding> Find(Examination exam) =>
        [.. FindLeaks(exam).Take(MaxFindings), .. FindStalled(exam).Take(MaxFindings), .. FindDropped(exam)];

    static IEnumerable<Finding> FindLeaks(Examination exam) =>
        from server in exam.Workload.Traffic.Servers
        from same in server.Clients.Where(IsAbandoned).GroupBy(client => ClientOwners.HostOf(client.Address))
        let first = same.First()
        let isOneClient = first.Name != "" || exam.Workload.Traffic.OwnerOf(first.Address) != same.Key
        where same.Count() >= (isOneClient ? LeakedConnections : SharedConnections)
        group (server.Pod, Count: same.Count()) by exam.Workload.Traffic.Describe(first.Address, first.Name) into leak
        orderby leak.Sum(one => one.Count) descending
        select new Finding(
            Urgency.Warning,
            Name,
            $"client {leak.Key} leaks connections: {leak.Sum(one => one.Count):N0} to "
            + $"{Examination.Names(leak.Select(one => one.Pod))} are unused",
            "have the application share one client. Meanwhile, have servers close connections after 5 idle minutes")
        {
            Command = exam.ConfigPatchCommand("timeout", "300"),
        };

    static bool IsAbandoned(ClientEntry client) =>
        client is { Idle: >= UsedSeconds, IsOwn: false, IsWaiting: false }
        && (client.Age - client.Idle <= UsedSeconds || client.LastCommand == "ping");

    static IEnumerable<Finding> FindStalled(Examination exam) =>
        from server in exam.Workload.Traffic.Servers
        from client in server.Applications
        where client.Earlier is { Unread: >= ManyUnread } earlier
            && client.Now.SentBytes == earlier.SentBytes
            && client.Now.Unread >= earlier.Unread + (client.Now.Idle > 0 ? 0 : 1)
        orderby client.Now.Unread descending
        select new Finding(
            Urgency.Warning,
            Name,
            $"client {exam.Workload.Traffic.Describe(client.Now.Address, client.Now.Name)} does not read its replies: "
            + $"{ByteText.Of(client.Now.Unread)} wait in the memory of {server.Pod}",
            "find out why the application hangs. This command closes its connection")
        {
            Command = exam.CliCommandLine($"--pod {server.Pod}", $"CLIENT KILL ID {client.Now.Id}"),
        };

    static IEnumerable<Finding> FindDropped(Examination exam) =>
        from dropped in exam.Workload.Dropped
        let client = exam.Workload.Traffic.Describe(dropped.Client.Address, dropped.Client.Name)
        let disconnection = $"{dropped.Pod} disconnected it {dropped.Ago.TotalMinutes:0} min ago, when it took "
            + ByteText.Of(dropped.Client.Memory)
        let isLarge = dropped.Client.Memory >= ManyUnread
        select new Finding(
            dropped.Ago < TimeSpan.FromMinutes(5) ? Urgency.Warning : Urgency.Note,
            Name,
            isLarge
                ? $"client {client} did not read its replies in time: {disconnection}"
                : $"client {client} was one connection too many for the server's memory: {disconnection}",
            isLarge
                ? "have the application read sooner or ask for less. The server's log has each such client"
                : "use smaller pools, or raise spec.resources.limits.memory, or a maxmemory-clients in spec.config")
        {
            Command = $"kubectl logs {dropped.Pod} {exam.Scope} -c redis",
        };
}
