using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Top;

static class TopText
{
    const int DefaultRows = 5;

    /// <summary>Formats the tables of <c>slotwise top</c> to fit the terminal.</summary>
    /// <param name="height">
    /// The terminal's height, or null for no limit. To fit, the least busy shards and the tables' last rows are
    /// dropped.
    /// </param>
    public static string Write(TopReport report, int width, int? height)
    {
        var (shards, rows) = (Math.Min(report.Shards.Count, height ?? int.MaxValue), DefaultRows);
        var text = Write(report, width, shards, rows);
        while (text.Count('\n') >= height && shards + rows > 2)
        {
            (shards, rows) = shards > 2 * rows || rows == 1 ? (shards - 1, rows) : (shards, rows - 1);
            text = Write(report, width, shards, rows);
        }

        return text;
    }

    static string Write(TopReport report, int width, int shards, int rows)
    {
        var busiest = report.Shards.OrderByDescending(shard => shard.Cpu).Take(shards).OrderBy(shard => shard.Shard);
        var headline = $"{report.Cluster}: {report.Shards.Sum(shard => shard.Commands):N0} commands/s, "
            + $"{ByteText.Of(report.Shards.Sum(shard => shard.Memory))} in {Plural.Of(report.Shards.Count, "shard")}"
            + (shards < report.Shards.Count ? $"; the busiest {shards}:" : "");
        string[] parts =
        [
            TextLayout.Wrap($"{headline}\n{string.Concat(report.Gaps.Select(gap => $"Missing: {gap}\n"))}", width),
            Table("MASTER,>CMDS/S,>CPU,>MEMORY,>FULL,>HITS,>EVICTED/S,>LAG", busiest.Select(Row)),
            Table("COMMAND,>CALLS/S,>CPU,>PER CALL", report.Commands.Take(rows).Select(Row)),
            Table("HOT KEY,POD,>SHARE,BY", report.HotKeys.Take(rows).Select(Row)),
            Table("SLOW LOG,CLIENT,POD,>COUNT,>LONGEST,>AGO", report.SlowLog.Take(rows).Select(Row)),
            Table("CLIENT,>CONNECTIONS,>ACTIVE,>CMDS/S,>MEMORY", report.Clients.Take(rows).Select(Row)),
        ];
        return string.Join('\n', parts.Where(part => part != ""));

        string Table(string headings, IEnumerable<string[]> body) => Columns.Write(headings.Split(','), body, width);
    }

    static string[] Row(ShardLoad shard) =>
    [
        shard.Master,
        $"{shard.Commands:N0}",
        Columns.Percent(shard.Cpu),
        ByteText.Of(shard.Memory),
        Columns.Percent(shard.MaxMemory > 0 ? (double)shard.Memory / shard.MaxMemory : null),
        Columns.Percent(shard.Hits),
        $"{shard.Evictions:N0}",
        shard.LagBytes is { } lag ? ByteText.Of(lag) : "-",
    ];

    static string[] Row(CommandFigures command) =>
        [command.Command, $"{command.Calls:N0}", Columns.Percent(command.Cpu), Duration(command.MicrosecondsPerCall)];

    static string[] Row(HotKey key) =>
    [
        key.Key ?? $"(in slot {key.Slot})",
        key.Pod,
        Columns.Percent(key.Share),
        key.Frequency is { } frequency ? $"{key.Means} {frequency}" : key.Means,
    ];

    static string[] Row(SlowCalls calls) =>
    [
        $"{calls.Command} {calls.Key}".TrimEnd(),
        calls.Client,
        calls.Pod,
        $"{calls.Count}",
        Duration(calls.LongestMilliseconds * 1000),
        calls.SecondsAgo switch
        {
            < 100 and var seconds => $"{seconds}s",
            < 6000 and var seconds => $"{seconds / 60}m",
            var seconds => seconds < 360_000 ? $"{seconds / 3600}h" : $"{seconds / 86_400}d",
        },
    ];

    static string[] Row(ClientFigures client) =>
    [
        client.Names is [] ? client.Client : $"{client.Client} ({string.Join(", ", client.Names)})",
        $"{client.Connections:N0}",
        $"{client.Active:N0}",
        client.Commands is { } commands ? $"{commands:N0}" : "-",
        ByteText.Of(client.Memory),
    ];

    static string Duration(double microseconds) => microseconds switch
    {
        < 1e3 => $"{microseconds:0.#} us",
        < 1e6 => $"{microseconds / 1e3:0} ms",
        _ => $"{microseconds / 1e6:0.0} s",
    };
}
