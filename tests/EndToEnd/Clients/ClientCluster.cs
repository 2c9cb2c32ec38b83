using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Entities;
using Slotwise.Entities.Tests;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Clients;

/// <summary>A cluster with TLS, users and access from outside, what happens to it, and what its servers see of their clients.</summary>
sealed class ClientCluster(TestNamespace ns)
{
    /// <summary>Servers that request no processor time starve beside their applications.</summary>
    public const string Resources = "resources: {requests: {cpu: 200m}}";

    /// <summary>Without it, clients outside are told the hosts' addresses.</summary>
    static readonly string? Hostname = Environment.GetEnvironmentVariable("BY_NAME") == "1" ? "redis.example.test" : null;

    public TestCluster Cluster { get; init; } = ns.Cluster("shop") with { IsSecured = true, Image = Environment.GetEnvironmentVariable("SERVER") ?? "redis:7.0" };

    public string HostsFile => $"{Cluster.TlsFolder}/hosts";

    /// <returns>Its address outside.</returns>
    public async Task<string> CreateAsync()
    {
        var hosts = (await ns.KubectlAsync("get", "nodes", "-o", "jsonpath={.items[*].status.addresses[?(@.type=='InternalIP')].address}")).Split(' ');
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        await Cluster.SetCertificateAsync(authority.Issue([.. Cluster.Names, .. Hostname is null ? hosts : [Hostname]]), authority.Root);
        await File.WriteAllTextAsync(HostsFile, Hostname is null ? "" : $"{hosts[0]} {Hostname}\n");
        await Binding.WriteKeyStoreAsync(Cluster);

        await Cluster.ApplyAsync(3, 1, Resources, $"access: {{type: NodePort{(Hostname is null ? "" : $", hostname: {Hostname}")}}}");
        await SetRulesAsync("*");
        await Cluster.WaitUntilShapedAsync(3, 1, OneAtATime.ScalesWithin);

        // A slot with few keys moves too fast for a client to meet it halfway.
        var address = (await Cluster.AddressesAsync())[0];
        foreach (var tag in Workload.Tags)
        {
            await Cluster.AskAsync(address, "-c", "EVAL", "for i = 1, 10000 do redis.call('SET', KEYS[1] .. i, i) end", "1", $"{tag}ballast");
        }

        // Only clients outside know the name. The operator says so once the addresses are published.
        await Cluster.WaitForConditionAsync("Exposed", Hostname is null ? "Exposed" : "HostnameNotResolved");
        return (await Cluster.GetAsync())["status"]!["externalAddress"]!.GetValue<string>();
    }

    /// <summary>One shard with nodeLoss: Fast, whose users have the keys and channels of docs/security.md.</summary>
    public async Task CreateFastAsync()
    {
        await Cluster.ApplyAsync(1, 1, Resources, "recovery: {nodeLoss: Fast}");
        await SetRulesAsync("cart:*");
        await Binding.WriteKeyStoreAsync(Cluster);
        await Cluster.WaitUntilShapedAsync(1, 1, OneAtATime.ScalesWithin);
    }

    public async Task RestartAsync()
    {
        var before = await PodsAsync(Cluster.Selector);
        await ns.KubectlAsync("annotate", "rdc", Cluster.Name, $"{RedisClusterAnnotations.Restart}=now");
        await WaitUntilGoneAsync(Cluster.Selector, before);
        await Cluster.WaitUntilShapedAsync(3, 1, OneAtATime.ScalesWithin);
    }

    public async Task DeletePodsAsync()
    {
        var before = await PodsAsync(Cluster.Selector);
        await ns.KubectlAsync("delete", "pods", "-l", Cluster.Selector, "--wait=false");
        await WaitUntilGoneAsync(Cluster.Selector, before);
        await Cluster.WaitUntilReadyAsync();
    }

    /// <summary>The master is frozen first, so that every client has a command under way when it ends.</summary>
    public async Task KillMasterAsync()
    {
        var master = await MasterAsync();
        await Cluster.Kubernetes.LocalkubeAsync("pause", master, "-n", ns.Name);
        await Task.Delay(TimeSpan.FromSeconds(1));
        await Cluster.Kubernetes.LocalkubeAsync("kill", master, "-n", ns.Name);
        await Eventually.SeenAsync($"{master} is no master", OneAtATime.ScalesWithin, async () => await MasterAsync() == master ? "it is" : null);
        await Cluster.WaitUntilReadyAsync();

        async Task<string> MasterAsync() => (await Cluster.GetAsync())["status"]!["shards"]![0]!["master"]?.GetValue<string>() ?? "";
    }

    public async Task ScaleAsync(int shards)
    {
        await Cluster.ChangeAsync($"\"shards\": {shards}");
        await Cluster.WaitUntilShapedAsync(shards, 1, OneAtATime.ScalesWithin);
    }

    public async Task RestartGatewayAsync()
    {
        var selector = $"slotwise.dev/gateway={Cluster.Name}";
        var before = await PodsAsync(selector);
        Assert.NotEmpty(before);
        await ns.KubectlAsync("rollout", "restart", "deployment", $"{Cluster.Name}-gateway");
        await WaitUntilGoneAsync(selector, before);
    }

    /// <summary>The keys of the applications on all masters.</summary>
    public async Task<HashSet<string>> KeysAsync()
    {
        var keys = new HashSet<string>();
        foreach (var address in await Cluster.AddressesAsync())
        {
            keys.UnionWith(await IsMasterAsync(address) ? (await Cluster.AskAsync(address, "KEYS", "*}:*")).Split('\n') : []);
        }

        return keys;
    }

    /// <summary>The commands that each server gets within some seconds, as MONITOR prints them.</summary>
    public async Task<(string Address, bool IsMaster, string[] Commands)[]> WatchAsync() => await Task.WhenAll((await Cluster.AddressesAsync()).Select(async address =>
        (address, await IsMasterAsync(address), (await Cluster.CliAsync(["-h", address, "MONITOR"], seconds: 5)).Output.Split('\n'))));

    /// <summary>Gives both users the rules that the manual recommends.</summary>
    /// <param name="pattern">Of their keys and channels.</param>
    async Task SetRulesAsync(string pattern)
    {
        var page = await File.ReadAllLinesAsync(Path.Combine(Repository.Root, "docs/clients.md"));
        var rules = page.Single(line => line.StartsWith("~* ", StringComparison.Ordinal))
            .Replace("*", pattern, StringComparison.Ordinal);
        var users = (await Cluster.GetAsync())["spec"]!["users"]!;
        users[0]!["rules"] = rules;
        users[1]!["rules"] = $"{rules} -cluster|slots"; // as docs/clients/stackexchange.md says
        await Cluster.ChangeAsync($"\"users\": {users.ToJsonString()}");
    }

    async Task<bool> IsMasterAsync(string address) => (await Cluster.AskAsync(address, "ROLE")).StartsWith("master", StringComparison.Ordinal);

    async Task<string[]> PodsAsync(string selector) =>
        [.. (await Cluster.Kubernetes.ReadAsync($"/api/v1/namespaces/{ns.Name}/pods?labelSelector={Uri.EscapeDataString(selector)}"))["items"]!
            .AsArray().OfType<JsonNode>().Select(pod => pod["metadata"]!["uid"]!.GetValue<string>())];

    Task WaitUntilGoneAsync(string selector, string[] pods) => Eventually.SeenAsync($"the pods of {selector} are replaced", OneAtATime.ScalesWithin, async () =>
        pods.Intersect(await PodsAsync(selector)).Count() is > 0 and var left ? $"{left} are left" : null);
}
