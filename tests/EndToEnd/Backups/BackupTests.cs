using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Scaling;

namespace Slotwise.EndToEnd.Backups;

public sealed class BackupTests(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_secured_cluster_is_backed_up_under_load_and_comes_back_in_Valkey()
    {
        var ns = await CreateNamespaceAsync("backup");
        var source = ns.Cluster("orders") with { IsSecured = true };
        await source.ApplyAsync(3, 1);
        await source.WaitUntilReadyAsync();
        await using var keys = new Dataset(source, 5000);
        await keys.WriteAsync();
        var processes = await source.ProcessesAsync();

        await BackUpAsync(source, "first", "Pending", "has no store");
        await source.ApplyAsync(3, 1, ToClaim);
        await BackUpAsync(source, "first", "Pending", "\"backups\" not found");
        await CreateClaimAsync(source);
        await BackUpAsync(source, "first");
        Assert.Matches(@"first +orders +Completed +true +5000 +\S+ KiB +\d+s", await ns.KubectlAsync("get", "rdb"));
        await using (var load = await FullLoad.StartAsync(source, keys: 1000, rate: 100))
        {
            await BackUpAsync(source, "second");
            (await load.StopAsync()).AssertNothingWasNoticed();
        }

        Assert.Equal(processes, await source.ProcessesAsync());
        Assert.Contains(
            "with its namespace", (await Kubernetes.SlotwiseAsync("doctor", "orders", "-n", ns.Name)).Output);
        await source.DeleteAsync();
        var copy = ns.Cluster("copy") with { IsSecured = true, Image = "valkey/valkey:9.1" };
        await copy.ApplyAsync(1, 1, "restoreFrom: {backup: frist}");
        await copy.WaitForConditionAsync("Stalled", "NoSuchBackup", "frist");
        await copy.ApplyAsync(1, 1, "restoreFrom: {backup: first}");
        await copy.WaitUntilReadyAsync();

        await using var restored = new Dataset(copy, 5000);
        await restored.AssertThereAsync();
    }

    [Fact]
    public async Task A_schedule_keeps_the_last_backup_also_when_the_volume_is_full()
    {
        var ns = await CreateNamespaceAsync("schedule");
        var cluster = ns.Cluster("orders");
        await CreateClaimAsync(cluster, "1Mi", "sized");
        await cluster.ApplyAsync(
            1, 0, $"backup: {{store: {Claim}, schedule: '* * * * *', timeZone: Asia/Tokyo, keep: {{last: 1}} }}");
        await BackUpAsync(cluster, "early");
        await BackUpAsync(cluster, "early", "Expired");
        await cluster.ChangeAsync("\"backup\": {\"schedule\": null}");
        await cluster.WriteKeysAsync(10);
        await BackUpAsync(cluster, "good");

        await cluster.AskAllAsync("EVAL", "for i = 1, 1e5 do redis.call('RPUSH', 'l', redis.sha1hex(i)) end", "1", "l");
        await BackUpAsync(cluster, "full", "StoreRefused", "No space left");

        await ns.KubectlAsync("delete", "redisbackups", "--all");
        var copy = ns.Cluster("copy");
        await copy.ApplyAsync(1, 0, $"restoreFrom: {{store: {Claim}, id: latest}}");
        await copy.WaitUntilReadyAsync();
        Assert.Equal(10, await copy.CountKeysAsync());
    }

    [Fact]
    public async Task Commands_make_list_verify_and_import_a_backup()
    {
        var ns = await CreateNamespaceAsync("commands");
        var (cluster, folder) = (ns.Cluster("orders"), Path.Combine(Kubernetes.Directory, "my backups"));
        await cluster.ApplyAsync(2, 0);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(100);

        var made = await SlotwiseAsync("-n", ns.Name, "backup", "create", "orders", "--to", folder, "-o", "json");
        var id = $"{JsonNode.Parse(made)!["id"]}";
        await cluster.AskAllAsync("FLUSHALL");

        Assert.Contains(id, await SlotwiseAsync("backup", "list", folder));
        Assert.Contains("100 keys", await SlotwiseAsync("backup", "verify", folder));
        Assert.Contains(
            "imported 100 keys", await SlotwiseAsync("import", "orders", $"{folder}/{id}", "-n", ns.Name));
        Assert.Equal(100, await cluster.CountKeysAsync());
    }
}
