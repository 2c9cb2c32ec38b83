using Slotwise.Reconcilers.Objects;

namespace Slotwise.Scripts.Tests;

/// <summary>What keeps faulty scripts on the first pod, and the scripts of earlier releases working.</summary>
public sealed class OwnCheckTests
{
    [Theory]
    [InlineData("dash", ConfigMaps.PreStopScript, "set -eu", "exit 1", "its preStop hook fails")]
    [InlineData("busybox", ConfigMaps.PreStopScript, "set -eu", "exit 0", "its preStop hook fails")]
    [InlineData("dash", ConfigMaps.ProbeScript, "    liveness)", "    liveness) exit 1", "its liveness probe fails")]
    public async Task A_new_pod_is_not_ready_while_its_hook_or_its_liveness_probe_fails(
        string shell, string script, string right, string wrong, string problem)
    {
        await using var cluster = await ScriptedCluster.FormAsync(shell, "redis", "7.0", shards: 1, replicas: 0);
        var (pod, text) = (cluster[0, 0], ConfigMaps.Scripts.Files[script]);

        cluster.Write($"{pod.Name}/config", [(script, text.Replace(right, wrong, StringComparison.Ordinal))]);
        var (code, output) = await pod.RunAsync(ConfigMaps.ProbeScript, "readiness");
        Assert.Equal(1, code);
        Assert.Contains(problem, output, StringComparison.Ordinal);

        cluster.Write($"{pod.Name}/config", [(script, text)]);
        Assert.Equal((0, ""), await pod.RunAsync(ConfigMaps.ProbeScript, "readiness"));
    }

    /// <summary>Running pods get a new shard.sh at once, and their probes end at a variable that is not set.</summary>
    [Fact]
    public void The_variables_that_released_scripts_read_are_all_set()
    {
        string[] released =
        [
            "replicas", "grace", "volume", "max_lag", "voter_memory", "candidate_memory", "failover_seconds",
            "reserved_seconds",
        ];
        var cluster = new Entities.RedisCluster
        {
            Metadata = new() { Name = "orders", NamespaceProperty = "shop", Uid = "uid" },
            Spec = new() { Shards = 1, Image = "redis:7.0" },
        };

        var lines = ConfigMaps.Build(cluster).Data![ConfigMaps.ShardScript].TrimEnd().Split('\n');

        Assert.All(lines, line => Assert.Matches("^([a-z_]+=[a-z0-9]+|export (JE_)?MALLOC_CONF=.*)$", line));
        Assert.Empty(released.Except(lines.Select(line => line.Split('=')[0])));
    }
}
