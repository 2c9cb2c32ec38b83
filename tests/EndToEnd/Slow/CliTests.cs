using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities.Tests;
using Slotwise.Tools.Tests.Doctor;

namespace Slotwise.EndToEnd.Slow;

/// <summary>cli, top, keys and doctor with TLS and passwords, in a network that has only the API server.</summary>
public sealed class CliTests(KubernetesFixture kubernetes) : SlowTest(kubernetes)
{
    const string Password = "it's 100% \"secret\" $HOME \\n";

    [Theory]
    [InlineData("redis:8.8", "ServiceAddresses", Traits = ["Suite", "Cluster"])]
    [InlineData("redis:7.0", "PodAddresses")]
    [InlineData("docker.io/valkey/valkey:9.1", "PodAddresses")]
    public async Task A_laptop_gets_a_prompt_and_finds_a_large_key(string image, string announce)
    {
        Kubernetes.SkipUnlessLocal("a network without a route to pods");
        var ns = await CreateNamespaceAsync("cli");
        Cluster = ns.Cluster("orders") with { IsSecured = true, Password = Password };
        Cluster = Cluster with { Image = image, Announce = announce };
        await ns.KubectlAsync("create", "secret", "generic", "cart", "--from-literal=password=of-the-cart");
        await Cluster.ApplyAsync(2, 1, "resources: {limits: {memory: 256Mi}}");
        await Cluster.ChangeAsync(
            """ "users": [{"name": "cart", "rules": "~cart:* +@all", "passwordSecrets": [{"name": "cart"}]}] """);
        await Cluster.WaitUntilShapedAsync(2, 1, Patience);
        var outside = Path.Combine(Repository.Root, "build/outside.sh");
        Place = [outside, "sh", "-c", LaptopTests.OnlyTheApiServer, Kubernetes.Configuration.Server.Host];

        await AssertCommandsAsync();
        await AssertPromptAsync();
        await AssertLargeKeyIsNamedAsync();
        await AssertMissingRightsAreNamedAsync(ns);
    }

    async Task AssertCommandsAsync()
    {
        Assert.Equal("OK", await RunAsync($"slotwise cli {Orders} -- SET a @home"));
        Assert.StartsWith("NOPERM", await RunAsync($"slotwise cli {Orders} --user cart -- GET a", exitCode: 1));
        Assert.Contains("add --pod", await RunAsync($"slotwise cli {Orders} -- FLUSHALL", exitCode: 1));
        Assert.Contains("add --yes", await RunAsync($"slotwise cli {Orders} --masters -- FLUSHALL", exitCode: 1));
        Assert.Contains("nothing was sent", await TypeAsync("cli --masters -- FLUSHALL", 1, ("y/N", @"n\r")));
        Assert.Matches(
            "^orders-0-0: 0\norders-0-1: 0\norders-1-0: 1\norders-1-1: 1$",
            await RunAsync($"slotwise cli {Orders} --all -- DBSIZE"));
    }

    async Task AssertPromptAsync()
    {
        Assert.Equal("cart", await RunAsync($"printf 'ACL WHOAMI' | slotwise cli {Orders} --user cart"));

        // The arrow repeats the command.
        var screen = await TypeAsync(
            "cli", 0, ("6381>", @"GET a\r"), ("@home", @"INCR n\r"), (") 1", @"\033[A\r"), (") 2", @"\004"));
        Assert.Contains("Redirected", screen);
        Assert.DoesNotContain("secret", screen);
        Assert.DoesNotContain(@"\163", screen);
    }

    async Task AssertLargeKeyIsNamedAsync()
    {
        await WriteLargeKeyAsync();
        Assert.Contains("orders-1-", await TypeAsync("top", 130, ("SLOW LOG", @"\003")));
        Assert.Contains("orders-1-", await TypeAsync("top", 0, ("SLOW LOG", "q")));
        var keys = JsonNode.Parse(await RunAsync($"slotwise keys {Orders} -o json"))!;
        Assert.Equal(LargeKey, $"{keys["largest"]![0]!["key"]}");
        Assert.Contains("2 replicas", $"{keys["method"]}");

        var bundle = Path.Combine(Kubernetes.Directory, $"{Cluster.Namespace}.tar.gz");
        var finding = await AwaitFindingAsync($"slotwise doctor {Orders} --bundle {bundle}", "a large hash", LargeKey);
        Assert.Contains("a large hash", PackedBundle.Unpack(bundle)["findings.txt"]);
        Assert.DoesNotContain(PackedBundle.Unpack(bundle), file => file.Value.Contains("{b}"));
        Assert.Contains(Value, await RunAsync(finding.TrimEnd().Split('\n')[^1]));
    }

    async Task AssertMissingRightsAreNamedAsync(TestNamespace ns)
    {
        await ns.KubectlAsync("create", "serviceaccount", "reader");
        await ns.KubectlAsync(
            "create", "role", "reader", "--verb=get,list", "--resource=redisclusters.redis.slotwise.dev,pods,secrets");
        await ns.KubectlAsync("create", "rolebinding", "reader", "--role=reader", $"--serviceaccount={ns.Name}:reader");
        var reader = $"{Orders} --kubeconfig {await ns.LogInAsync("reader")}";

        Assert.Contains("pods/exec", await RunAsync($"slotwise cli {reader}", exitCode: 1));
        Assert.Contains("pods/portforward", await RunAsync($"slotwise top {reader}", exitCode: 1));
        Assert.Contains("pods/log", await RunAsync($"slotwise logs {reader}", exitCode: 1));
    }

    /// <summary>Runs a command in a terminal, and types each input once its cue is on the screen.</summary>
    Task<string> TypeAsync(string command, int exitCode, params (string Cue, string Keys)[] inputs)
    {
        var screen = Path.Combine(Kubernetes.Directory, $"{Guid.NewGuid()}");
        var typing = inputs.Select(input =>
            $"until grep -qsF '{input.Cue}' {screen} || [ $SECONDS -gt 60 ]; do sleep 0.1; done; "
            + $"sleep 0.3; printf '{input.Keys}'; ");
        var line = string.Join(' ', command.Split(' ').Take(1).Append(Orders).Concat(command.Split(' ').Skip(1)));
        return RunAsync(
            $"({string.Concat(typing)} sleep 1) | "
            + $"TERM=xterm script -qefc 'stty cols 80 rows 24; exec slotwise {line}' {screen}",
            exitCode);
    }
}
