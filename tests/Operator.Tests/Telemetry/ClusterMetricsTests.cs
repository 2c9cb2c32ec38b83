using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Models;
using Slotwise.Operator.Hosting;
using Slotwise.Operator.Hosting.Http;
using Slotwise.Operator.Telemetry;
using Slotwise.Reconcilers.Telemetry;
using Slotwise.Testing;

namespace Slotwise.Operator.Tests.Telemetry;

/// <summary>Meters belong to the process, so no other class may start the operator's telemetry in it.</summary>
[Trait("Needs", "Linux")]
public sealed class ClusterMetricsTests : IAsyncLifetime
{
    const string Orders = "namespace=\"shop\",rediscluster=\"orders\"";

    static readonly ClusterMetricValues Figures = new()
    {
        Uid = "1",
        Conditions = [("Ready", true), ("Stalled", false)],
        IsPaused = false,
        ShardCount = 2,
        DesiredShards = 3,
        ReadyServers = 4,
        DesiredServers = 6,
        OwnedSlots = 16384,
        MovingSlots = 5461,
        MemorySkew = 41,
        LoadSkew = 22,
        DegradedSince = null,
        Shards = [new(0) { Lag = 7, UsedMemory = 8, MemoryLimit = 9, Fragmentation = 26 }, new(1)],
        Moved = new MoveCounts(10, 11, 12),
        MasterChanges = [13, 14, 15, 16],
        Memory = new([], TimeSpan.FromSeconds(23.2), 25),
        Interventions = [27, 28, 29, 30, 31, 32],
    };

    static readonly ClusterMetricValues Following = Figures with
    {
        FollowLag = TimeSpan.FromSeconds(17),
        ArchiveLag = new(TimeSpan.FromSeconds(23), default),
        Follower = new("run") { LagBytes = 18, TotalKeys = 20, CopiedKeys = 1, Recopies = 21 },
    };

    readonly OperatorTelemetry _telemetry = new(isScraped: true, TimeProvider.System);
    readonly int _port = FreePort.Find();
    IHost? _server;

