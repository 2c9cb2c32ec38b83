using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>
/// Masters wait for their next replica where one can come, and nowhere else. The grace period is longer than the
/// patience of these tests.
/// </summary>
public sealed class DeletedOwnerTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Keys = 100;
    const string Volumes = "storage: {size: 1Gi}";

    /// <summary>No more than a master with a volume waits for a replica.</summary>
    static readonly TimeSpan EndWithin = TimeSpan.FromSeconds(30);

    [Theory]
    [InlineData("", false)]
    [InlineData(Volumes, false)]
    [InlineData("", true)]
    public async Task A_deleted_namespace_goes_without_a_wait_for_replicas(string storage, bool isSecured)
    {
        var (ns, cluster, _) = await CreateAsync(storage, isSecured);
        var addresses = await cluster.AddressesAsync();

        await Kubernetes.KubectlAsync("delete", "namespace", ns.Name, "--wait=false");

        await AssertNamespaceGoesAsync(cluster, addresses);
    }

    /// <summary>The operator is asked to end before it sees a deleted pod.</summary>
    [Fact]
    public async Task An_operator_that_is_deleted_with_the_namespace_dismisses_its_servers()
    {
        var (ns, cluster, running) = await CreateAsync();
        var addresses = await cluster.AddressesAsync();
        await Kubernetes.KubectlAsync("delete", "namespace", ns.Name, "--wait=false");

        // Kubernetes would end the operator's pod together with the others.
        var ending = running.TerminateAsync();
        await ns.KubectlAsync("delete", "pods", "--all", "--wait=false");
        await ending;

        await AssertNamespaceGoesAsync(cluster, addresses);
    }

    [Fact]
    public async Task A_deleted_namespace_does_not_wait_for_a_server_at_its_gate()
    {
        var (ns, cluster, _) = await CreateAsync();
        await cluster.ChangeAsync("\"paused\": true");
        await cluster.WaitForConditionAsync("Reconciling", "Paused");
        var addresses = await cluster.AddressesAsync();
        foreach (var address in addresses)
        {
            if ((await cluster.AskAsync(address, "ROLE")).StartsWith("master", StringComparison.Ordinal))
            {
                await cluster.CliAsync(["-h", address, "SHUTDOWN", "NOSAVE"]);
            }
        }

        await EventuallyAsync("the master waits at its gate", async () =>
            await ns.KubectlAsync("logs", "-l", cluster.Selector) is var log
            && log.Contains("gate: the keys in memory are lost", StringComparison.Ordinal) ? null : log);

        await Kubernetes.KubectlAsync("delete", "namespace", ns.Name, "--wait=false");

        await AssertNamespaceGoesAsync(cluster, addresses);
    }

    [Theory]
    [InlineData("background")]
    [InlineData("foreground")]
    public async Task A_deleted_cluster_goes_without_a_wait_for_replicas(string cascade)
    {
        var (ns, cluster, _) = await CreateAsync(isSecured: cascade == "background");
        var addresses = await cluster.AddressesAsync();

        await ns.KubectlAsync("delete", "rdc", cluster.Name, $"--cascade={cascade}", "--wait=false");

        await AssertServersEndAsync(cluster, addresses);
        await cluster.WaitUntilGoneAsync();
    }

    [Theory]
    [InlineData("pods", "background")]
    [InlineData("pods,services", "background")]
    [InlineData("statefulsets", "background")]
    [InlineData("statefulsets", "foreground")]
    public async Task The_keys_outlive_objects_that_are_made_again(string kinds, string cascade)
    {
        var (ns, cluster, _) = await CreateAsync();
        var before = await UidsAsync(cluster);

        await ns.KubectlAsync("delete", kinds, "-l", cluster.Selector, $"--cascade={cascade}", "--wait=false");

        await AssertKeysOutliveAsync(ns, cluster, before);
    }

    [Fact]
    public async Task The_keys_outlive_the_deletion_of_all_pods_while_the_replica_hangs()
    {
        // The replica's process takes a processor until its grace period is over.
        var (ns, cluster, _) = await CreateAsync(grace: 60);
        var before = await UidsAsync(cluster);
        foreach (var address in await cluster.AddressesAsync())
        {
            if ((await cluster.AskAsync(address, "ROLE")).StartsWith("slave", StringComparison.Ordinal))
            {
                await cluster.CliAsync(["-h", address, "EVAL_RO", "while true do end", "0"], seconds: 1);
            }
        }

        await ns.KubectlAsync("delete", "pods", "-l", cluster.Selector, "--wait=false");

        await AssertKeysOutliveAsync(ns, cluster, before);
    }

    async Task AssertKeysOutliveAsync(TestNamespace ns, TestCluster cluster, string[] before)
    {
        await EventuallyAsync("both pods are new", async () =>
            await UidsAsync(cluster) is var now && now.Except(before).Count() == 2 ? null : string.Join(' ', now));
        await ns.KubectlAsync("wait", "pods", "-l", cluster.Selector, "--for=condition=Ready", "--timeout=120s");
        await cluster.WaitUntilReadyAsync();
        Assert.Equal(Keys, await cluster.CountKeysAsync());
    }

    async Task<(TestNamespace, TestCluster, RunningProgram)> CreateAsync(
        string storage = "", bool isSecured = false, int grace = 900)
    {
        var ns = await CreateNamespaceAsync("deleted", hasOperator: false);
        var running = await ns.StartOperatorAsync();
        var cluster = ns.Cluster("doomed") with { IsSecured = isSecured };
        await cluster.ApplyAsync(1, 1, $"terminationGracePeriodSeconds: {grace}", storage);
        await cluster.WaitUntilReadyAsync();
        await cluster.WriteKeysAsync(Keys);
        return (ns, cluster, running);
    }

    async Task AssertNamespaceGoesAsync(TestCluster cluster, IReadOnlyList<string> addresses)
    {
        var took = Stopwatch.StartNew();
        await AssertServersEndAsync(cluster, addresses);
        await Kubernetes.KubectlAsync("delete", "namespace", cluster.Namespace, "--ignore-not-found", "--timeout=60s");
        TestContext.Current.TestOutputHelper?.WriteLine($"the namespace went after {took.Elapsed.TotalSeconds:0} s");
    }

    static async Task AssertServersEndAsync(TestCluster cluster, IReadOnlyList<string> addresses)
    {
        var took = Stopwatch.StartNew();
        await Eventually.SeenAsync("no server answers", EndWithin, async () =>
        {
            var answers = await Task.WhenAll(addresses.Select(ip => cluster.CliAsync(["-h", ip, "ROLE"], seconds: 3)));
            return answers.FirstOrDefault(answer => answer.ExitCode == 0)?.Output;
        });
        TestContext.Current.TestOutputHelper?.WriteLine($"the servers ended after {took.Elapsed.TotalSeconds:0} s");
    }

    async Task<string[]> UidsAsync(TestCluster cluster)
    {
        var uids = await Kubernetes.KubectlAsync(
            "get", "pods", "-n", cluster.Namespace, "-l", cluster.Selector, "-o", "jsonpath={.items[*].metadata.uid}");
        return uids.Split(' ', StringSplitOptions.RemoveEmptyEntries);
    }
}
