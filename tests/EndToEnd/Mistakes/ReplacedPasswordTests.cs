using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>Passwords change, and containers restart from the files that their pods have at that moment.</summary>
public sealed class ReplacedPasswordTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Password = "of-the-clients";

    static readonly string[] Roles = ["operator", "replication"];

    const string Auth = """
        "auth": {"enabled": true, "passwordSecret": {"name": "application"}, "gracePeriod": "0s"}
        """;

    [Theory]
    [InlineData("redis:7.0")]
    [InlineData("valkey/valkey:9.1", Traits = ["Suite", "Matrix"])]
    public async Task The_own_passwords_are_replaced_under_load_although_the_operator_dies(string image)
    {
        var ns = await CreateNamespaceAsync("replaced", hasOperator: false);
        var first = await ns.StartOperatorAsync();
        var cluster = ns.Cluster("vault") with { Image = image, Password = Password };
        await ns.KubectlAsync("create", "secret", "generic", "application", $"--from-literal=password={Password}");
        await cluster.ApplyAsync(1, 1, Auth);
        await cluster.WaitUntilReadyAsync();
        var old = await Task.WhenAll(Roles.Select(role => ns.KubectlAsync(
            "get", "secret", "vault-credentials", "-o",
            $$$"""go-template={{index .data "{{{role}}}-password" | base64decode}}""")));
        var before = (await cluster.ProcessesAsync(), await CountSyncsAsync(cluster));

        await using (var load = await FullLoad.StartAsync(cluster, keys: 1000, rate: 50))
        {
            const string Edit = """
                {"stringData": {"operator-password": "new#operator\\$x\n",
                    "replication-password": "new#replication\\$x"}}
                """;
            await ns.KubectlAsync("patch", "secret", "vault-credentials", "-p", Edit);
            await cluster.WaitForConditionAsync("Reconciling", "ReplacingPasswords");
            first.Kill();
            await ns.StartOperatorAsync();
            foreach (var (role, password) in Roles.Zip(old))
            {
                await EventuallyAsync($"the old password of {role} is refused", async () =>
                    (await PingAsync(cluster, role, password)).FirstOrDefault(answer => !answer.Contains("WRONGPASS")));
                Assert.All(await PingAsync(cluster, role, $"new#{role}\\$x"), answer => Assert.Equal("PONG", answer));
            }

            (await load.StopAsync()).AssertNothingWasNoticed();
        }

        Assert.Equal(before, (await cluster.ProcessesAsync(), await CountSyncsAsync(cluster)));
        Assert.DoesNotContain(await cluster.EventsAsync(), line => line.Contains("NotReady"));

        // A link that breaks now comes back, and the hook and the next pod log in.
        await cluster.AskAllAsync("CLIENT", "KILL", "TYPE", "replica");
        await EventuallyAsync("the replica is back", async () =>
            string.Concat(await cluster.AskAllAsync("INFO", "replication")) is var info
            && info.Contains("state=online") ? null : info);
        var keys = await cluster.CountKeysAsync();
        await ns.KubectlAsync("delete", "pod", (string)(await cluster.GetAsync())["status"]!["shards"]![0]!["master"]!);
        await cluster.WaitUntilShapedAsync(1, 1, Patience);
        Assert.Equal(keys, await cluster.CountKeysAsync());
    }

    [Fact]
    public async Task A_server_that_restarts_right_after_its_first_password_comes_up_with_it()
    {
        var ns = await CreateNamespaceAsync("first", hasOperator: false);
        var manager = await ns.StartOperatorAsync();
        var cluster = ns.Cluster("vault");
        await ns.KubectlAsync("create", "secret", "generic", "application", $"--from-literal=password={Password}");
        await cluster.ApplyAsync(1, 0);
        await cluster.WaitUntilReadyAsync();
        var processes = await cluster.ProcessesAsync();

        await cluster.ChangeAsync(Auth);
        await EventuallyAsync("the server demands the password", async () =>
            await PingAsync(cluster) is [var answer] && answer.Contains("NOAUTH") ? null : "it does not");
        manager.Kill();
        await Kubernetes.LocalkubeAsync("kill", "vault-0-0", "-n", ns.Name);

        await EventuallyAsync("the server is back", async () =>
            await cluster.ProcessesAsync() != processes && await PingAsync(cluster) is [var answer]
            && (answer == "PONG" || answer.Contains("NOAUTH")) ? null : "it is not");
        Assert.Contains("NOAUTH", Assert.Single(await PingAsync(cluster)));
    }

    /// <summary>How often replicas have connected: a link that breaks adds one.</summary>
    static async Task<string> CountSyncsAsync(TestCluster cluster) => string.Concat(
        from info in await cluster.AskAllAsync("INFO", "stats")
        from line in info.Split('\n')
        where line.StartsWith("sync_", StringComparison.Ordinal)
        select line);

    static async Task<IReadOnlyList<string>> PingAsync(TestCluster cluster, string? role = null, string password = "")
    {
        string[] login = role is null ? [] : ["--no-auth-warning", "--user", $"slotwise-{role}", "--pass", password];
        var answers = await Task.WhenAll((await cluster.AddressesAsync())
            .Select(address => Command.RunAsync("redis-cli", ["-h", address, .. login, "PING"])));
        return [.. answers.Select(answer => $"{answer.Errors}{answer.Output}".Trim())];
    }
}