    public async ValueTask InitializeAsync() => _server = await new HostBuilder()
        .UseHttpPorts(MetricsEndpoint.OnPort(_port, authenticates: false))
        .ConfigureServices(services => services.AddSingleton(_telemetry).AddSingleton<IHostLifetime, CommandLifetime>())
        .StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _server!.DisposeAsync();
        _telemetry.Dispose();
    }

    [Fact]
    public async Task Every_figure_has_its_series()
    {
        _telemetry.Clusters.Set(new NamespacedName("shop", "orders"), Following);

        string[] expected =
        [
            $$"""condition{condition="Ready",{{Orders}}} 1""", $$"""condition{condition="Stalled",{{Orders}}} 0""", $$"""paused{{{Orders}}} 0""",
            $$"""shards{{{Orders}}} 2""", $$"""desired_shards{{{Orders}}} 3""", $$"""ready_nodes{{{Orders}}} 4""", $$"""desired_nodes{{{Orders}}} 6""",
            $$"""owned_slots{{{Orders}}} 16384""", $$"""moving_slots{{{Orders}}} 5461""", $$"""not_whole_seconds{{{Orders}}} 0""",
            $$"""replication_lag_bytes{{{Orders}},shard="0"} 7""", $$"""memory_used_bytes{{{Orders}},shard="0"} 8""", $$"""memory_limit_bytes{{{Orders}},shard="0"} 9""",
            $$"""moved_slots_total{{{Orders}}} 10""", $$"""moved_keys_total{{{Orders}}} 11""", $$"""moved_bytes_total{{{Orders}}} 12""", $$"""handovers_total{{{Orders}}} 13""",
            $$"""failovers_total{cause="process_ended",{{Orders}}} 14""", $$"""failovers_total{cause="pod_deleted",{{Orders}}} 15""", $$"""failovers_total{cause="unreachable",{{Orders}}} 16""",
            $$"""follow_lag_seconds{{{Orders}}} 17""", $$"""follow_pending_bytes{{{Orders}}} 18""",
            $$"""follow_keys_left{{{Orders}}} 19""", $$"""follow_recopies_total{{{Orders}}} 21""",
            $$"""follow_phase{{{Orders}}} 0""", $$"""archive_lag_seconds{{{Orders}}} 23""",
            $$"""memory_skew_percent{{{Orders}}} 41""", $$"""load_skew_percent{{{Orders}}} 22""",
            $$"""writes_paused_seconds_total{{{Orders}}} 24""", $$"""copies_given_up_total{{{Orders}}} 25""",
            $$"""memory_fragmented_bytes{{{Orders}},shard="0"} 26""",
            $$"""disconnections_total{cause="client_buffers",{{Orders}}} 27""",
            $$"""disconnections_total{cause="stranded_pipeline",{{Orders}}} 28""",
            $$"""disconnections_total{cause="replica_buffer",{{Orders}}} 29""",
            $$"""disconnections_total{cause="socket_buffers",{{Orders}}} 30""",
            $$"""disconnections_total{cause="bus_buffer",{{Orders}}} 32""",
        ];
        Assert.Equal(expected.Select(line => $"slotwise_cluster_{line}").Order(StringComparer.Ordinal), (await ClusterLinesAsync()).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Series_end_with_their_cluster_and_no_later_one_is_left_out()
    {
        // More rounds with new instruments than OpenTelemetry has places for instruments.
        foreach (var (round, count) in ((int[])[1, 1000, 5, 5, .. Enumerable.Repeat(20, 70), 1000]).Index())
        {
            var names = Enumerable.Range(0, count).Select(number => new NamespacedName($"round-{round}", $"c{number}")).ToList();
            names.ForEach(name => _telemetry.Clusters.Set(name, Figures));

            var lines = await ClusterLinesAsync();

            Assert.Equal(30 * count, lines.Distinct().Count());
            Assert.Equal(30 * count, lines.Count);
            Assert.All(lines, line => Assert.Contains($"namespace=\"round-{round}\"", line, StringComparison.Ordinal));
            names.ForEach(_telemetry.Clusters.Forget);
        }

        Assert.Empty(await ClusterLinesAsync());
    }

    [Fact]
    public async Task Lost_slots_are_a_short_label_of_a_series_of_their_own()
    {
        var scattered = string.Join(',', Enumerable.Range(0, 100).Select(slot => 2 * slot));
        foreach (var (name, slots) in new[] { ("orders", "0-99"), ("carts", scattered) })
        {
            var figures = Following with { KeysLostAt = DateTime.UtcNow, LostSlots = Redis.SlotSet.Parse(slots) };
            _telemetry.Clusters.Set(new("shop", name), figures);
        }

        var line = Assert.Single(await ClusterLinesAsync(), one => one.Contains("slots=\""));
        Assert.Matches("^slotwise_cluster_keys_lost_slots.*slots=\"0-99\"} 100", line);
    }

    [Fact]
    public async Task The_manual_lists_exactly_the_metrics_of_clusters()
    {
        var now = DateTime.UtcNow;
        var figures = Following with
        {
            LastBackupTime = now,
            KeysLostAt = now,
            OldestBaseAt = now,
            LostSlots = Redis.SlotSet.Full,
            ClosedBy = "staging/copy",
        };
        _telemetry.Clusters.Set(new("shop", "orders"), figures);

        var listed = Regex.Matches(Repository.Read("docs/metrics.md"), @"^\| `(slotwise_cluster_\w+)` \|", RegexOptions.Multiline).Select(match => match.Groups[1].Value);

        Assert.Equal((await ClusterLinesAsync()).Select(line => line.Split('{')[0]).Distinct().Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }

    async Task<List<string>> ClusterLinesAsync() =>
        [.. (await Scrape.OfAsync("http", _port)).Text.Split('\n').Where(line => line.StartsWith("slotwise_cluster_", StringComparison.Ordinal))];
}
