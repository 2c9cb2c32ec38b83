using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Following;
using Slotwise.Redis;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Endurance;

/// <summary>A cluster with every feature on, its standby, and counters of a module that count the rounds.</summary>
sealed class FullCluster(TestNamespace ns) : IDisposable
{
    public const int Counters = 50;

    /// <summary>With these, three shards are at 68 % of their maxmemory, and every fork can exceed the limit.</summary>
    public const int LastingKeys = 69_500;

    const string Modules = "modules: {fromImage: true}";

    /// <summary>A rolling update of ten pods has to fit, after a backup that holds it back.</summary>
    public static readonly TimeSpan SettlesWithin = TimeSpan.FromMinutes(10);

    readonly TestAuthority _authority = new(DateTimeOffset.UtcNow);

    public TestNamespace Namespace => ns;

    public TestCluster Primary => Named("orders");

    public TestCluster Standby => Named("standby");

    /// <summary>Sends a command for each counter, and returns the values that the counters have.</summary>
    public static async Task<List<int>> CountAsync(TestCluster cluster, string command)
    {
        var address = (string?)(await cluster.GetAsync())["status"]!["externalAddress"]
            ?? $"{(await cluster.AddressesAsync())[0]}:{cluster.Port}";
        var input = string.Concat(Enumerable.Range(0, Counters).Select(index => $"{command} counter:{index}\n"));
        var result = await cluster.CliAsync(["-c", "-h", address.Split(':')[0], "-p", address.Split(':')[1]], input);
        List<int> values = [.. result.Output.Split('\n').Where(line => int.TryParse(line, out _)).Select(int.Parse)];
        Assert.True(values.Count == Counters, $"{result}");
        return [.. values.Distinct()];
    }

    public async Task StartAsync()
    {
        await RenewCertificateAsync();
        await BackupTest.CreateClaimAsync(Primary);
        await Primary.ApplyAsync(
            3, 1, Modules, "storage: {size: 1Gi}", "resources: {limits: {memory: 256Mi}, requests: {cpu: 100m}}",
            "maxMemoryPercent: 75", "config: {repl-backlog-size: 32mb}",
            "metrics: {enabled: true}", "access: {type: NodePort}",
            "rebalance: {by: Memory}",
            "autoscaling: {minShards: 3, maxShards: 4, targetMemoryPercent: 67, shrinkAfterSeconds: 15}",
            $"backup: {{store: {BackupTest.Claim}, schedule: '*/4 * * * *', keep: {{last: 2}} }}");
        await Standby.ApplyAsync(
            1, 1, Modules, "storage: {size: 1Gi}", "resources: {limits: {memory: 1Gi}, requests: {cpu: 200m}}",
            $"follow: {{cluster: orders, tls: {{certificateSecret: {{name: {Primary.TlsSecret}}} }} }}");
        await SettleAsync();
        await WriteBallastAsync(Enumerable.Range(0, LastingKeys));
        await SettleAsync();
    }

    /// <summary>Writes keys of 4 KiB, or deletes them. No command may fail.</summary>
    public async Task WriteBallastAsync(IEnumerable<int> numbers, bool deletes = false)
    {
        var value = new byte[4000];
        await using var client = await FollowTest.ConnectAsync(Primary);
        foreach (var keys in numbers.Chunk(50))
        {
            var replies = await client.ExecuteAsync(
                [.. keys.Select(key => deletes ? new RedisCommand("DEL", key) : new("SET", key, value))]);
            Assert.DoesNotContain(replies, reply => deletes ? reply != RespValue.Integer(1) : reply.IsError);
        }
    }

    public Task RenewCertificateAsync() =>
        Primary.SetCertificateAsync(_authority.Issue(Primary.Names), _authority.Root);

    /// <summary>Waits until both clusters are whole for some seconds, and the standby is current.</summary>
    public async Task SettleAsync()
    {
        var lastTrouble = DateTime.UtcNow;
        await Eventually.SeenAsync("both clusters have settled", SettlesWithin, async () =>
        {
            var trouble = await FindTroubleAsync(Primary) ?? await FindTroubleAsync(Standby);
            lastTrouble = trouble is null ? lastTrouble : DateTime.UtcNow;
            return trouble ?? (DateTime.UtcNow - lastTrouble < TimeSpan.FromSeconds(10) ? "not for long" : null);
        });
        await ns.KubectlAsync("rollout", "status", "deployment/orders-gateway");
    }

    public async Task<TestCluster> RestoreAsync()
    {
        var restored = Named("restored");
        await restored.ApplyAsync(2, 0, Modules, $"restoreFrom: {{store: {BackupTest.Claim}, id: latest}}");
        await restored.WaitUntilReadyAsync();
        return restored;
    }

    public void Dispose() => _authority.Dispose();

    static async Task<string?> FindTroubleAsync(TestCluster cluster)
    {
        var conditions = (await cluster.ConditionsAsync()).Values;
        var isSettled = conditions.Any(one => one.Type == "Ready") && !conditions.Any(one => one
            is { Type: "Ready" or "ReplicasInSync", Status: not "True" }
            or { Type: "Reconciling" or "Stalled", Status: "True" }
            or { Type: "Following", Reason: not "Streaming" });
        return isSettled ? null : $"{cluster.Name}: {string.Join("; ", conditions)}";
    }

    TestCluster Named(string name) => ns.Cluster(name) with { IsSecured = true, Image = "localhost/modules/redis:8.8" };
}
