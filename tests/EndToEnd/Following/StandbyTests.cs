using System.Net;
using System.Text.RegularExpressions;
using Slotwise.Applications;
using Slotwise.Data.Tests.Following;
using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Following;

public sealed class StandbyTests(KubernetesFixture kubernetes) : FollowTest(kubernetes)
{
    const int FirstPort = 31500;

    [Fact]
    public async Task A_cluster_follows_another_by_name_through_kills_scaling_an_update_and_a_backup()
    {
        var ns = await CreateNamespaceAsync("by-name");
        var source = ns.Cluster("old") with { IsSecured = true, Image = "redis:8.8" };
        var copy = ns.Cluster("orders") with { IsSecured = true, Image = "valkey/valkey:9.1" };
        var follow = $"follow: {{cluster: old, tls: {{certificateSecret: {{name: {source.TlsSecret}}} }} }}";
        string[] spec = ["storage: {size: 1Gi}", "config: {maxmemory-policy: allkeys-lru}", BackupTest.ToClaim];
        await source.ApplyAsync(2, 1);
        await copy.ApplyAsync(1, 1, [.. spec, follow]);
        await BackupTest.CreateClaimAsync(copy);
        await source.WaitUntilReadyAsync();
        await using var client = await ConnectAsync(source);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));
        await copy.WaitForConditionAsync("Following", "Streaming");
        await copy.WaitUntilShapedAsync(1, 1, Patience);
        Assert.All(await copy.AskAllAsync("INFO", "memory"), info => Assert.Contains("policy:noeviction", info));

        await ns.KubectlAsync("delete", "pods", "-l", "slotwise.dev/follower", "--grace-period=0", "--force");
        await Kubernetes.LocalkubeAsync("kill", "orders-0-0", "-n", ns.Name);
        await copy.ApplyAsync(2, 1, [.. spec, follow, "resources: {limits: {memory: 400Mi}}"]);
        await copy.WaitUntilShapedAsync(2, 1, Patience);
        await source.ChangeAsync("\"shards\": 1");
        await source.WaitUntilShapedAsync(1, 1, Patience);
        Assert.InRange((int)(await BackupTest.BackUpAsync(copy, "standby"))["keys"]!, 80, 120);
        await SlotwiseAsync(copy, "compare");

        await copy.ChangeAsync("\"follow\": null");
        await copy.WaitForConditionAsync("Stalled", "FollowRemoved");
        await SwitchOverAsync(copy, writer, () => copy.ChangeAsync($$"""
            "follow": {"cluster": "old", "promote": "CloseSource",
                "tls": {"certificateSecret": {"name": "old-certificate"} } }
            """));
        await source.WaitForConditionAsync("ReadOnly", "HandedOver");
        await SlotwiseAsync(copy, "compare");
        await copy.ChangeAsync("\"follow\": null");
        await ns.KubectlAsync("wait", "deployment/orders-slotwise-follower", "--for=delete", "--timeout=80s");
        Assert.Equal(2 * CountingWriter.Lanes, await copy.CountKeysAsync());
        Assert.False(await TakesWritesAsync(client));
    }

    [Fact]
    public async Task Fenced_clusters_scale_back_up_follow_and_switch_over()
    {
        const string Fast = "recovery: {nodeLoss: Fast}";
        const string Apart = "scheduling: {hosts: Required}";
        var ns = await CreateNamespaceAsync("fenced");
        var source = ns.Cluster("old") with { Image = "redis:8.8" };
        var copy = ns.Cluster("orders") with { IsSecured = true, Image = "valkey/valkey:9.1" };
        await source.ApplyAsync(1, 1, Fast, Apart, BackupTest.ToClaim);
        await copy.ApplyAsync(1, 1, Fast, Apart, "follow: {cluster: old}");
        await BackupTest.CreateClaimAsync(source);
        await source.WaitForConditionAsync("Fenced", "Fenced");
        await using var client = await ConnectAsync(source);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));
        await source.ChangeAsync("\"shards\": 2");
        await source.WaitUntilShapedAsync(2, 1, Patience);
        await source.WaitForConditionAsync("Fenced", "Fenced");
        await copy.WaitForConditionAsync("Following", "Streaming");
        await copy.WaitForConditionAsync("Fenced", "Fenced");

        Assert.True((bool)(await BackupTest.BackUpAsync(source, "fenced"))["consistent"]!);

        // The condition may have described the time before the scaling, after which the follower copies again.
        await copy.WaitForConditionAsync("Following", "Streaming");
        await SwitchOverAsync(copy, writer, () => SlotwiseAsync(copy, "promote"));

        await source.WaitForConditionAsync("ReadOnly", "HandedOver");
        await source.WaitForConditionAsync("Fenced", "Fenced");
        Assert.False(await TakesWritesAsync(client));
    }

    [Fact]
    public async Task Own_keys_need_an_approval_and_a_source_that_is_gone_needs_force()
    {
        var ns = await CreateNamespaceAsync("force");
        var (source, copy) = (ns.Cluster("old"), ns.Cluster("orders"));
        await source.ApplyAsync(1, 0);
        await copy.ApplyAsync(1, 0, "storage: {size: 1Gi}");
        await Task.WhenAll(source.WaitUntilReadyAsync(), copy.WaitUntilReadyAsync());
        await Task.WhenAll(source.WriteKeysAsync(10), copy.WriteKeysAsync(30));
        await using var client = await ConnectAsync(copy);

        await copy.ChangeAsync("\"follow\": {\"cluster\": \"odl\"}");
        await copy.WaitForConditionAsync("Stalled", "NotFollowing", "spec.readOnly");
        Assert.True(await TakesWritesAsync(client));
        await copy.ChangeAsync("\"readOnly\": true");
        await copy.WaitForConditionAsync("Stalled", "SourceRefused", "odl");
        await copy.ChangeAsync("\"follow\": {\"cluster\": \"old\"}");
        await copy.WaitForConditionAsync("Stalled", "TargetHasKeys", "has 30 keys");
        var approval = Regex.Match((await copy.ConditionsAsync())["Stalled"].Message, @"slotwise.dev/[-\w=]+").Value;
        await ns.KubectlAsync("annotate", "rdc/orders", approval);
        await copy.WaitForConditionAsync("Following", "Streaming");

        // One value that is larger than the follower's memory, and writes that the append-only file has as
        // transactions.
        await source.AskAllAsync("CONFIG", "SET", "rdbcompression", "no");
        await source.AskAllAsync("SETRANGE", "huge", $"{300 << 20}", "end");
        await source.AskAllAsync("COPY", "huge", "{huge}copy", "DB", "0");
        await SlotwiseAsync(copy, "compare");
        await source.AskAllAsync("DEL", "huge", "{huge}copy");
        await source.WriteKeysAsync(20);
        await SlotwiseAsync(copy, "compare");
        await Kubernetes.LocalkubeAsync("kill", "old-0-0", "-n", ns.Name);
        await copy.WaitForConditionAsync("Stalled", "SourceLostKeys");
        await source.DeleteAsync();
        await copy.ChangeAsync("\"paused\": true");
        await ns.KubectlAsync("delete", "pod/orders-0-0");
        await EventuallyAsync("a restarted server serves reads without the operator", async () =>
            await copy.AddressesAsync() is [var address]
            && (await copy.CliAsync(["-h", address, "GET", "key:19"], seconds: 5)).Output == "value:19\n"
                ? null : "no");
        Assert.Contains("NOPERM", $"{await copy.CliAsync(["-h", (await copy.AddressesAsync())[0], "DEL", "a"])}");
        await copy.ChangeAsync("\"paused\": false");

        // The reason changes when the kubelet takes the deleted source's Secret from the follower.
        await EventuallyAsync("the source is missed", async () =>
            (await copy.ConditionsAsync())["Following"].Reason is "SourceUnreachable" or "SourceRefused" ? null : "no");

        Assert.Contains("--force", (await Kubernetes.SlotwiseAsync("promote", "orders", "-n", ns.Name)).Errors);
        Assert.Matches("writes after .* may be lost", await SlotwiseAsync(copy, "promote", "--force"));
        await EventuallyAsync("the notes are gone", async () =>
            await copy.CountKeysAsync() is not 20 and var n ? $"{n}" : null);
        await copy.WriteKeysAsync(1);

        await source.ApplyAsync(1, 0);
        await source.WaitForConditionAsync("ReadOnly", "HandedOver");
    }

    [Fact]
    public async Task Writes_to_the_source_after_a_forced_switchover_are_reported_and_never_blocked()
    {
        var ns = await CreateNamespaceAsync("cloned");
        var (source, copy) = (ns.Cluster("old"), ns.Cluster("orders"));
        await copy.ApplyAsync(1, 0, "follow: {cluster: old}");
        await source.ApplyAsync(1, 0);
        await copy.WaitForConditionAsync("Following", "Streaming");
        await using var client = await ConnectAsync(source);
        await using var writer = new CountingWriter(command => client.ExecuteAsync(command));

        await SlotwiseAsync(copy, "promote", "--force");

        await copy.WaitForConditionAsync("Following", "PromotedByForce", "the source counted new writes");
        Assert.True(await TakesWritesAsync(client));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_former_primary_without_volumes_stays_closed_as_long_as_its_successor_lives(bool isElsewhere)
    {
        var ns = await CreateNamespaceAsync("again");
        var source = ns.Cluster("old");
        var copy = (isElsewhere ? await CreateNamespaceAsync("elsewhere") : ns).Cluster("orders");
        await copy.ApplyAsync(1, 0, isElsewhere ? $"follow: {{address: old.{ns.Name}.svc}}" : "follow: {cluster: old}");
        await source.ApplyAsync(1, 0);
        await copy.WaitForConditionAsync("Following", "Streaming");
        await SlotwiseAsync(copy, "promote");
        await source.WaitForConditionAsync("ReadOnly", "HandedOver");

        await source.DeleteAsync();
        await source.ApplyAsync(1, 0);

        await source.WaitUntilReadyAsync();
        await source.WaitForConditionAsync("ReadOnly", "HandedOver");
        await using var client = await ConnectAsync(source);
        Assert.False(await TakesWritesAsync(client));

        await copy.DeleteAsync();
        await source.DeleteAsync();
        if (isElsewhere)
        {
            await Kubernetes.KubectlAsync("delete", "configmap", "old-slotwise-handover", "-n", ns.Name);
        }

        await source.ApplyAsync(1, 0);
        await source.WaitUntilReadyAsync();
        await source.WriteKeysAsync(1);
    }

    [Fact]
    public async Task A_former_primary_that_is_recreated_without_any_mark_is_closed_once_by_its_successor()
    {
        var ns = await CreateNamespaceAsync("unmarked");
        var other = await CreateNamespaceAsync("successor");
        var (source, copy) = (ns.Cluster("old"), other.Cluster("orders"));
        await copy.ApplyAsync(1, 0, $"follow: {{address: old.{ns.Name}.svc}}");
        await source.ApplyAsync(1, 0);
        await copy.WaitForConditionAsync("Following", "Streaming");
        await SlotwiseAsync(copy, "promote");
        await source.WaitForConditionAsync("ReadOnly", "HandedOver");

        await source.DeleteAsync();
        await ns.KubectlAsync("delete", "configmap", "old-slotwise-handover");
        await source.ApplyAsync(1, 0);

        await source.WaitForConditionAsync("ReadOnly", "HandedOver");
        await copy.WaitForConditionAsync("Following", "Promoted", "the source was recreated");
        await using var client = await ConnectAsync(source);
        Assert.False(await TakesWritesAsync(client));
        await copy.WriteKeysAsync(1);

        var reopen = Regex.Match((await source.ConditionsAsync())["ReadOnly"].Message, @"slotwise.dev/[-\w=]+").Value;
        await ns.KubectlAsync("annotate", "rdc/old", reopen);
        await EventuallyAsync("the source takes writes", async () => await TakesWritesAsync(client) ? null : "no");
        await other.KubectlAsync("delete", "pods", "-l", "slotwise.dev/follower");
        for (var end = DateTime.UtcNow.AddSeconds(15); DateTime.UtcNow < end; await Task.Delay(20))
        {
            Assert.True(await TakesWritesAsync(client));
        }
    }

    [Fact]
    public async Task A_standby_in_a_second_Kubernetes_takes_over_and_hands_back()
    {
        await ControlSecondAsync("down");
        try
        {
            await ControlSecondAsync("up");
            await using var second = new KubernetesFixture("/var/cache/slotwise/clusters/standby/kubeconfig");
            await second.InitializeAsync();
            var (here, there) = (await CreateNamespaceAsync("west"), await TestNamespace.CreateAsync(second, "east"));
            await GoThereAndBackAsync(here.Cluster("orders"), there.Cluster("orders"));
        }
        finally
        {
            await ControlSecondAsync("down");
        }
    }

    static async Task GoThereAndBackAsync(TestCluster west, TestCluster east)
    {
        await west.ApplyAsync(2, 1, Access(east));
        await east.ApplyAsync(1, 1, Access(west), Follow(east));
        SlowLink[] links = [.. await LinkAsync(east, west), .. await LinkAsync(west, east)];
        await west.WaitUntilReadyAsync();
        await using ApplicationClient ofWest = await ConnectAsync(west);
        await using var first = new CountingWriter(command => ofWest.ExecuteAsync(command));
        await east.WaitForConditionAsync("Following", "Streaming");

        Array.ForEach(links, link => link.IsCut = true);
        await east.WaitForConditionAsync("Following", "SourceUnreachable", "has all writes until");
        Array.ForEach(links, link => link.IsCut = false);
        await east.WaitForConditionAsync("Following", "Streaming");
        Assert.DoesNotContain("copied again", (await east.ConditionsAsync())["Following"].Message);
        await SwitchOverAsync(east, first, () => SlotwiseAsync(east, "promote"));

        await using var ofEast = await ConnectAsync(east);
        await ofEast.ExecuteAsync([.. CountingWriter.Keys.Select(key => new RedisCommand("DEL", key))]);
        await using var second = new CountingWriter(command => ofEast.ExecuteAsync(command));
        await west.ApplyAsync(2, 1, Access(east), "readOnly: true", Follow(west));
        await west.WaitForConditionAsync("Following", "Streaming");
        await east.ChangeAsync("\"readOnly\": true");
        await east.WaitForConditionAsync("ReadOnly", "Requested");
        await SwitchOverAsync(west, second, () => SlotwiseAsync(west, "promote"));
        await SlotwiseAsync(west, "compare");

        await east.ChangeAsync("\"follow\": {\"promote\": null}");
        await east.WaitForConditionAsync("Following", "Streaming");
        await Task.WhenAll(links.Select(link => link.DisposeAsync().AsTask()));

        static string Access(TestCluster user) =>
            $"access: {{type: NodePort, firstNodePort: {FirstPort}, hostname: '{user.Kubernetes.OwnAddress()}'}}";

        static string Follow(TestCluster user) => $"follow: {{address: '{user.Kubernetes.OwnAddress()}:{FirstPort}'}}";
    }

    /// <summary>One Kubernetes reaches the other's node ports only through this machine, 40 ms away.</summary>
    static async Task<IEnumerable<SlowLink>> LinkAsync(TestCluster from, TestCluster to)
    {
        var host =
            await to.Kubernetes.KubectlAsync("get", "nodes", "-o=jsonpath={.items[0].status.addresses[0].address}");
        return Enumerable.Range(FirstPort, 13).Select(port =>
            new SlowLink(new(host, port), new IPEndPoint(from.Kubernetes.OwnAddress(), port))
            {
                Delay = TimeSpan.FromMilliseconds(40),
            });
    }

    static async Task ControlSecondAsync(string action)
    {
        var result = await Command.RunAsync(
            "env", ["NAME=standby", "NODES=1", "IMAGES=redis:7.0", $"{Repository.Root}/build/cluster.sh", action]);
        Assert.True(result.ExitCode == 0, $"{result}");
    }
}
