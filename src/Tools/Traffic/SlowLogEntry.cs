using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

sealed record SlowLogEntry(DateTimeOffset At, TimeSpan Took, CommandCall Call, string Address, string ClientName)
{
    /// <summary>The slow log truncates longer arguments.</summary>
    public const int MaxArgumentBytes = 128;

    /// <summary>Gets as many entries as a server keeps by default.</summary>
    static readonly RedisCommand Newest = new("SLOWLOG", "GET", 128);

    /// <summary>
    /// Whether Slotwise itself sent this slow command. It is judged by client name or command, as the slow log has no
    /// user names, and some of our connections are unnamed.
    /// </summary>
    public bool IsOwn =>
        ClientName.StartsWith("slotwise-", StringComparison.Ordinal) || CommandCall.IsHousekeeping(Call.Name);

    public string? Key => Call.Key is not { } key ? null
        : key.Length > MaxArgumentBytes ? $"{KeyName.Of(key.AsSpan(0, MaxArgumentBytes))}..."
        : KeyName.Of(key);

    public static async Task<List<SlowLogEntry>> ReadAsync(
        ServerClient server, CommandTable table, CancellationToken token)
    {
        var entries = (await server.QueryAsync(Newest, token)).Items.ToArray()
            .Select(entry => entry.Items.ToArray())
            .Where(parts => parts.Length >= 6 && parts[5].AsText() != ServerClient.ClientName)
            .ToList();
        var calls = await table.DescribeAsync(entries.ConvertAll(parts => parts[3].ByteStrings()), token);
        return
        [
            .. entries.Zip(calls, (parts, call) => new SlowLogEntry(
                DateTimeOffset.FromUnixTimeSeconds(parts[1].Number()),
                TimeSpan.FromMicroseconds(parts[2].Number()),
                call,
                parts[4].AsText() ?? "",
                KeyName.Of(parts[5].Bytes))),
        ];
    }
}
