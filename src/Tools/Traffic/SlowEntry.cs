using Slotwise.Tools.Live;

namespace Slotwise.Tools.Traffic;

sealed record SlowEntry(DateTimeOffset At, TimeSpan Took, Call Call, string Address, string ClientName)
{
    /// <summary>The slow log truncates longer arguments.</summary>
    const int LongestArgument = 128;

    /// <summary>Gets as many entries as a server keeps by default.</summary>
    static readonly RedisCommand Newest = new("SLOWLOG", "GET", 128);

    /// <summary>Whether Slotwise sent it. The log has no user names, and some of our connections are unnamed.</summary>
    public bool IsOwn => ClientName.StartsWith("slotwise-", StringComparison.Ordinal) || Call.IsUpkeep(Call.Name);

    public string? Key => Call.Key is not { } key ? null
        : key.Length > LongestArgument ? $"{KeyName.Of(key.AsSpan(0, LongestArgument))}..."
        : KeyName.Of(key);

    public static async Task<List<SlowEntry>> ReadAsync(AskedServer server, CommandTable table, CancellationToken token)
    {
        var entries = (await server.AskAsync(Newest, token)).Items.ToArray()
            .Select(entry => entry.Items.ToArray())
            .Where(parts => parts.Length >= 6 && parts[5].AsText() != AskedServer.ClientName)
            .ToList();
        var calls = await table.DescribeAsync(entries.ConvertAll(parts => parts[3].Words()), token);
        return
        [
            .. entries.Zip(calls, (parts, call) => new SlowEntry(
                DateTimeOffset.FromUnixTimeSeconds(parts[1].Number()),
                TimeSpan.FromMicroseconds(parts[2].Number()),
                call,
                parts[4].AsText() ?? "",
                KeyName.Of(parts[5].Bytes))),
        ];
    }
}
