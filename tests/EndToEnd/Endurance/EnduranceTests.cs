using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Following;
using Slotwise.EndToEnd.Machine;
using Slotwise.Tools.Load;

namespace Slotwise.EndToEnd.Endurance;

public sealed class EnduranceTests(KubernetesFixture kubernetes) : FollowTest(kubernetes)
{
    const int Rate = 200;

    /// <summary>The run goes on after a broken promise, so that one hour finds them all.</summary>
    readonly List<string> _brokenPromises = [];

    [Fact(Explicit = true)]
    public async Task A_cluster_with_everything_on_keeps_its_promises_through_random_faults_and_changes()
    {
        using var full = new FullCluster(await CreateNamespaceAsync("endurance"));
        await full.StartAsync();
        var time = Stopwatch.StartNew();
        var disturbing = DisturbAsync(full, time);
        var megabytes = await MemoryWatch.ReadAsync(await FindOperatorAsync(full.Namespace), until: disturbing);
        var thirds = megabytes.Chunk((megabytes.Count + 2) / 3).ToList();
        thirds.ForEach(third => Say($"memory: {third.Min():0.0} to {third.Max():0.0} MB, mean {third.Average():0.0}"));
        var rounds = await disturbing;

        await SlotwiseAsync(full.Standby, "promote");
        await CompareAsync(full.Standby);
        Assert.Equal([rounds.Count], await FullCluster.CountAsync(full.Standby, "TALLY.GET"));

        // The schedule may have waited for the longest round.
        var backedUp = rounds.Count(end => end < time.Elapsed - FullCluster.SettlesWithin);
        var restored = await FullCluster.CountAsync(await full.RestoreAsync(), "TALLY.GET");
        Say($"the last backup has round {restored.Min()} of {rounds.Count}");
        Assert.InRange(restored.Min(), Math.Max(1, backedUp), rounds.Count);
        Assert.Empty(_brokenPromises);

        // The first third fills caches and pools. The least of a third is the memory after a collection.
        Assert.InRange(thirds[^1].Min(), 0, thirds[1].Min() * 1.1);
    }

    /// <summary>
    /// Returns when each round ended. Each has a <c>slotwise load</c> of its own, so that no crash excuses a loss of
    /// another round. The next load begins before the last one ends.
    /// </summary>
    async Task<List<TimeSpan>> DisturbAsync(FullCluster full, Stopwatch time)
    {
        var load = await StartLoadAsync(full.Primary);
        var rounds = new List<TimeSpan>();
        foreach (var disturbance in new Disturbances(full, new Random(Setting("SEED"))).Draw()
            .TakeWhile(_ => time.Elapsed.TotalMinutes < Setting("MINUTES")))
        {
            Say($"{time.Elapsed:hh\\:mm\\:ss} {disturbance.Name}");
            await disturbance.ActAsync();
            await full.SettleAsync();
            rounds.Add(time.Elapsed);
            Assert.Equal([rounds.Count], await FullCluster.CountAsync(full.Primary, "TALLY.ADD"));

            (var ending, load) = (load, await StartLoadAsync(full.Primary));
            var report = await JudgeAsync(ending, disturbance);
            Say($"    {report.Acknowledged} writes, {report.Lost} lost, {report.ErrorCount} errors");
            await CompareAsync(full.Standby);
        }

        await load.TerminateAsync();
        return rounds;
    }

    static int Setting(string name) => int.Parse(
        Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException("run make endurance"));

    static void Say(string line) => TestContext.Current.TestOutputHelper!.WriteLine(line);

    static async Task<int> FindOperatorAsync(TestNamespace ns) =>
        int.Parse((await Command.RunAsync("pgrep", ["-f", $"slotwise run .*--namespace={ns.Name}"])).Output);

    async Task<LedgerReport> JudgeAsync(RunningProgram load, Disturbance disturbance)
    {
        await load.EndAsync();
        Assert.True(load.Output.Count > 0, load.Tail);
        var report = LoadJson.Read(string.Join('\n', load.Output));
        if (report is not { Wrong: 0, Unchecked: 0, Acknowledged: > Rate }
            || report.Lost > Rate * disturbance.UnreplicatedSeconds
            || (report.ErrorCount > 0 && !disturbance.MayFailCommands))
        {
            _brokenPromises.Add(disturbance.Name);
            Say($"    A promise is broken:\n{LoadText.Full(report)}");
        }

        return report;
    }

    /// <summary>The operator may rebalance at any time, and a comparison then asks to be repeated.</summary>
    Task CompareAsync(TestCluster standby) => Eventually.SeenAsync("slots rest", FullCluster.SettlesWithin, async () =>
    {
        var result = await Kubernetes.SlotwiseAsync(
            FullCluster.SettlesWithin, "compare", standby.Name, "-n", standby.Namespace);
        Assert.True(result.ExitCode == 0 || result.Errors.Contains("slots have moved"), $"{result}");
        return result.ExitCode == 0 ? null : result.Errors;
    });

    async Task<RunningProgram> StartLoadAsync(TestCluster cluster)
    {
        var file = Path.Combine(Kubernetes.Directory, $"{cluster.Namespace}-password");
        await File.WriteAllTextAsync(file, cluster.Password);
        var before = await ReadLoadsAsync();
        var load = Kubernetes.StartSlotwise(
            ["load", cluster.Name, "-n", cluster.Namespace, "--json", "--keys=1000", $"--rate={Rate}",
                "--password-file", file]);
        await EventuallyAsync("the load writes", async () =>
            (await ReadLoadsAsync()).Except(before).Any() ? null : load.Tail);
        return load;

        async Task<IEnumerable<string>> ReadLoadsAsync() =>
            from key in (await cluster.AskAsync((await cluster.AddressesAsync())[0], "KEYS", "slotwise-load:*"))
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
            select key.Split(':')[1];
    }
}
