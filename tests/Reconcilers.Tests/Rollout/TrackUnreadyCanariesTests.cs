using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Tests.Observed;
using static Slotwise.Reconcilers.Tests.Rollout.GivenUpdate;

namespace Slotwise.Reconcilers.Tests.Rollout;

/// <summary>The time of an unready canary runs only while nothing but its template explains that.</summary>
public sealed class TrackUnreadyCanariesTests
{
    const string Master = "orders-0-0";
    const string Canary = "orders-0-1";
    const string Records = $"record since when {Canary} is unready";
    const string Forgets = $"forget since when {Canary} is unready";

    static readonly RuleTable Table = new(TrackUnreadyCanaries.Plan)
    {
        { "it is in sync, but fails its probe", Unready(), Records },
        { "it has no link to its master", Unlinked(), Records },
        { "it does not answer", Unready().Silent(Canary), Records },
        { "its time runs already", Timed(Unready()) },
        { "it has become ready", Timed(NewImage(3).Rolled(0, 1)), Forgets },
        { "it has begun to sync", Timed(Unlinked().Server(Canary, Info("master_sync_in_progress", "1"))), Forgets },
        { "it has just started", Unready(startedSecondsAgo: 30) },
        { "it loads its keys", Unlinked().Server(Canary, Info("loading", "1")) },
        { "it loads, and says only that", Unready().Silent(Canary).Pod(Canary, pod => pod with { IsLoading = true }) },
        { "it checks its files", Unready().Silent(Canary).Pod(Canary, pod => pod with { RefusesConnections = true }) },
        { "it catches up", Unready().Server(Master, Info("master_repl_offset", "900000000")) },
        {
            "it waits for its master's fork",
            Unlinked().Server(Master, Info("slave0", "ip=10.0.0.1,port=6379,state=wait_bgsave,offset=0,lag=0"))
        },
        { "its node does not report", Unready().Host("host-1", host => host with { ReadySince = null }) },
        { "its master is unready too", Unready().Server(Master, server => server.IsReady = false) },
        { "the cluster is down", Unready().Servers(server => server.IsOk = false) },
        { "its master has the same template", Unready().Rolled(0, 0) },
    };

    public static IEnumerable<TheoryDataRow<string>> Rows => Table.Rows;

    [Theory]
    [MemberData(nameof(Rows))]
    public void Decides(string situation) => Table.Check(situation);

    static Given Unready(int startedSecondsAgo = 600) => NewImage(3).Rolled(0, 1).Server(Canary, server =>
    {
        server.IsReady = false;
        server.Container = new()
        {
            Name = ClusterNames.RedisContainer,
            Started = true,
            State = new(Running: new() { StartedAt = Given.Now.AddSeconds(-startedSecondsAgo) }),
        };
    });

    static Given Unlinked() => Unready().Server(Canary, Info("master_link_status", "down"));

    static Given Timed(Given given) => given.Marked(Canary, $"{PodAnnotations.UnreadySince}=2026-01-01T11:55:00Z");

    static Action<GivenServer> Info(string field, string value) => server => server.Info[field] = value;
}
