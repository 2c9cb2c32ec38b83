using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd;

/// <summary>The commands in a network that has nothing but the API server.</summary>
public sealed class LaptopTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    public const string OnlyTheApiServer = """ip route flush dev eth0 && ip route add "$0" dev eth0 && exec "$@" """;

    [Theory]
    [InlineData(false, "PodAddresses")]
    [InlineData(false, "ServiceAddresses")]
    [InlineData(true, "PodAddresses")]
    public async Task Commands_reach_the_servers_through_the_API_server(bool isSecured, string announce)
    {
        var context = await Kubernetes.KubectlAsync("config", "current-context");
        Assert.SkipUnless(context.StartsWith("slotwise-", StringComparison.Ordinal), "this needs build/cluster.sh");
        var ns = await CreateNamespaceAsync("laptop");
        var cluster = ns.Cluster("orders") with { IsSecured = isSecured, Announce = announce };
        await cluster.ApplyAsync(2, 1);
        await cluster.WaitUntilReadyAsync();

        Assert.Contains("in sync", await RunAsync("status", "orders"));
        Assert.Contains("1,000 of 1,000 keys", await RunAsync("check", "orders"));
        await RunAsync("plan", "orders");
        var folder = Path.Combine(Kubernetes.Directory, ns.Name);
        await cluster.WriteKeysAsync(100);
        Assert.Contains("100 keys", await RunAsync("backup", "create", "orders", "--to", folder));
        await cluster.AskAsync((await cluster.AddressesAsync())[0], "-c", "DEL", "key:1");
        Assert.Equal(99, await cluster.CountKeysAsync());
        await RunAsync("import", "orders", Directory.GetDirectories(folder).Single());
        Assert.Equal(100, await cluster.CountKeysAsync());

        // The load ends with 0 only if it could read every write back, also from new pods.
        var load = RunAsync("load", "orders", "--seconds", "15", "--rate", "100");
        await Task.Delay(TimeSpan.FromSeconds(5));
        await ns.KubectlAsync("delete", "pod", "orders-0-0");
        await load;

        async Task<string> RunAsync(params string[] command)
        {
            string[] program = [KubernetesFixture.Program, .. command, "-n", ns.Name];
            var result = await Command.RunAsync(
                Path.Combine(Repository.Root, "build/outside.sh"),
                ["sh", "-c", OnlyTheApiServer, Kubernetes.Configuration.Server.Host, .. program]);
            Assert.True(result.ExitCode == 0, $"{result}");
            return result.Output;
        }
    }
}
