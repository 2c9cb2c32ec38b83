using Slotwise.Scenarios.Suite;

namespace Slotwise.Scenarios.Catalogue;

/// <summary>Pods are replaced because somebody asked for something else; a change that cannot work does no harm.</summary>
static class RollScenarios
{
    const string BadImage = "redis:6.66";

    static readonly TimeSpan Rolls = TimeSpan.FromSeconds(180);
    static readonly TimeSpan Stalls = TimeSpan.FromSeconds(60);

    public static readonly IReadOnlyList<Scenario> List =
    [
        new("a restart is asked for", Promise.Unnoticed, RestartAsync) { Storage = [Storage.Memory, Storage.Volume] },
        new("redis 7.0 becomes redis 8.0", Promise.Unnoticed, run => UpgradeAsync(run, "redis:8.0", "redis_version:8.")) { Storage = [Storage.Memory, Storage.Volume] },
        new("redis 7.0 becomes valkey 8.1", Promise.Unnoticed, run => UpgradeAsync(run, "valkey/valkey:8.1", "valkey_version:8.")) { Storage = [Storage.Memory, Storage.Volume] },
        new("an upgrade is taken back after its first pod", Promise.Unnoticed, TakeUpgradeBackAsync)
        {
            AlwaysIn = Shape.One,
            Storage = [Storage.Memory, Storage.Volume],
        },
        new("a directive changes that the servers accept live", Promise.Unnoticed, run => ConfigureAsync(run, "maxmemory-samples", "7", restarts: false)),
        new("a directive changes that takes a restart", Promise.Unnoticed, run => ConfigureAsync(run, "tcp-backlog", "128", restarts: true)),
        new("an image that does not exist is asked for, and taken back", Promise.Unnoticed, BadImageAsync),
        new("an image that does not exist is asked for in the middle of a restart, and taken back", Promise.Unnoticed, BadImageInTheMiddleAsync),
        new("a host is lost while an image that does not exist is asked for", Promise.OnlyUnreplicated, BadImageAndLostHostAsync)
        {
            RunsAlone = true,
        },
        new("a host is lost in the middle of a restart", Promise.OnlyUnreplicated, LostHostInTheMiddleAsync)
        {
            Storage = [Storage.Memory, Storage.Volume],
            RunsAlone = true,
        },
    ];

    static async Task RestartAsync(ScenarioRun run)
    {
        var before = await run.MembersAsync();
        await run.Namespace.KubectlAsync("annotate", "rdc", run.Cluster.Name, "slotwise.dev/restart=now");
        await run.AssertAllReplacedAsync(before, Rolls);
    }

    static async Task UpgradeAsync(ScenarioRun run, string image, string version)
    {
        var before = await run.MembersAsync();
        await run.Cluster.ChangeAsync($"\"image\": \"{image}\"");
        await run.AssertAllReplacedAsync(before, Rolls);
        await AssertAllRunAsync(run, version);
    }

    /// <summary>What the newer server wrote to the volume of that pod the older one does not read.</summary>
    static async Task TakeUpgradeBackAsync(ScenarioRun run)
    {
        var before = await run.MembersAsync();
        await run.Cluster.ChangeAsync("\"image\": \"redis:8.0\"");
        await AwaitNewPodAsync(run, before);
        await run.Cluster.ChangeAsync($"\"image\": \"{run.Cluster.Image}\"");
        await AssertAllRunAsync(run, "redis_version:7.0");
    }

    static Task AssertAllRunAsync(ScenarioRun run, string version) => ScenarioRun.EventuallyAsync($"every server says {version}", Stalls, async () =>
    {
        var members = await run.MembersAsync();
        foreach (var member in members)
        {
            var text = (await member.AskAsync("INFO", "server")).AsText() ?? "";
            if (!text.Contains(version, StringComparison.Ordinal))
            {
                return $"{member}: {text}";
            }
        }

        return members.Count == run.Shape.Pods ? null : $"{members.Count} servers answer";
    });

    /// <summary>Waits until one of the pods was replaced, and its server is in sync with its master.</summary>
    static Task AwaitNewPodAsync(ScenarioRun run, IReadOnlyList<Member> before) => ScenarioRun.EventuallyAsync("a new pod is in sync", Stalls, async () =>
    {
        foreach (var member in (await run.MembersAsync()).Where(member => !member.IsMaster && before.All(one => one.Uid != member.Uid)))
        {
            if ((await member.AskAsync("INFO", "replication")).AsText()?.Contains("master_link_status:up", StringComparison.Ordinal) == true)
            {
                return null;
            }
        }

        return "there is none";
    });

