using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Backups;

/// <summary>A cluster that is lost again, while its manifest still names the source of the first recovery.</summary>
public sealed class SecondRecoveryTests(KubernetesFixture kubernetes) : RecoveryTest(kubernetes)
{
    const string SecondClaim = "{volume: {claimName: second}}";

    [Fact]
    public async Task A_recovery_has_the_result_of_an_exact_restore_and_the_writes_since_an_earlier_recovery()
    {
        const string KeepsOne = $"store: {Claim}, keep: {{last: 1}}";
        var cluster = await StartAsync("right-keys", KeepsOne);
        await SendAsync(cluster, "SET", "cart:1", "good");
        var id = $"{(await BackUpAsync(cluster, "good"))["id"]}";
        await SendAsync(cluster, "SET", "cart:1", "damaged");
        await SendAsync(cluster, "SET", "order:1", "new");
        await TypeAsync($"slotwise restore orders -n {cluster.Namespace} --id {id} --keys 'cart:*' --mode Exact --yes");

        await RecreateAsync(cluster, KeepsOne, $"store: {Claim}, id: latest");
        await AssertRestoredAsync(cluster, ("cart:1", "good"), ("order:1", "new"));

        // The backup after the restore has not pushed out its source.
        await RecreateAsync(cluster, KeepsOne, $"store: {Claim}, id: {id}");
        await AssertRestoredAsync(cluster, ("cart:1", "good"));
        await SendAsync(cluster, "SET", "order:1", "later");
        await BackUpAsync(cluster, "later");
        await RecreateAsync(cluster, KeepsOne, $"store: {Claim}, id: {id}");
        var remedy = await AwaitRemedyAsync(cluster, "RecoveryNeedsApproval", "a store and (time: latest)");
        await ApplyAsync(cluster, KeepsOne, $"store: {Claim}, {remedy}");
        await AssertRestoredAsync(cluster, ("cart:1", "good"), ("order:1", "later"));
    }

    [Theory]
    [InlineData("{volume: {claimName: backups}, prefix: recovered}")]
    [InlineData(SecondClaim)]
    public async Task A_cluster_that_backs_up_elsewhere_since_its_recovery_keeps_its_writes(string newStore)
    {
        const string FirstStore = "store: {volume: {claimName: backups}, prefix: first}";
        var cluster = await StartAsync("other-store", FirstStore);
        await CreateClaimAsync(cluster, name: "second");
        await SendAsync(cluster, "SET", "month", "January");
        await BackUpAsync(cluster, "january");
        await RecreateAsync(cluster, $"store: {newStore}", $"{FirstStore}, id: latest");
        await AssertRestoredAsync(cluster, ("month", "January"));
        await SendAsync(cluster, "SET", "month", "June");
        await BackUpAsync(cluster, "june");

        await RecreateAsync(cluster, $"store: {newStore}", $"{FirstStore}, id: latest");

        var remedy = await AwaitRemedyAsync(cluster, "RecoveryNeedsApproval", "only that store, (.*?: latest)");
        await ApplyAsync(cluster, $"store: {newStore}", $"store: {newStore}, {remedy.Replace(" and", ",")}");
        await AssertRestoredAsync(cluster, ("month", "June"));
    }

    [Fact]
    public async Task A_restore_that_cannot_mount_the_cluster_s_own_store_says_how_to_do_without_it()
    {
        var cluster = await StartAsync("no-own-store", $"store: {Claim}");
        await SendAsync(cluster, "SET", "month", "January");
        await BackUpAsync(cluster, "january");

        await RecreateAsync(cluster, $"store: {SecondClaim}", $"store: {Claim}, id: latest");

        var field = await AwaitRemedyAsync(cluster, "JobFailed", @"also mounts PVC second, .* remove spec\.(\w+) ");
        await cluster.ChangeAsync($"\"{field}\": null");
        await AssertRestoredAsync(cluster, ("month", "January"));
    }

    static Task ApplyAsync(TestCluster cluster, string backup, string source) =>
        cluster.ApplyAsync(1, 0, $"backup: {{{backup}}}", $"restoreFrom: {{{source}}}");

    static async Task RecreateAsync(TestCluster cluster, string backup, string source)
    {
        await cluster.DeleteAsync();
        await ApplyAsync(cluster, backup, source);
    }

    static async Task<string> AwaitRemedyAsync(TestCluster cluster, string reason, string pattern)
    {
        await cluster.WaitForConditionAsync("Stalled", reason);
        return Find(pattern, (await cluster.ConditionsAsync())["Stalled"].Message);
    }

    static async Task AssertRestoredAsync(TestCluster cluster, params (string Key, string Value)[] expected)
    {
        await cluster.WaitForConditionAsync("Restored", "Restored");
        await cluster.WaitUntilReadyAsync();
        foreach (var (key, value) in expected)
        {
            Assert.Equal(value, await SendAsync(cluster, "GET", key));
        }
    }

    async Task<TestCluster> StartAsync(string name, string backup)
    {
        var cluster = (await CreateNamespaceAsync(name)).Cluster("orders");
        await CreateClaimAsync(cluster);
        await cluster.ApplyAsync(1, 0, $"backup: {{{backup}}}");
        await cluster.WaitUntilReadyAsync();
        return cluster;
    }
}
