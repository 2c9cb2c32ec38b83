using System.Globalization;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Tools.Load;
using StackExchange.Redis;

namespace Slotwise.EndToEnd.Ledger;

/// <summary>
/// Two applications that write to a cluster and keep account of it: <c>slotwise load</c>, in a process of its own, and StackExchange.Redis.
/// </summary>
sealed class FullLoad : IAsyncDisposable
{
    const int TheirKeys = 1500;
    const int TheirWriters = 6;
    const int TheirRate = 400;

    /// <summary>A load that has written so many is well under way.</summary>
    const int FirstKeys = 300;

    /// <summary>It takes two seconds on an idle machine; but others may use it.</summary>
    static readonly TimeSpan StartsWithin = TimeSpan.FromSeconds(120);

    /// <summary>Each writer reads its keys one by one, and an answer can take half a second on a busy machine.</summary>
    static readonly TimeSpan ReadBackWithin = TimeSpan.FromSeconds(150);

    readonly TestCluster _cluster;
    readonly RunningProgram _ours;
    readonly StackExchangeClient _client;
    readonly Slotwise.Tools.Load.Ledger _theirs;
    readonly CancellationTokenSource _stop = new();
    readonly Task _writing;
    ConnectionMultiplexer _redis;

    FullLoad(TestCluster cluster, RunningProgram ours, ConnectionMultiplexer redis)
    {
        _cluster = cluster;
        _ours = ours;
        _redis = redis;
        _client = new StackExchangeClient(redis);
        var options = new LedgerOptions { Prefix = "stackexchange", Keys = TheirKeys, Writers = TheirWriters, Rate = TheirRate };
        _theirs = new Slotwise.Tools.Load.Ledger(_client, options, TimeProvider.System);
        _writing = _theirs.WriteAsync(_stop.Token);
    }

    /// <summary>Begins to write.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="keys">How many keys <c>slotwise load</c> writes again and again.</param>
    /// <param name="rate">How many commands a second it sends.</param>
    /// <param name="more">Further arguments for <c>slotwise load</c>.</param>
    public static async Task<FullLoad> StartAsync(TestCluster cluster, int keys = 10_000, int rate = 1000, params string[] more)
    {
        var before = await cluster.CountKeysAsync();
        if (cluster.Password is { } password)
        {
            var file = Path.Combine(cluster.Kubernetes.Directory, $"{cluster.Namespace}-password");
            await File.WriteAllTextAsync(file, password);
            more = [.. more, "--password-file", file];
        }

        var redis = await ConnectAsync(cluster);
        var ours = cluster.Kubernetes.StartSlotwise([
            "load", cluster.Name, "--namespace", cluster.Namespace, "--json", "--keys", Text(keys), "--rate", Text(rate), .. more]);

        // What takes less time than a process to start would be over before anybody writes.
        await Eventually.SeenAsync("slotwise load writes", StartsWithin, async () => await cluster.CountKeysAsync() >= before + FirstKeys ? null : $"{before} keys");
        return new FullLoad(cluster, ours, redis);
    }

    /// <summary>Stops writing and reads everything back.</summary>
    public async Task<LoadReports> StopAsync()
    {
        var ending = _ours.EndAsync();
        await _stop.CancelAsync();
        await _writing;
        using var giveUp = new CancellationTokenSource(ReadBackWithin);
        await _theirs.CheckAsync(giveUp.Token);
        await _theirs.RemoveAsync(giveUp.Token);

        var exitCode = await ending;
        var reports = new LoadReports(exitCode, LoadJson.Read(string.Join('\n', _ours.Output)), _theirs.Report, _ours.Tail);
        return reports.Ours.IsClean && reports.Theirs.IsClean ? reports : reports with { Events = await _cluster.EventsAsync() };
    }

    /// <summary>Has StackExchange.Redis begin anew, as after a restart of its application. Its ledger stays.</summary>
    public async Task RestartStackExchangeAsync()
    {
        await using var old = _redis;
        _redis = await ConnectAsync(_cluster);
        _client.Use(_redis);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _writing;
        _ours.Kill();
        await _redis.CloseAsync();
        _redis.Dispose();
        _stop.Dispose();
    }

    static async Task<ConnectionMultiplexer> ConnectAsync(TestCluster cluster)
    {
        var settings = await StackExchangeSettings.ForAsync(cluster);
        (settings.AbortOnConnectFail, settings.ConnectTimeout, settings.ConnectRetry) = (false, 2000, 5);
        return await ConnectionMultiplexer.ConnectAsync(settings);
    }

    static string Text(int number) => number.ToString(CultureInfo.InvariantCulture);
}

/// <summary>What both clients saw.</summary>
sealed record LoadReports(int ExitCode, LedgerReport Ours, LedgerReport Theirs, string Output)
{
    /// <summary>What happened to the cluster; looked up when something is lost, so that whoever sees no more than the message knows during what.</summary>
    public IReadOnlyList<string> Events { get; init; } = [];

    /// <summary>Asserts that both wrote all the time, that nothing is lost or wrong, and that the applications saw no error at all.</summary>
    public void AssertNothingWasNoticed()
    {
        AssertNothingWasNoticed(Ours);
        AssertNothingWasNoticed(Theirs);
        Assert.True(ExitCode == 0, ToString());
    }

    /// <summary>
    /// The same where servers end. A write of StackExchange.Redis may be on its way to one of them, and is not repeated, as it may have been carried out: the
    /// application sees an error, but no write is lost.
    /// </summary>
    public void AssertNothingWasNoticedByWhoFollows()
    {
        AssertNothingWasNoticed(Ours);
        Assert.True(Theirs is { IsClean: true, Acknowledged: > 100, Checked: > 100 }, ToString());
        Assert.True(ExitCode == 0, ToString());
    }

    void AssertNothingWasNoticed(LedgerReport report)
    {
        var all = ToString();
        TestContext.Current.TestOutputHelper?.WriteLine(all);
        Assert.True(report is { IsClean: true, ErrorCount: 0, Uncertain: 0, Late: 0 }, all);
        Assert.True(report.Acknowledged > 100 && report.Checked > 100, all);
    }

    public override string ToString() => $"slotwise load:\n{LoadText.Full(Ours)}{string.Concat(Events.Select(happened => $"  {happened}\n"))}StackExchange.Redis:\n{LoadText.Full(Theirs)}{(ExitCode == 0 ? "" : Output)}";
}
