using Slotwise.Reconcilers.Objects;
using Slotwise.Redis;

namespace Slotwise.Scripts.Tests;

/// <summary>
/// What start.sh tells a server that refuses a bus without TLS, as Redis 8.12 does. A wrapper plays that part. It hands
/// the directive to a real Redis 8.0 under the name of one that Redis 7.0 does not know.
/// </summary>
public sealed class BusProtectionTests
{
    const string StandIn = "hide-user-data-from-log";

    const string Wrapper = $"""
        if grep -qs '^cluster-enabled yes' "$1" $(sed -n 's/^include //p' "$1") \
            && ! grep -q '^{BusProtection.Directive} no' "$1"; then
            echo '{BusProtection.Directive} is enabled but tls-cluster is disabled' >&2
            exit 1
        fi
        sed -i -e '1i {StandIn} yes' -e 's/^{BusProtection.Directive} /{StandIn} /' "$1"
        """;

    [Fact]
    public async Task A_server_that_demands_the_directive_gets_it()
    {
        await using var cluster = await ScriptedCluster.StartAsync("dash", "redis", "8.0", shards: 1, replicas: 0);
        cluster.Wrap("redis-server", Wrapper);

        var pod = await RestartAsync(cluster);

        Assert.Equal("no", (await pod.AskAsync(ServerCommands.ConfigGet(StandIn)))[StandIn]);
    }

    [Theory]
    [MemberData(nameof(ScriptedCluster.Images), MemberType = typeof(ScriptedCluster))]
    public async Task Other_servers_never_see_it(string shell, string product, string version)
    {
        await using var cluster = await ScriptedCluster.StartAsync(shell, product, version, shards: 1, replicas: 0);
        cluster.Wrap($"{product}-server", """cat "$1" >> /data/seen""");

        var pod = await RestartAsync(cluster);

        var seen = await File.ReadAllTextAsync(Path.Combine(pod.Data, "seen"), TestContext.Current.CancellationToken);
        Assert.Contains("cluster-announce-ip", seen, StringComparison.Ordinal);
        Assert.DoesNotContain(BusProtection.Directive, seen, StringComparison.Ordinal);
    }

    static async Task<ScriptedPod> RestartAsync(ScriptedCluster cluster)
    {
        var pod = cluster[0, 0];
        await pod.KillAsync();
        await pod.StartAsync();
        await Eventually.HoldsAsync("it runs", async () => await pod.KeysAsync() == 0 ? null : pod.ReadLog());
        return pod;
    }
}
