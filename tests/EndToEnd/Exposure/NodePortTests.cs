using Slotwise.EndToEnd.Clusters;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Exposure;

public sealed class NodePortTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 30;

    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("valkey/valkey:9.1", Traits = ["Suite", "Matrix"])]
    public async Task Addresses_follow_their_pods_while_no_operator_runs(string image)
    {
        var ns = await CreateNamespaceAsync("follow");
        var cluster = ns.Cluster("orders") with { Image = image };
        var outside = new Outside(cluster);
        await cluster.ApplyAsync(3, 1, "access: {type: NodePort}", "storage: {size: 1Gi, whenDeleted: Delete}");
        await cluster.WaitUntilReadyAsync();
        await outside.WaitUntilExposedAsync();
        await cluster.WriteKeysAsync(Keys);
        await ns.KubectlAsync("scale", "deployment/slotwise", "--replicas", "0");
        await ns.KubectlAsync("wait", "pods", "-l", "app.kubernetes.io/name=slotwise", "--for", "delete", "--timeout", "60s");

        var before = await cluster.AddressesAsync();
        await ns.KubectlAsync("delete", "pod", (string)(await cluster.GetAsync())["status"]!["shards"]![0]!["master"]!);
        await EventuallyAsync("the pod is back at another address", async () =>
            (await cluster.AddressesAsync()).Except(before).FirstOrDefault() is { } address && (await cluster.CliAsync(["-h", address, "ROLE"])).Output.Contains("connected", StringComparison.Ordinal)
                ? null : "not yet");
        await outside.AssertKeysAreReadAsync(Keys);
        await outside.AssertEveryAddressLeadsToItsNodeAsync(pods: 6);
    }

    [Fact]
    public async Task The_addresses_stay_while_TLS_comes_and_goes_and_a_new_operator_writes_nothing()
    {
        var ns = await CreateNamespaceAsync("encrypting");
        var cluster = ns.Cluster("orders");
        var plain = new Outside(cluster);
        await cluster.ApplyAsync(3, 0, "access: {type: NodePort, gateway: {replicas: 1}}");
        await cluster.WaitUntilReadyAsync();
        await plain.WaitUntilExposedAsync();
        await cluster.WriteKeysAsync(Keys);
        var addresses = await plain.NodesAsync();

        // Long enough for the lease, and for the answers of all addresses.
        await Task.Delay(TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        var versions = await cluster.VersionsAsync();
        await ns.KubectlAsync("delete", "pods", "-l", "app.kubernetes.io/name=slotwise");
        await Task.Delay(TimeSpan.FromSeconds(20), TestContext.Current.CancellationToken);
        Assert.Equal(versions, await cluster.VersionsAsync());

        // redis-cli checks the root, and no name.
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        await cluster.SetCertificateAsync(authority.Issue(cluster.Names), authority.Root);
        await cluster.ChangeAsync($"\"tls\": {{\"secretName\": \"{cluster.TlsSecret}\", \"mode\": \"Optional\"}}");
        var encrypted = new Outside(cluster with { IsSecured = true, Password = "any" });
        await EventuallyAsync("clients are served with TLS", async () =>
        {
            await plain.AssertKeysAreReadAsync(Keys);
            return await encrypted.FindUnreadKeysAsync(Keys);
        });
        Assert.Equal(addresses.OrderBy(node => node.Key), (await encrypted.NodesAsync()).OrderBy(node => node.Key));

        await cluster.ChangeAsync("\"tls\": null");
        await EventuallyAsync("TLS is gone", async () =>
        {
            await plain.AssertKeysAreReadAsync(Keys);
            return await encrypted.FindUnreadKeysAsync(Keys) is null ? "it still works" : null;
        });
        await plain.AssertKeysAreReadAsync(Keys);
    }

    [Fact]
    public async Task A_taken_port_is_named_and_used_once_it_is_free()
    {
        var ns = await CreateNamespaceAsync("taken");
        var cluster = ns.Cluster("orders");
        var outside = new Outside(cluster);

        // Kubernetes chooses no port below 30086 by itself.
        await ns.KubectlAsync("create", "service", "nodeport", "other", "--tcp", "80", "--node-port", "30017");
        await cluster.ApplyAsync(2, 0, "access: {type: NodePort, firstNodePort: 30010, externalTrafficPolicy: Local, gateway: {replicas: 1}}");
        await cluster.WaitForConditionAsync("Exposed", "NodePortTaken", "node port 30017 for pod orders-1-0 is taken");
        await cluster.WaitForConditionAsync("Stalled", "NodePortTaken", "spec.access.firstNodePort");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);

        await ns.KubectlAsync("delete", "service", "other");
        await outside.WaitUntilExposedAsync();
        await outside.AssertKeysAreReadAsync(Keys);
        Assert.Equal(["30011", "30017"], (await outside.NodesAsync()).Values.Select(address => address.Split(':')[1]).Order());

        // The gateway's new pod is on another host, and only that one passes connections on.
        var first = await outside.AddressAsync();
        await ns.KubectlAsync("rollout", "restart", "deployment/orders-gateway");
        await EventuallyAsync("the address is that of the new host", async () => await outside.AddressAsync() == first ? first : await outside.FindUnreadKeysAsync(Keys));
    }

    [Fact]
    public async Task A_hostname_is_checked_and_served_with_TLS_and_a_password()
    {
        var ns = await CreateNamespaceAsync("named");
        var cluster = ns.Cluster("vault") with { IsSecured = true };
        var (name, host) = ($"hosts.{ns.Name}.svc.cluster.local", await Kubernetes.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[0].status.addresses[0].address}"));
        var outside = new Outside(cluster) { HostsFile = Path.Combine(Kubernetes.Directory, $"{ns.Name}-hosts") };
        await File.WriteAllTextAsync(outside.HostsFile, $"{host} {name}\n", TestContext.Current.CancellationToken);
        await cluster.ApplyAsync(3, 0, $"access: {{type: NodePort, hostname: {name}}}");
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        await cluster.WaitForConditionAsync("Exposed", "HostnameNotResolved", "the address for pod vault-0-0, does not resolve");

        await Kubernetes.ApplyAsync($$"""
            {"apiVersion": "v1", "kind": "List", "items": [
              {"apiVersion": "v1", "kind": "Service", "metadata": {"name": "hosts", "namespace": "{{ns.Name}}"}, "spec": {"clusterIP": "None"} },
              {"apiVersion": "discovery.k8s.io/v1", "kind": "EndpointSlice", "addressType": "IPv4", "endpoints": [{"addresses": ["{{host}}"]}],
               "metadata": {"name": "hosts", "namespace": "{{ns.Name}}", "labels": {"kubernetes.io/service-name": "hosts"} } }]}
            """);
        await cluster.WaitForConditionAsync("Exposed", "NotInCertificate", $"not valid for {name}");

        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        await cluster.SetCertificateAsync(authority.Issue([.. cluster.Names, name]), authority.Root);
        await outside.WaitUntilExposedAsync();
        await outside.AssertKeysAreReadAsync(Keys);
        Assert.All((await outside.NodesAsync()).Values, address => Assert.StartsWith($"{name}:", address, StringComparison.Ordinal));
        await cluster.AssertWholeAsync(3, 0);

        var withoutPassword = await new Outside(cluster with { Password = "wrong" }) { HostsFile = outside.HostsFile }.CliAsync(["GET", "key:0"]);
        Assert.Contains("NOAUTH", withoutPassword.Output, StringComparison.Ordinal);
        var inTheClear = await new Outside(cluster with { IsSecured = false }) { HostsFile = outside.HostsFile }.CliAsync(["PING"]);
        Assert.Contains("TLS", inTheClear.Output + inTheClear.Errors, StringComparison.Ordinal);
    }
}