    static async Task ConfigureAsync(ScenarioRun run, string directive, string value, bool restarts)
    {
        var before = await run.MembersAsync();
        await run.Cluster.ChangeAsync($"\"config\": {{\"{directive}\": {value}}}");
        if (restarts)
        {
            await run.AssertAllReplacedAsync(before, Rolls);
        }

        await ScenarioRun.EventuallyAsync($"every server has {directive} {value}", Stalls, async () =>
        {
            var members = await run.MembersAsync();
            foreach (var member in members)
            {
                if ((await member.AskAsync("CONFIG", "GET", directive)).Items[1].AsText() is var other && other != value)
                {
                    return $"{member} has {other}";
                }
            }

            return members.Count == run.Shape.Pods ? null : $"{members.Count} servers answer";
        });
        var replaced = (await run.MembersAsync()).Count(member => before.All(one => one.Uid != member.Uid));
        Assert.Equal(restarts ? before.Count : 0, replaced);
    }

    /// <summary>One pod at most is given up for it, and no master; going back undoes it.</summary>
    static async Task BadImageAsync(ScenarioRun run)
    {
        await AskForBadImageAsync(run);
        await run.Cluster.ChangeAsync($"\"image\": \"{run.Cluster.Image}\"");
    }

    static async Task BadImageInTheMiddleAsync(ScenarioRun run)
    {
        var before = await run.MembersAsync();
        await run.Namespace.KubectlAsync("annotate", "rdc", run.Cluster.Name, "slotwise.dev/restart=now");
        await AwaitNewPodAsync(run, before);
        await AskForBadImageAsync(run);
        await run.Cluster.ChangeAsync($"\"image\": \"{run.Cluster.Image}\"");
        await run.AssertAllReplacedAsync(before, Rolls);
    }

    /// <summary>What comes back there was made from whatever the StatefulSets say at that moment.</summary>
    static async Task LostHostInTheMiddleAsync(ScenarioRun run)
    {
        var before = await run.MembersAsync();
        await run.Namespace.KubectlAsync("annotate", "rdc", run.Cluster.Name, "slotwise.dev/restart=now");
        await AwaitNewPodAsync(run, before);
        var lost = (await run.MasterAsync(run.Shape.Shards - 1)).Host;
        await run.Faults.PowerOffAsync(lost, (await run.MembersAsync()).Where(member => member.IsMaster && member.Host == lost));
        await Task.Delay(TimeSpan.FromSeconds(15));
        await run.Faults.PowerOnAsync(lost);
        await run.AssertAllReplacedAsync(before, Rolls);
    }

    static async Task BadImageAndLostHostAsync(ScenarioRun run)
    {
        await AskForBadImageAsync(run);
        var lost = (await run.MasterAsync(run.Shape.Shards - 1)).Host;
        await run.Faults.PowerOffAsync(lost, (await run.MembersAsync()).Where(member => member.IsMaster && member.Host == lost));
        await Task.Delay(TimeSpan.FromSeconds(15));
        await run.Faults.PowerOnAsync(lost);
        await run.Cluster.ChangeAsync($"\"image\": \"{run.Cluster.Image}\"");
    }

    static async Task AskForBadImageAsync(ScenarioRun run)
    {
        var before = await run.MembersAsync();
        await run.Cluster.ChangeAsync($"\"image\": \"{BadImage}\"");
        await ScenarioRun.EventuallyAsync("a condition names the image", Stalls, async () =>
        {
            var conditions = string.Join('\n', (await run.Cluster.ConditionsAsync()).Values);
            return conditions.Contains(BadImage, StringComparison.Ordinal) ? null : conditions;
        });
        var now = await run.MembersAsync();
        var gone = before.Where(member => now.All(one => one.Uid != member.Uid)).ToList();
        Assert.True(gone.Count <= 1 && now.Count(member => member.IsMaster) == run.Shape.Shards, $"gone: {string.Join(", ", gone)}; there: {string.Join(", ", now)}");
    }
}
