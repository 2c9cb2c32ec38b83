using Slotwise.Data.Keys;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Finds application commands that repeatedly block other clients.</summary>
static class SlowCommandCheck
{
    public const string Name = "commands";

    const int MaxFindings = 5;
    const int Repeats = 3;

    /// <summary>
    /// How often a write or blocking command must be in the slow log with the same key to be reported. Reads need fewer
    /// entries: a queue sends all its commands to one key, so more of them are slow by chance.
    /// </summary>
    const int QueueRepeats = 20;
    const string UseScan = "KEYS reads every key of a server. Have the application use SCAN, as this command does";

    static readonly TimeSpan Present = TimeSpan.FromMinutes(1);
    static readonly TimeSpan Recent = TimeSpan.FromMinutes(15);
    static readonly TimeSpan VerySlow = TimeSpan.FromSeconds(1);

    public static IEnumerable<Finding> Find(Examination exam)
    {
        var commands = FindInSlowLogs(exam);
        return
        [
            .. commands.Where(command => command.LargeKey is not null)
                .GroupBy(command => command.LargeKey!, command => command.Finding)
                .Select(same => MergeWithLargeKey(exam, same.Key, same)),
            .. commands.Where(command => command.LargeKey is null).Select(command => command.Finding),
            .. FindCostlyInTotal(exam, commands.Select(command => command.Name)),
        ];
    }

    /// <summary>Whether this check reports the large key, as the cause of a slow command.</summary>
    public static bool Reports(Examination exam, LargeKey key) =>
        FindInSlowLogs(exam).Exists(command => command.LargeKey == key);

    /// <summary>The command that reads the first part of a key of this type.</summary>
    public static string PartialReadCommand(string? type) => type switch
    {
        "hash" => "HSCAN KEY 0 COUNT 100",
        "set" => "SSCAN KEY 0 COUNT 100",
        "list" => "LRANGE KEY 0 99",
        "stream" => "XRANGE KEY - + COUNT 100",
        "zset" => "ZRANGE KEY 0 99",
        "string" => "GETRANGE KEY 0 999",
        _ => "MEMORY USAGE KEY",
    };

    static List<SlowCommand> FindInSlowLogs(Examination exam)
    {
        var traffic = exam.Workload.Traffic;
        var groups =
            from server in traffic.Servers
            from same in server.SlowLog.Where(entry => !entry.IsOwn && server.At - entry.At < Recent)
                .GroupBy(entry => (entry.Call.Name, Owner: traffic.OwnerOf(entry.Address)))
            where IsSlowItself(server, [.. same])
            from entry in same
            group (Server: server, Entry: entry) by same.Key into calls
            orderby calls.Sum(call => call.Entry.Took.Ticks) descending
            select calls;
        return [.. groups.Take(MaxFindings).Select(calls => Describe(exam, [.. calls]))];
    }

    /// <summary>Builds one finding for a large key and all the commands that it makes slow.</summary>
    static Finding MergeWithLargeKey(Examination exam, LargeKey key, IEnumerable<Finding> commands)
    {
        var large = KeyUseCheck.DescribeLarge(exam, key);
        var problems = commands.Select(command => command.Problem).Append(KeyUseCheck.DescribeSize(exam, key));
        return large with { Check = Name, Problem = string.Join("; ", problems) };
    }

    /// <summary>
    /// Whether the command itself is slow. Any command can enter the slow log on a CPU-starved server.
    /// </summary>
    static bool IsSlowItself(ServerTraffic server, List<SlowLogEntry> same)
    {
        var call = same[0].Call;
        var field = $"cmdstat_{same[0].Call.Name}";
        var isSlowOnAverage = server.Info.Number(field, "usec") >= 1000 * server.Info.Number(field, "calls");
        var repeats = call.Flags.Contains("readonly") && !call.Flags.Contains("blocking") ? Repeats : QueueRepeats;
        var hasSlowKey = !call.Flags.Contains("fast")
            && same.CountBy(entry => entry.Key ?? "").Any(key => key.Key != "" && key.Value >= repeats);
        return hasSlowKey
            || (isSlowOnAverage && same.Count >= Repeats)
            || (!call.Flags.Contains("fast") && same.Exists(entry => entry.Took >= VerySlow));
    }

