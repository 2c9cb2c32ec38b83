using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Plans;

/// <summary>What <c>slotwise plan</c> and <c>slotwise doctor</c> warn of, on real servers.</summary>
public sealed class WarningTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string User = "users: [{name: cart, passwordSecrets: [{name: login}], rules: '~cart:* +get'}]";
    const string Label = "commonLabels: {team: shop}";

    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("redis:8.8")]
    [InlineData("valkey/valkey:9.1")]
    public async Task What_was_made_by_hand_is_named_before_a_restart_loses_it(string image)
    {
        var ns = await CreateNamespaceAsync("by-hand");
        var cluster = ns.Cluster("orders") with { Image = image };
        await ns.KubectlAsync("create", "secret", "generic", "login", "--from-literal=password=one");
        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        Assert.DoesNotContain("by hand", await DoctorAsync(cluster));
        await cluster.ApplyAsync(1, 1, User);
        await EventuallyAsync("every server has the user of the spec", async () =>
            (await cluster.AskAllAsync("ACL", "USERS")).FirstOrDefault(users => !users.Contains("cart")));
        Assert.DoesNotContain("by hand", await DoctorAsync(cluster));

        await cluster.AskAllAsync("ACL", "SETUSER", "reports", "on", ">two", "~*", "+get");
        await cluster.AskAllAsync("CONFIG", "SET", "slowlog-max-len", "999");

        Assert.DoesNotContain("by hand", $"{await PlanAsync(cluster, User, "config: {hz: 20}")}");
        Assert.All([$"{await PlanAsync(cluster, User, Label)}", await DoctorAsync(cluster)], output =>
        {
            Assert.Contains("user reports was created by hand on orders-0-0, orders-0-1", output);
            Assert.Contains("slowlog-max-len was set by hand", output);
            Assert.Equal(2, output.Split("by hand").Length - 1);
        });

        await cluster.ApplyAsync(1, 1, User, Label);
        await cluster.WaitUntilShapedAsync(1, 1, Patience);
        Assert.All(await cluster.AskAllAsync("ACL", "USERS"), users => Assert.DoesNotContain("reports", users));
        var settings = await cluster.AskAllAsync("CONFIG", "GET", "slowlog-max-len");
        Assert.All(settings, setting => Assert.DoesNotContain("999", setting));
    }

    [Fact]
    public async Task Missing_objects_are_named_for_a_new_and_for_an_existing_cluster()
    {
        Kubernetes.SkipUnlessLocal("its StorageClasses");
        const string Backup = "backup: {store: {volume: {claimName: backups}}}";
        const string Storage = "storage: {size: 1Gi, storageClassName: absent}";
        var cluster = (await CreateNamespaceAsync("missing")).Cluster("orders");
        string[] classes = ["scheduling: {priorityClassName: high}", "podTemplate: {spec: {runtimeClassName: fast}}"];

        Assert.Equal(
            "changes: StorageClass/absent PriorityClass/high RuntimeClass/fast Secret/login "
            + "PersistentVolumeClaim/backups",
            Summarize(await PlanAsync(cluster, [Storage, User, Backup, .. classes])));
        Assert.Equal("changes: ", Summarize(await PlanAsync(cluster, "storage: {size: 1Gi, storageClassName: zonal}")));

        await cluster.ApplyAsync(1, 1);
        await cluster.WaitUntilReadyAsync();
        Assert.Equal("changes: PersistentVolumeClaim/backups", Summarize(await PlanAsync(cluster, Backup)));
        Assert.Equal("refused: Secret/login", Summarize(await PlanAsync(cluster, User)));
        Assert.Equal("refused: StorageClass/absent", Summarize(await PlanAsync(cluster, Storage)));
        Assert.Equal("nothing: ", Summarize(await PlanAsync(cluster, "restoreFrom: {backup: deleted}")));
        var withClass = $"{cluster.Manifest(1, 1, Storage)}---\n{{kind: StorageClass, metadata: {{name: absent}}}}";
        Assert.Equal("changes: ", Summarize(await PlanFileAsync(withClass)));

        static string Summarize(JsonNode plan) =>
            $"{plan["result"]}: {string.Join(' ', plan["missing"]!.AsArray().Select(one => one!["object"]))}";
    }

    static Task<JsonNode> PlanAsync(TestCluster cluster, params string[] spec) =>
        PlanFileAsync(cluster.Manifest(1, 1, spec));

    static async Task<JsonNode> PlanFileAsync(string manifest)
    {
        var result = await Command.RunAsync(KubernetesFixture.Program, ["plan", "-f", "-", "-o", "json"], manifest);
        Assert.True(result.Errors == "", $"{result}");
        return JsonNode.Parse(result.Output)!;
    }

    async Task<string> DoctorAsync(TestCluster cluster)
    {
        var result = await Kubernetes.SlotwiseAsync("doctor", cluster.Name, "-n", cluster.Namespace);
        Assert.True(result.Errors == "", $"{result}");
        return result.Output;
    }
}
