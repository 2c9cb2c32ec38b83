using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Tests.Observed;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>What start.sh says of an image that lacks programs, and what the operator makes of it.</summary>
public sealed class ImageTests
{
    [Fact]
    public async Task No_server_starts_without_a_program_that_the_scripts_need()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        var pod = await RestartWithoutAsync(cluster, "redis-cli", "sed");
        await pod.EndedAsync();

        var end = new V1ContainerStateTerminated { ExitCode = 127, Message = pod.ReadLog() };
        var given = Given.Cluster(1, 0).Server(pod.Name, server =>
        {
            server.WhyNoAnswer = "its container ended";
            server.Container = new() { Name = ClusterNames.RedisContainer, State = new(Terminated: end) };
        });

        Assert.Contains("lacks redis-cli, sed, so no server starts", Assert.Single(Report(given)));
    }

    [Fact]
    public async Task A_server_runs_without_flock_and_getent_and_the_missing_lock_is_reported()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        var pod = await RestartWithoutAsync(cluster, "flock", "getent");
        await Eventually.HoldsAsync("it runs", async () => await pod.KeysAsync() == 0 ? null : "not yet");

        var (name, value) = (await pod.AskAsync(ServerCommands.ConfigGet(MissingPrograms.Directive))).Single();
        var given = Given.Cluster(1, 0).Server(pod.Name, server => server.Config[name] = value);

        Assert.DoesNotContain("no name can be looked up", pod.ReadLog());
        Assert.Empty(Report(given));
        given.MadeFrom(spec => spec with { Storage = new() { Size = "1Gi" } });
        Assert.Contains("lacks flock, so its servers run without", Assert.Single(Report(given)));
    }

    [Fact]
    public async Task A_server_runs_on_a_volume_without_locks_and_says_so()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "7.0", shards: 1, replicas: 0);
        await cluster[0, 0].KillAsync();

        // With these arguments, cat fails with a message, as flock does on such a volume.
        cluster.Hide(["flock"], by: "/bin/cat");
        await cluster[0, 0].StartAsync();

        await Eventually.HoldsAsync("it runs", async () => await cluster[0, 0].KeysAsync() == 0 ? null : "not yet");
        Assert.Contains("no lock keeps a second server off this volume", cluster[0, 0].ReadLog());
    }

    static IEnumerable<string> Report(Given given) =>
        from refusal in Reconcilers.Rules.Plan(given.Build()).Refusals
        where refusal.Reason == "ImageIncomplete"
        select refusal.Message;

    static async Task<ScriptedPod> RestartWithoutAsync(ScriptedCluster cluster, params string[] programs)
    {
        await cluster[0, 0].KillAsync();
        cluster.Hide(programs);
        await cluster[0, 0].StartAsync();
        return cluster[0, 0];
    }
}
