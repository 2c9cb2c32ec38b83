using Slotwise.EndToEnd.Clusters;
using Slotwise.Redis;
using Slotwise.Scenarios.Suite;
using Slotwise.Tools.Load;

namespace Slotwise.Scenarios.NodeLoss;

/// <summary>No application notices the fence in what somebody has asked for.</summary>
public sealed class PlannedActTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Longer than a fenced master takes to miss its replica.</summary>
    static readonly TimeSpan Unattended = TimeSpan.FromSeconds(4);

    [Fact]
    public async Task Planned_acts_cost_no_error()
    {
        var ns = await CreateNamespaceAsync("planned", hasOperator: false);
        var program = await ns.StartOperatorAsync();

        // A long timeout would keep the servers from voting on one handover after another.
        await using var cluster = new FastCluster(Kubernetes, ns) { NodeTimeout = ScenarioRun.NodeTimeout };
        await cluster.FormAsync();
        await using var ledger = await StartLedgerAsync(cluster);

        await DeleteAsync(cluster, cluster.Master());
        await AssertUnnoticedAsync("master's pod deleted", cluster, ledger);

        await DeleteAsync(cluster, cluster.Replica());
        await AssertUnnoticedAsync("replica's pod deleted", cluster, ledger);

        program.Kill();
        await DeleteAsync(cluster, cluster.Replica());
        await Task.Delay(Unattended);
        await ns.StartOperatorAsync();
        await AssertUnnoticedAsync("replica's pod deleted without an operator", cluster, ledger);

        await ns.KubectlAsync("annotate", "rdc", cluster.Resource.Name, "slotwise.dev/restart=now");
        await cluster.WaitUntilGoneAsync(cluster.Members);
        await AssertUnnoticedAsync("rolling restart", cluster, ledger);

        await cluster.Resource.ChangeAsync("\"shards\": 2");
        await AssertUnnoticedAsync("scale out", cluster, ledger);
        await AssertNothingLostAsync(ledger);
    }

    [Fact]
    public async Task Switching_off_and_on_restarts_nothing()
    {
        await using var cluster = new FastCluster(Kubernetes, await CreateNamespaceAsync("switching"));
        await cluster.FormAsync();
        await using var ledger = await StartLedgerAsync(cluster);
        var processes = await cluster.Resource.ProcessesAsync();

        await cluster.Resource.ChangeAsync("\"recovery\": {\"nodeLoss\": \"Standard\"}");
        await EventuallyAsync("the condition Fenced is gone", async () =>
            (await cluster.Resource.ConditionsAsync()).GetValueOrDefault("Fenced")?.ToString());
        await EventuallyAsync("no server is fenced", async () =>
            (await cluster.Resource.AskAllAsync("CONFIG", "GET", "min-replicas-to-write"))
                .FirstOrDefault(answer => answer.Split('\n')[1] != "0"));
        await cluster.Resource.WaitUntilShapedAsync(shards: 1, replicas: 1, Patience);

        await cluster.Resource.ChangeAsync("\"recovery\": {\"nodeLoss\": \"Fast\"}");
        await AssertUnnoticedAsync("switched off and on", cluster, ledger);
        await AssertNothingLostAsync(ledger);
        Assert.Equal(processes, await cluster.Resource.ProcessesAsync());
    }

    static async Task<RunningLedger> StartLedgerAsync(FastCluster cluster)
    {
        var ledger = await RunningLedger.StartAsync(
            async _ => [.. (await cluster.Resource.AddressesAsync()).Select(pod => new RedisEndpoint(pod, 6379))],
            cluster.Shards);
        await EventuallyAsync("the ledger writes", () =>
            Task.FromResult(ledger.Report.Acknowledged > 500 ? null : LoadText.Full(ledger.Report)));
        return ledger;
    }

    static async Task DeleteAsync(FastCluster cluster, Member member)
    {
        await cluster.Faults.DeleteAsync(member);
        await cluster.WaitUntilGoneAsync(member);
    }

    static async Task AssertUnnoticedAsync(string act, FastCluster cluster, RunningLedger ledger)
    {
        await cluster.WaitUntilProtectedAsync();
        var report = ledger.Report;
        Console.WriteLine($"Fast: {act} | {report.ErrorCount} errors in {report.Acknowledged} writes so far");
        Assert.True(report is { ErrorCount: 0, Uncertain: 0 }, $"{act}: a client noticed\n{LoadText.Full(report)}");

        // The servers also count what a client hides by trying again.
        var errors = string.Concat(await cluster.Resource.AskAllAsync("INFO", "errorstats"));
        Assert.False(errors.Contains("NOREPLICAS", StringComparison.Ordinal), $"{act}: writes were refused\n{errors}");
    }

    static async Task AssertNothingLostAsync(RunningLedger ledger)
    {
        var report = await ledger.StopAsync();
        Assert.True(report is { Checked: > 100, Lost: 0, Late: 0, Wrong: 0, Unchecked: 0 }, LoadText.Full(report));
    }
}
