using System.Text.RegularExpressions;
using Slotwise.Tools.Live;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Doctor;

/// <summary>The last client that a server disconnected for its buffer size. Only the log identifies it.</summary>
sealed partial record DroppedClient(string Pod, TimeSpan Ago, ClientEntry Client)
{
    const int LogLines = 500;
    const int MaxServers = 3;

    public static async Task<List<DroppedClient>> FindAsync(
        LiveCluster live, ClusterTraffic traffic, DataGaps gaps, CancellationToken token)
    {
        string[] counters = ["evicted_clients", "client_output_buffer_limit_disconnections"];
        List<DroppedClient> found = [];
        foreach (var server in traffic.Servers.Where(one => counters.Sum(one.Info.Number) > 0).Take(MaxServers))
        {
            try
            {
                var pod = live.Name with { Name = server.Pod };
                var log = await live.Api.RequestAsync(
                    (api, limit) => api.ReadLogAsync(pod, ClusterNames.RedisContainer, LogLines, false, limit), token);
                found.AddRange(Read(server, log).TakeLast(1));
            }
            catch (Exception error) when (ErrorText.TryDescribe(error) is not null)
            {
                gaps.Add(server.Pod, "which clients the server has disconnected: that needs get on pods/log");
            }
        }

        return found;
    }

    static IEnumerable<DroppedClient> Read(ServerTraffic server, string log) =>
        from match in Line().Matches(log)
        let at = DateTimeOffset.TryParse(match.Groups[1].Value, null, DateTimeStyles.AssumeUniversal, out var time)
            ? time
            : server.At
        let client = new ClientEntry($" {match.Groups[2].Value} ")
        where !client.IsOwn && server.At - at < TimeSpan.FromDays(1)
        select new DroppedClient(server.Pod, (server.At - at).Duration(), client);

    [GeneratedRegex(@"(\d+ \w+ \d{4} [\d:.]+) . (?:Evicting client:|Client(?=.*output buffer limits)) (id=[ -~]+)")]
    private static partial Regex Line();
}
