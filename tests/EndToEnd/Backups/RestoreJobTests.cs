using Slotwise.Data.Tests;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Backups;

public sealed class RestoreJobTests(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    /// <summary>A hash h with key metadata, which only servers can read.</summary>
    static readonly byte[] Unknown = [.. "REDIS0012"u8, 243, 0, 4, 1, 104, 1, 1, 102, 1, 118, 255, .. new byte[8]];

    [Fact]
    public async Task Killed_Jobs_operators_and_masters_cost_no_key_and_a_huge_value_fits_in_128_MiB()
    {
        const int Keys = 500_000;
        var ns = await CreateNamespaceAsync("killed");
        using var server = new StoreServer("rclone", $"{Kubernetes.OwnAddress()}");
        var (store, source, copy) = (await ConnectAsync(ns, server), ns.Cluster("orders"), ns.Cluster("copy"));
        await source.ApplyAsync(1, 0, $"backup: {{store: {store}}}", "config: {rdbcompression: 'no'}");
        await source.WaitUntilReadyAsync();
        for (var from = 0; from < Keys; from += 50_000)
        {
            await source.AskAllAsync(
                "EVAL", $"for i = {from + 1}, {from + 50_000} do redis.call('SET', i, redis.sha1hex(i)) end", "0");
        }

        await source.AskAllAsync("SETRANGE", "1", $"{256 << 20}", "end");
        await BackUpAsync(source, "large", "Running");
        await KillJobAndOperatorAsync(ns);
        Assert.Equal(Keys, (int)(await BackUpAsync(source, "large"))["keys"]!);
        await source.DeleteAsync();

        await copy.ApplyAsync(1, 1, "restoreFrom: {backup: large}");
        await copy.WaitForConditionAsync("Reconciling", "Restoring", "of 500,000 keys");
        var shown = Kubernetes.SlotwiseAsync("status", "copy", "-n", ns.Name);
        var refused = await copy.CliAsync(["-h", (await copy.AddressesAsync())[0], "GET", "2"]);
        await KillJobAndOperatorAsync(ns);
        await Kubernetes.LocalkubeAsync("kill", "copy-0-0", "-n", ns.Name);
        await copy.WaitUntilReadyAsync();

        Assert.Matches("of 500,000 keys and .* of .* are restored", (await shown).Output);
        Assert.Contains("NOAUTH", $"{refused}");
        Assert.Equal(Keys, await copy.CountKeysAsync());
        var address = (await copy.AddressesAsync())[0];
        Assert.Equal("end", (await copy.AskAsync(address, "-c", "GETRANGE", "1", $"{256 << 20}", "-1")).Trim());
    }

    [Fact]
    public async Task A_file_that_only_the_image_reads_comes_back_and_never_over_keys_on_volumes()
    {
        var ns = await CreateNamespaceAsync("files");
        using var server = new StoreServer("azurite", $"{Kubernetes.OwnAddress()}");
        var (store, cluster) = (await ConnectAsync(ns, server), ns.Cluster("orders") with { Image = "redis:8.8" });
        server.Open(prefix: "$(HOME) x").Write("dump.rdb", 0, file => file.Write(Unknown), default);
        string[] spec = ["storage: {size: 1Gi}", $"restoreFrom: {{store: {store}, files: [dump.rdb]}}"];
        await cluster.ApplyAsync(1, 0, spec[0], spec[1].Replace("dump", "dumb"));
        await cluster.WaitForConditionAsync("Stalled", "StoreRefused", "dumb.rdb");
        await cluster.ApplyAsync(1, 0, spec);
        await cluster.WaitUntilReadyAsync();
        Assert.Equal("v", (await cluster.AskAllAsync("HGET", "h", "f"))[0].Trim());

        // A transaction in the append-only file, which a closed server has to replay too.
        await cluster.AskAllAsync("EVAL", "redis.call('DEL', 'h') redis.call('SET', '{h}renamed', 1)", "1", "h");
        await cluster.DeleteAsync();
        await ns.KubectlAsync("wait", "pod/orders-0-0", "--for=delete", "--timeout=70s");
        await cluster.ApplyAsync(1, 0, [.. spec, $"backup: {{store: {store}}}"]);
        await cluster.WaitForConditionAsync("Restored", "KeysFound");
        await cluster.WaitUntilReadyAsync();

        Assert.Equal("{h}renamed", (await cluster.AskAllAsync("KEYS", "*"))[0].Trim());
        Assert.Equal(1, (int)(await BackUpAsync(cluster, "to-azure"))["keys"]!);
    }

    static async Task KillJobAndOperatorAsync(TestNamespace ns)
    {
        await ns.KubectlAsync("delete", "pods", "-l", "slotwise.dev/job", "--grace-period=1", "--wait=false");
        await ns.KubectlAsync("delete", "pods", "-l", "app.kubernetes.io/name=slotwise", "--wait=false");
    }

    internal static Task CreateSecretAsync(TestNamespace ns, StoreServer server) => ns.KubectlAsync(
    [
        "create", "secret", "generic", "store", "--from-literal=password=of-the-files",
        $"--from-file=ca.crt={server.Variables["AWS_CA_BUNDLE"]}",
        .. server.Variables.Select(variable => $"--from-literal={variable.Key}={variable.Value}"),
    ]);

    /// <returns>The store, for a spec.</returns>
    internal static async Task<string> ConnectAsync(TestNamespace ns, StoreServer server)
    {
        await server.StartAsync();
        await CreateSecretAsync(ns, server);
        var place = server.Scheme == "azure"
            ? "azure: {container: backups"
            : $"s3: {{bucket: backups, endpoint: '{server.Endpoint}', caSecret: {{name: store}}";
        return "{" + place + ", credentialsSecret: {name: store}}, prefix: $(HOME) x, encryptionSecret: {name: store}}";
    }
}
