using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities;

namespace Slotwise.EndToEnd.Access;

public sealed class DeniedCommandTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.8")]
    [InlineData("docker.io/valkey/valkey:9.1")]
    public async Task All_denials_outlast_a_restart_without_the_operator_and_cost_no_key(string image)
    {
        var ns = await CreateNamespaceAsync("denied");
        var cluster = ns.Cluster("orders") with { Image = image, IsSecured = false };
        var denied = string.Join(", ", Enum.GetNames<DeniedCommand>());
        await cluster.ApplyAsync(1, 0, "storage: {size: 1Gi}", $"deniedCommands: [{denied}]");
        await cluster.WaitUntilReadyAsync();
        await RecoveryTest.SendAsync(cluster, "EVAL", "redis.call('INCR', 'a') redis.call('INCR', 'a')", "1", "a");

        await cluster.ChangeAsync("\"paused\": true");
        await ns.KubectlAsync("delete", "pod", "orders-0-0");
        await ns.KubectlAsync("wait", "pod/orders-0-0", "--for=create");
        await ns.KubectlAsync("wait", "pod/orders-0-0", "--for=condition=Ready", "--timeout=2m");

        Assert.StartsWith("NOPERM", await RecoveryTest.SendAsync(cluster, "FLUSHALL"));
        Assert.StartsWith("NOPERM", await RecoveryTest.SendAsync(cluster, "KEYS", "*"));
        await RecoveryTest.SendAsync(cluster, "EVAL", "redis.call('FLUSHDB')", "0");
        Assert.Equal("2", await RecoveryTest.SendAsync(cluster, "GET", "a"));

        await cluster.ChangeAsync("\"paused\": false, \"deniedCommands\": null");
        await EventuallyAsync("KEYS is allowed", async () =>
            await RecoveryTest.SendAsync(cluster, "KEYS", "*") is not "a" and var answer ? answer : null);
    }
}
