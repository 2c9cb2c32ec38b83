using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Ledger;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Access;

/// <summary>Passwords and users of a running cluster.</summary>
public sealed class PasswordTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string First = "first #1 > 'pass\"word'";
    const string Second = "zweites Paßwort 2";
    const string SecretName = "application";

    [Fact]
    public async Task A_password_is_switched_on_replaced_and_switched_off_while_applications_write()
    {
        var ns = await CreateNamespaceAsync("access");
        var cluster = ns.Cluster("vault");
        await cluster.ApplyAsync(3, 1);
        await SetPasswordAsync(ns, First);
        await cluster.WaitUntilReadyAsync();
        var pods = await cluster.ProcessesAsync();
        await using (var load = await FullLoad.StartAsync(cluster with { Password = First }))
        {
            await cluster.ChangeAsync($$"""
                "auth": {"enabled": true, "passwordSecret": {"name": "{{SecretName}}"}, "gracePeriod": "5s"}
                """);
            await EventuallyAsync("clients need the password", async () =>
                (await cluster.ConditionsAsync()).GetValueOrDefault("PasswordRequired") is { Reason: "Required" } ? null : string.Join("; ", (await cluster.ConditionsAsync()).Values));
            Assert.All(await AskAsync(cluster, password: null), answer => Assert.StartsWith("NOAUTH", answer, StringComparison.Ordinal));
            Assert.All(await AskAsync(cluster, First), answer => Assert.Equal("PONG", answer));

            await cluster.ChangeAsync("""
                "auth": {"gracePeriod": "1h"}
                """);
            await SetPasswordAsync(ns, Second);
            await EventuallyAsync("the new password is valid", async () => string.Join(' ', await AskAsync(cluster, Second)) is var answers && answers.Split(' ').All(answer => answer == "PONG") ? null : answers);
            Assert.All(await AskAsync(cluster, First), answer => Assert.Equal("PONG", answer));

            await cluster.ChangeAsync("""
                "auth": {"enabled": false}
                """);
            await EventuallyAsync("clients need no password", async () => string.Join(' ', await AskAsync(cluster, password: null)) is var answers && answers.Split(' ').All(answer => answer == "PONG") ? null : answers);
            (await load.StopAsync()).AssertNothingWasNoticed();
        }

        Assert.Equal(pods, await cluster.ProcessesAsync());
        await AssertNotToldAsync(ns, First, Second);
    }

    [Fact]
    [Trait("Suite", "Cluster")]
    public async Task A_user_may_do_what_its_rules_say_and_bad_rules_concern_nobody_else()
    {
        var ns = await CreateNamespaceAsync("users");
        var cluster = ns.Cluster("vault");
        await SetPasswordAsync(ns, First);
        await cluster.ApplyAsync(
            3,
            1,
            "auth: {enabled: true}",
            "users:",
            $$"""- {name: reader, passwordSecrets: [{name: {{SecretName}}}], rules: "~orders:* +@read"}""",
            $$"""- {name: wrong, passwordSecrets: [{name: {{SecretName}}}], rules: "~* +no-such-command"}""");
        await cluster.WaitForConditionAsync("Stalled", "BadUser", "spec.users[wrong].rules");
        await cluster.WaitForConditionAsync("Stalled", "BadUser", "'+no-such-command': Unknown command");

        await cluster.WaitUntilReadyAsync();
        Assert.All(await AskAsync(cluster, password: null), answer => Assert.StartsWith("NOAUTH", answer, StringComparison.Ordinal));
        Assert.All(await AskAsync(cluster, First, "reader", "GET", "other"), answer => Assert.StartsWith("NOPERM", answer, StringComparison.Ordinal));
        Assert.All(await AskAsync(cluster, First, "reader", "GET", "orders:1"), answer => Assert.DoesNotContain("NOPERM", answer, StringComparison.Ordinal));
        Assert.All(await AskAsync(cluster, First, "wrong"), answer => Assert.Contains("WRONGPASS", answer, StringComparison.Ordinal));

        var check = await Kubernetes.SlotwiseAsync("check", cluster.Name, "--namespace", ns.Name, "--keys", "1000");
        Assert.True(check.ExitCode == 0, check.ToString());
        await AssertNotToldAsync(ns, First, await ns.KubectlAsync("get", "secret", "vault-auth", "-o", "go-template={{.data.password | base64decode}}"));
    }

    /// <summary>Looks for the beginning of each password: YAML and JSON may escape the rest.</summary>
    static async Task AssertNotToldAsync(TestNamespace ns, params string[] passwords)
    {
        var told = await ns.KubectlAsync("get", "events,configmaps,rdc,statefulsets,pods,services", "-o", "yaml")
            + await ns.KubectlAsync("logs", "-l", "app.kubernetes.io/name", "--tail=-1");
        Assert.All(passwords, password => Assert.DoesNotContain(password[..8], told, StringComparison.Ordinal));
    }

    /// <summary>What every server answers over a new connection.</summary>
    static async Task<IReadOnlyList<string>> AskAsync(TestCluster cluster, string? password, string user = "default", params string[] command)
    {
        string[] login = password is null ? [] : ["--no-auth-warning", "--user", user, "--pass", password];
        var answers = await Task.WhenAll((await cluster.AddressesAsync()).Select(address => Command.RunAsync("redis-cli", ["-h", address, .. login, .. command.Length == 0 ? ["PING"] : command])));
        return [.. answers.Select(answer => $"{answer.Errors}{answer.Output}".Trim())];
    }

    static async Task SetPasswordAsync(TestNamespace ns, string password)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, password + "\n");
            var secret = await ns.KubectlAsync("create", "secret", "generic", SecretName, $"--from-file=password={file}", "--dry-run=client", "-o", "yaml");
            await File.WriteAllTextAsync(file, secret);
            await ns.KubectlAsync("apply", "-f", file);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
