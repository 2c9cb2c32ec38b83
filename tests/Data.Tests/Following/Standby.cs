using Slotwise.Applications;
using Slotwise.Data.Comparing;
using Slotwise.Data.Following;
using Slotwise.Data.Sources;
using Slotwise.Redis;

namespace Slotwise.Data.Tests.Following;

/// <summary>A cluster of real servers, and a follower that fills it.</summary>
sealed class Standby(LocalCluster cluster, ApplicationClient client, RedisEndpoint source) : IAsyncDisposable
{
    readonly string _run = $"{cluster.Endpoint}";
    readonly ITestOutputHelper _output = TestContext.Current.TestOutputHelper!;
    readonly List<(CancellationTokenSource Stop, Task Running)> _followers = [];

    public LocalCluster Cluster => cluster;

    public SourceAddress Source { get; set; } = new(source);

    public FollowOrders Orders { get; set; } = new();

    public static async Task<Standby> MakeAsync(
        RedisEndpoint source, string server = "redis 7.0", int shards = 2, int replicas = 0)
    {
        var cluster = await LocalCluster.StartAsync(server, shards, replicas);
        return new Standby(cluster, await ConnectAsync(cluster), source);
    }

    public static Task<ApplicationClient> ConnectAsync(LocalCluster cluster) =>
        ApplicationClient.ConnectAsync([.. cluster.Nodes.Select(node => node.Server.Endpoint)]);

    /// <summary>Holds from the next follower on.</summary>
    public Standby Choose(int? database, params string[] patterns)
    {
        Source = Source with { Choice = new(database, patterns) };
        return this;
    }

    public Standby Start()
    {
        var stop = new CancellationTokenSource();
        var follower = new Follower(_run, $"{Source.Endpoint}", () => Source, cluster.ListAsync, () => Orders)
        {
            Platform = SystemPlatform.Instance,
            Choice = Source.Choice,
            Log = line => _output.WriteLine($"{DateTime.UtcNow:mm:ss.fff} {line}"),
        };
        _followers.Add((stop, follower.RunAsync(stop.Token)));
        return this;
    }

    /// <summary>Closes the follower's connections wherever they stand. The follower writes nothing more.</summary>
    public async Task KillAsync()
    {
        _followers.ForEach(follower => follower.Stop.Cancel());
        await Task.WhenAll(_followers.Select(follower => follower.Running));
    }

    public Task<RespValue> AskAsync(RedisCommand command) => client.ExecuteAsync(command);

    public async Task<string?> GetAsync(string key) => (await AskAsync(new("GET", key))).AsText();

    public async Task<FollowReport> AwaitAsync(Func<FollowReport, bool> holds)
    {
        FollowReport? report = null;
        for (var end = DateTime.UtcNow.AddSeconds(90); report is null || !holds(report); await Task.Delay(20))
        {
            await (_followers[^1].Running.IsFaulted ? _followers[^1].Running : Task.CompletedTask);
            Assert.True(DateTime.UtcNow < end, $"the follower stays at {report}");
            var asking = AskAsync(FollowReport.Read);
            report = (await Task.WhenAny(asking)).IsCompletedSuccessfully ? FollowReport.Read.Read(await asking) : null;
        }

        return report;
    }

    public Task<FollowReport> AwaitAsync(Failure reason) => AwaitAsync(report => report.Reason == $"{reason}");

    public Task<FollowReport> CatchUpAsync()
    {
        var now = SystemPlatform.Instance.Now;
        return AwaitAsync(report => report.SyncedAt >= now);
    }

    /// <summary>As the operator does once clients cannot read.</summary>
    public async Task ClearRestoreAsync() =>
        Orders = new() { ReadsBlockedFor = (await AwaitAsync(report => report.CanCatchUp)).CatchesUpSince };

    public Task<FollowReport> PromoteAsync(bool closesSource = true, string? accepted = null)
    {
        Orders = new() { Promotes = true, ClosesSource = closesSource, Accepted = accepted };
        return AwaitAsync(report => report.Phase == FollowPhase.Promoted);
    }

    public Task<SourceFacts> CheckSourceAsync() =>
        Task.Run(() => SourceCheck.Run(Source, SystemPlatform.Instance, default));

    public async Task<ComparisonResult> CompareAsync(int? sample = null)
    {
        using var comparison = new Comparison(() => Source, cluster.ListAsync, default) { RequiresMatch = true };
        return (await Workers.RunAsync([sample], 1, (count, _) => comparison.Run(count), default))[0];
    }

    public async Task AssertComparesAsync()
    {
        var result = await CompareAsync();
        Assert.Empty(result.Differences);
        Assert.Empty(result.Unproven);
    }

    /// <summary>Judges by ordinary reads, and shares no code with the follower.</summary>
    public async Task<FollowReport> AssertEqualsAsync(LocalCluster other)
    {
        var report = await CatchUpAsync();
        var (there, here) =
            (await Contents.DescribeAsync(other.Masters), await Contents.DescribeAsync(cluster.Masters));
        Assert.Empty(there.Except(here).Select(line => $"-{line}").Concat(here.Except(there)));
        return report;
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        await client.DisposeAsync();
        await cluster.DisposeAsync();
    }
}
