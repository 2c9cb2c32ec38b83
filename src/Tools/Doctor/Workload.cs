using Slotwise.Data.Keys;
using Slotwise.Tools.Keys;
using Slotwise.Tools.Live;
using Slotwise.Tools.Traffic;

namespace Slotwise.Tools.Doctor;

/// <summary>How applications use a cluster. It contains key names, so none of it goes into a bundle.</summary>
sealed record Workload(ClusterTraffic Traffic)
{
    public static readonly Workload None = new(ClusterTraffic.None);

    /// <summary>
    /// The timeout for the doctor's traffic and key queries. It is short, because the doctor's earlier queries have
    /// already waited this long for any hung server.
    /// </summary>
    static readonly TimeSpan CommandTimeout = TimeSpan.FromSeconds(2);

    static readonly TimeSpan SampleTime = TimeSpan.FromSeconds(1);

    /// <summary>
    /// How long the doctor samples keys in search of large ones, instead of the usual second, if a shard uses more
    /// memory than its sampled keys explain.
    /// </summary>
    static readonly TimeSpan SearchTime = TimeSpan.FromSeconds(5);

    public IReadOnlyList<LargeKey> LargestKeys { get; init; } = [];

    /// <summary>The key growth of the master that will fill up first.</summary>
    public KeyGrowth? Growth { get; init; }

    public IReadOnlyList<DroppedClient> Dropped { get; init; } = [];

    public IReadOnlyList<string> Gaps { get; init; } = [];

    /// <summary>Reads the workload with the applications' login, as the operator may not read the slow log.</summary>
    public static async Task<Workload> ReadAsync(
        LiveCluster live, ClusterView view, int? monitor, CancellationToken token)
    {
        var secrets = new ClusterSecrets(live.Api.Client, view.Observation.Cluster, tls: null);
        var login = await secrets.TryReadLoginAsync(token);
        if (login is null && secrets.Password is { } source)
        {
            return None with { Gaps = [$"commands, keys and clients, which need get on Secret {source.Name}"] };
        }

        await using var sessions = new ServerSessions(login, CommandTimeout);
        var servers = sessions.Of(view, live).FindAll(server => server.Endpoint is not null);
        var gaps = new DataGaps();
        var traffic = await new TrafficWatch(live.Api, live.Name.Namespace).PollAsync(servers, monitor, gaps, token);
        servers.RemoveAll(server => traffic.Servers.All(one => one.Pod != server.Pod));
        var growing = FindGrowthAsync(servers, traffic, gaps, token);
        var survey = PlanSurvey(view, gaps);
        await survey.RunAsync(servers, token);
        return new(traffic)
        {
            LargestKeys = survey.Tally.Largest,
            Growth = await growing,
            Dropped = await DroppedClient.FindAsync(live, traffic, gaps, token),
            Gaps = gaps.Lines,
        };
    }

    static KeySurvey PlanSurvey(ClusterView view, DataGaps gaps)
    {
        var metrics = view.Observation.Usage.Metrics;
        var largest = (metrics?.Notable ?? []).OrderByDescending(slot => slot.LargestKey).Take(10);
        return new(gaps)
        {
            Budget = metrics is { Unexplained.Count: > 0 } ? SearchTime : SampleTime,
            LargeKeySlots = SlotSet.Of([.. largest.Select(slot => slot.Stats.Slot)]),
        };
    }

    static async Task<KeyGrowth?> FindGrowthAsync(
        List<ServerClient> servers, ClusterTraffic traffic, DataGaps gaps, CancellationToken token)
    {
        if (traffic.Servers.Select(one => KeyGrowth.Detect(one)).MinBy(one => one?.FullIn) is not { Pod: var pod })
        {
            return null;
        }

        var server = servers.First(one => one.Pod == pod);
        var first = traffic.Servers.First(one => one.Pod == pod);
        return await gaps.TryAsync(server, "new keys", () => KeyGrowth.ConfirmAsync(server, first, token));
    }
}