    static SlowCommand Describe(Examination exam, List<(ServerTraffic Server, SlowLogEntry Entry)> calls)
    {
        var (server, worst) = calls.GroupBy(call => call.Entry.Key)
            .MaxBy(same => same.Sum(call => call.Entry.Took.Ticks))!
            .First();
        var client = exam.Workload.Traffic.Describe(worst.Address, worst.ClientName);
        var ago = calls.Min(call => call.Server.At - call.Entry.At);
        var (remedy, command) = Advise(exam, worst.Call.Name, worst.Key, server.Pod);
        var finding = new Finding(
            ago < Present ? Urgency.Warning : Urgency.Note,
            Name,
            $"{CommandCall.TitleOf(worst.Call.Name)} of client {client} "
            + $"held up {Examination.Names(calls.Select(call => call.Server.Pod))} {Plural.Of(calls.Count, "time")}, "
            + $"for up to {calls.Max(call => call.Entry.Took).TotalMilliseconds:N0} ms, last "
            + $"{Math.Max(0, ago.TotalSeconds):0} s ago",
            remedy)
        {
            Key = worst.Key,
            Command = command,
        };

        // The argument of KEYS is a pattern, and the size of a key that matches it is irrelevant.
        var largeKey = KeyUseCheck.LargeKeys(exam)
            .FirstOrDefault(key => worst.Call.Name != "keys" && KeyName.Of(key.Name) == worst.Key);
        return new(worst.Call.Name, finding, largeKey);
    }

    /// <summary>
    /// Finds commands that take much of a server's time, though no single call may reach the slow log.
    /// </summary>
    static IEnumerable<Finding> FindCostlyInTotal(Examination exam, IEnumerable<string> known) =>
        from server in exam.Workload.Traffic.Servers
        from name in (server.Info.IsMaster ? server.Info.Commands : server.Reads).Except(known)
        let calls = server.Rate(name, "calls")
        let share = server.Rate(name, "usec") / 1e6
        where calls > 2 && !CommandCall.IsHousekeeping(name)
            && (name == "keys" ? share > 0.02 : share > 0.25 && share > calls / 1e3)
        orderby share descending
        group (Server: server, Calls: calls, Share: share) by name into loops
        let worst = loops.First()
        let clients = Examination.Names(worst.Server.Clients.Where(client => client.LastCommand == loops.Key)
            .Select(client => exam.Workload.Traffic.Describe(client.Address, client.Name)))
        select new Finding(
            Urgency.Warning,
            Name,
            $"{CommandCall.TitleOf(loops.Key)}{(clients == "" ? "" : $" of client {clients}")} runs "
            + $"{worst.Calls:N0} times a second on {worst.Server.Pod}, "
            + $"and takes {100 * worst.Share:0} % of its time",
            loops.Key == "keys" ? UseScan : "have the application do less in one call. This command finds the keys")
        {
            Command = loops.Key == "keys" ? Scan(exam, "*") : $"slotwise top {exam.Target} --monitor 1",
        };

    static string? Scan(Examination exam, string pattern) =>
        exam.CliCommandLine("--masters", "SCAN 0 MATCH KEY COUNT 100", pattern);

    static (string Remedy, string? Command) Advise(Examination exam, string name, string? key, string pod)
    {
        var type = name switch
        {
            "hgetall" or "hkeys" or "hvals" => "hash",
            "smembers" => "set",
            "lrange" => "list",
            "xrange" or "xrevrange" => "stream",
            "zrange" or "zrevrange" or "zrangebyscore" => "zset",
            _ => null,
        };
        return (name, key) switch
        {
            ("keys", _) => (UseScan, Scan(exam, key ?? "*")),
            (_, { }) when type is not null => (
                "have the application read the key in parts, as this command does",
                exam.CliCommandLine("", PartialReadCommand(type), key)),
            ("del", _) => (
                "have servers free deleted keys in the background",
                exam.ConfigPatchCommand("lazyfree-lazy-user-del", "yes")),
            _ => (
                "have the application do less in one call. This command shows the calls with their arguments",
                exam.CliCommandLine($"--pod {pod}", "SLOWLOG GET 10")),
        };
    }

    /// <summary>One client's slow calls of one command.</summary>
    /// <param name="LargeKey">The key on which the calls spent the most time, if that key is large.</param>
    sealed record SlowCommand(string Name, Finding Finding, LargeKey? LargeKey);
}
