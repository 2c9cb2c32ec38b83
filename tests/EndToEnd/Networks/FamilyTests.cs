using System.Net;
using System.Net.Sockets;
using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Availability;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Exposure;
using Slotwise.EndToEnd.Machine;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Entities;
using Slotwise.Tools.Load;

namespace Slotwise.EndToEnd.Networks;

/// <summary>Clusters on a Kubernetes with the families of addresses that FAMILY names. <c>make suite NAME=families</c> runs these with IPv6 and with dual stack.</summary>
[Collection(OneAtATime.Name)]
public sealed partial class FamilyTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 200;

    /// <summary>The primary one first.</summary>
    static readonly AddressFamily[] Families = Environment.GetEnvironmentVariable("FAMILY") switch
    {
        "ipv6" => [AddressFamily.InterNetworkV6],
        "dual" => [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6],
        _ => [AddressFamily.InterNetwork],
    };

    /// <summary>Redis 7.0 moves keys by MIGRATE and redirects to addresses. Valkey 9 moves whole slots, and with TLS redirects to names.</summary>
    [Theory(Explicit = true)]
    [InlineData("redis:7.0", false)]
    [InlineData("docker.io/valkey/valkey:9.1", true)]
    [InlineData("redis:7.0", false, "ServiceAddresses")]
    public async Task A_cluster_forms_fails_over_restarts_and_scales(
        string image, bool isSecured, string? announce = null)
    {
        var space = await CreateNamespaceAsync("family");
        var cluster = space.Cluster("orders") with { Image = image, IsSecured = isSecured, Announce = announce };
        await cluster.ApplyAsync(2, 1);
        await cluster.WaitUntilReadyAsync();
        await cluster.AssertWholeAsync(2, 1);
        Assert.All(await cluster.AddressesAsync(), address => Assert.Equal(Families[0], IPAddress.Parse(address).AddressFamily));
        await cluster.WriteKeysAsync(Keys);
        await AssertCommandsWorkAsync(cluster);

        // Its keys were in memory, so the server asks its sibling by name, and waits until that has taken over.
        using var failing = new FailingCluster(cluster, 2);
        var master = (await failing.MastersAsync())[0].Pod;
        await failing.KillAsync(master);
        await EventuallyAsync("the gate saw the replica take over", async () =>
            await Kubernetes.TryKubectlAsync("", "logs", master, "-n", space.Name) is var log && log.Output.Contains("gate: started as replaced", StringComparison.Ordinal) ? null : $"{log}");
        await failing.AssertHealsAsync("a master was killed");
        Assert.Equal(Keys, await cluster.CountKeysAsync());

        var load = Kubernetes.StartSlotwise(["load", cluster.Name, "-n", space.Name, "--json", "--keys", "2000", "--rate", "200"]);
        await EventuallyAsync("slotwise load writes", async () => await cluster.CountKeysAsync() > 2 * Keys ? null : load.Tail);
        var before = await UidsAsync(space, cluster);
        await space.KubectlAsync("annotate", "rdc", cluster.Name, $"{RedisClusterAnnotations.Restart}=now");
        await EventuallyAsync("every pod is another one", async () => before.Intersect(await UidsAsync(space, cluster)).Any() ? string.Join("; ", (await cluster.ConditionsAsync()).Values) : null);
        foreach (var shards in new[] { 2, 3, 2 })
        {
            await cluster.ChangeAsync($"\"shards\": {shards}");
            await cluster.WaitUntilShapedAsync(shards, 1, OneAtATime.ScalesWithin);
            await cluster.AssertWholeAsync(shards, 1);
        }

        await load.EndAsync();
        var report = LoadJson.Read(string.Join('\n', load.Output));
        Assert.True(report is { IsClean: true, ErrorCount: 0, Acknowledged: > 100, Redirects: > 0 }, LoadText.Full(report));
        Assert.Equal(Keys, await cluster.CountKeysAsync());
    }

    [Fact(Explicit = true)]
    public async Task The_services_of_an_earlier_release_get_all_families_and_a_client_uses_each()
    {
        var space = await CreateNamespaceAsync("services");
        var cluster = space.Cluster("orders");
        await space.KubectlAsync("run", "client", "--image=redis:7.0", "--command", "--", "sleep", "infinity");
        await cluster.ApplyAsync(2, 0);
        await cluster.WaitUntilReadyAsync();
        var (processes, uids) = (await cluster.ProcessesAsync(), await space.KubectlAsync("get", "services", "-o", "jsonpath={..metadata.uid}"));

        foreach (var service in new[] { "orders", "orders-nodes" })
        {
            // An earlier release named no policy, which means this one.
            await space.KubectlAsync("patch", "service", service, "-p", """{"spec": {"ipFamilyPolicy": "SingleStack"}}""");
            await EventuallyAsync($"{service} has all families", async () =>
                await space.KubectlAsync("get", "service", service, "-o", "jsonpath={.spec.ipFamilyPolicy} {.spec.ipFamilies[*]}") is var found
                && found.Split(' ') is ["PreferDualStack", .. var families] && families.Length == Families.Length ? null : found);
        }

        Assert.Equal((processes, uids), (await cluster.ProcessesAsync(), await space.KubectlAsync("get", "services", "-o", "jsonpath={..metadata.uid}")));
        var addresses = (await space.KubectlAsync("get", "service", "orders", "-o", "jsonpath={.spec.clusterIPs[*]}")).Split(' ');
        Assert.Equal(Families, addresses.Select(address => IPAddress.Parse(address).AddressFamily));
        foreach (var host in addresses.Append(cluster.Host))
        {
            // The two keys are in different shards.
            await EventuallyAsync($"a client in a pod writes through {host}", async () =>
                await Kubernetes.TryKubectlAsync("SET a 1\nSET b 1\n", "exec", "-i", "client", "-n", space.Name, "--", "timeout", "10", "redis-cli", "-c", "-h", host) is var said
                && said.Output.Split('\n').Count(line => line == "OK") == 2 ? null : $"{said}");
        }

        await EventuallyAsync("a pod's name has all families", async () =>
            await Dns.GetHostAddressesAsync($"orders-0-0.orders-nodes.{space.Name}.svc") is var found
            && found.Select(address => address.AddressFamily).Order().SequenceEqual(Families) ? null : string.Join<IPAddress>(", ", found));
    }

    [Fact(Explicit = true)]
    public async Task Clients_outside_come_through_node_ports_and_forwarded_ports()
    {
        var space = await CreateNamespaceAsync("outside");
        var cluster = space.Cluster("orders");
        var outside = new Outside(cluster);
        await cluster.ApplyAsync(2, 0, "access: {type: NodePort, gateway: {replicas: 1}}");
        await cluster.WaitUntilReadyAsync();
        await outside.WaitUntilExposedAsync();
        await cluster.WriteKeysAsync(Keys);

        var first = IPEndPoint.Parse(await outside.AddressAsync());
        Assert.Equal(Families[0], first.AddressFamily);
        Assert.Null(await outside.FindUnreadKeysAsync(Keys));
        await outside.AssertEveryAddressLeadsToItsNodeAsync(pods: 2);
        var hosts = await Kubernetes.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[0].status.addresses[?(@.type=='InternalIP')].address}");
        foreach (var host in hosts.Split(' '))
        {
            // Each host writes its rules for each family in its own time.
            await EventuallyAsync($"the node port answers at {host}", async () =>
                await outside.CliAsync(["CLUSTER", "NODES"], address: $"{host}:{first.Port}") is var said && said.Output.Contains("myself", StringComparison.Ordinal) ? null : $"{said}");
        }

        using var forward = Kubernetes.StartSlotwise("port-forward", cluster.Name, "-n", space.Name, "--port", "0");
        await EventuallyAsync("a client follows redirections to local ports", async () =>
        {
            var port = LocalPort().Match(string.Join('\n', forward.Output)).Value;
            if (port.Length == 0)
            {
                return forward.Tail;
            }

            var read = await Command.RunAsync("redis-cli", ["-c", "-p", port], "SET a 1\nSET b 1\n");
            return read.Output.Split('\n').Count(line => line == "OK") == 2 && LocalPort().IsMatch(read.Output) ? null : $"{read}{forward.Tail}";
        });
    }

    [Fact(Explicit = true)]
    public async Task The_operator_answers_probes_and_scrapers_in_each_family()
    {
        var space = await CreateNamespaceAsync("ports");
        await space.KubectlAsync("rollout", "status", "deployment/slotwise", "--timeout=80s");
        var addresses = (await space.KubectlAsync("get", "pods", "-o", "jsonpath={.items[0].status.podIPs[*].ip}")).Split(' ').Select(IPAddress.Parse).ToList();
        Assert.Equal(Families, addresses.Select(address => address.AddressFamily));
        foreach (var address in addresses)
        {
            Assert.Equal("200", await StatusOfAsync($"http://{new IPEndPoint(address, 8081)}/readyz"));
            Assert.Equal("401", await StatusOfAsync($"https://{new IPEndPoint(address, 8443)}/metrics"));
        }

        static async Task<string> StatusOfAsync(string url) =>
            (await Command.RunAsync("curl", ["--silent", "--insecure", "--noproxy", "*", "--output", "/dev/null", "--write-out", "%{http_code}", url])).Output;
    }

    [GeneratedRegex(@"(?<=127\.0\.0\.1:)\d+")]
    private static partial Regex LocalPort();

    static async Task<string[]> UidsAsync(TestNamespace space, TestCluster cluster) =>
        (await space.KubectlAsync("get", "pods", "-l", cluster.Selector, "-o", "jsonpath={.items[*].metadata.uid}")).Split(' ');

    async Task AssertCommandsWorkAsync(TestCluster cluster)
    {
        foreach (var (command, words) in new[] { ("status", "16384"), ("check", "1,000 of 1,000"), ("doctor", cluster.Name) })
        {
            var result = await Kubernetes.SlotwiseAsync(command, cluster.Name, "-n", cluster.Namespace);
            Assert.True(result.ExitCode != 1 && result.Output.Contains(words, StringComparison.Ordinal), $"{result}");
        }
    }
}
