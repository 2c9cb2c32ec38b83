using System.Text.Json;
using Slotwise.EndToEnd.Access;
using Slotwise.EndToEnd.Clusters;
using Slotwise.Testing;

namespace Slotwise.EndToEnd.Mistakes;

/// <summary>
/// The operator's memory beside a cluster with the largest inputs that the API server admits. It is explicit, as it
/// writes some 300 MB to etcd. With SLOTWISE_PROGRAM it measures the native program, and else only its growth.
/// </summary>
public sealed class LargestInputTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const int Users = 64;
    const int Secrets = 4 * Users;

    /// <summary>
    /// Without mapped files. Kernels differ in how much of the program's file they map, and reclaim those pages before
    /// a container meets its limit.
    /// </summary>
    const int MostMebibytes = 105;

    /// <summary>What the program may need on .NET beyond one small cluster.</summary>
    const int MostGrowthMebibytes = 82;

    /// <summary>What the runtime takes of the chart's 256 MiB, in hex.</summary>
    static readonly Dictionary<string, string> HeapLimit = new() { ["DOTNET_GCHeapHardLimit"] = "C000000" };

    [Fact(Explicit = true)]
    public async Task The_operator_stays_small_and_serves_other_clusters()
    {
        var ns = await CreateNamespaceAsync("largest", hasOperator: false);
        var program = await ns.StartOperatorAsync(HeapLimit);
        var small = ns.Cluster("small") with { IsSecured = false };
        var large = ns.Cluster("large") with { IsSecured = false };
        await small.ApplyAsync(1, 0);
        await small.WaitUntilReadyAsync();
        var isNative = Environment.GetEnvironmentVariable("SLOTWISE_PROGRAM") is not null;
        var most = isNative ? MostMebibytes : ReadPeak() + MostGrowthMebibytes;
        var peaks = new List<double>();
        Measure("one small cluster");

        await CreatePasswordsAsync(ns);
        var roots = Bundle();
        await RenewAsync(ns, large, roots);
        await ApplyAsync(ns, large, shards: 1, Variables(count: 6000, length: 80));
        await small.ChangeAsync("\"replicasPerShard\": 1");
        await small.WaitUntilShapedAsync(1, 1, Patience);

        // The rules of the users have their trials one after the other.
        await large.WaitUntilShapedAsync(1, 1, 3 * Patience);
        await large.WaitForConditionAsync("Reconciling", "Settled");
        Measure("the largest Secrets, users and podTemplate");

        var renewed = await RenewAsync(ns, large, roots);
        await large.WaitUntilShownAsync(renewed);
        await large.WaitForConditionAsync("Reconciling", "Settled");
        Measure("a new root");

        // No server knows that many directives with long values, so the largest config is one that servers refuse.
        await ApplyAsync(ns, large, shards: 1, Variables(count: 6000, length: 80), Directives(nameLength: 100));
        await large.WaitForConditionAsync("Stalled", "BadConfig");
        Measure("the most directives, with the longest values");

        // An apply is read as YAML, which has no longer keys.
        await ApplyAsync(ns, large, shards: 1, Variables(count: 6000, length: 80), Directives(nameLength: 1000));
        await large.WaitForConditionAsync("Stalled", "InvalidSpec", "spec.config");
        Measure("directives with the longest names");

        program.Kill();
        program = await ns.StartOperatorAsync(HeapLimit);
        await ApplyAsync(ns, large, shards: 100, Variables(count: 6000, length: 80));
        await large.WaitForConditionAsync("Stalled", "InvalidSpec", "spec.podTemplate");
        Measure("a new operator, and a hundred shards");

        await ApplyAsync(ns, large, shards: 1, Variables(count: 6000, length: 80));

        // The answer repeats all deleted Secrets, and a slow API server breaks it off after a minute.
        await Kubernetes.TryKubectlAsync(
            "", "delete", "--raw", $"/api/v1/namespaces/{ns.Name}/secrets?labelSelector=passwords");
        await large.WaitForConditionAsync("Stalled", "PasswordMissing");
        Measure("all passwords deleted at once");

        // As many shards as are admitted. Their pods wait for a host, which costs the operator no less.
        await large.DeleteAsync();
        program.Kill();
        program = await ns.StartOperatorAsync(HeapLimit);
        var scheduling = new { nodeSelector = new { host = "none" } };
        var podTemplate = Variables(count: 6000, length: 170);
        var wide = Json(
            "wide", ns, new { shards = 6, replicasPerShard = 0, image = large.Image, podTemplate, scheduling });
        await RunAsync(wide, "create", "-f", "-");
        await EventuallyAsync("every shard has its pod", async () =>
            await ns.KubectlAsync("get", "pod", "wide-5-0", "--ignore-not-found", "-o", "name") == ""
                ? "wide-5-0 is missing" : null);
        await ns.Cluster("wide").WaitForConditionAsync("Reconciling", "Unschedulable");
        Measure("another cluster, with as many large shards as are admitted");
        Assert.InRange(peaks.Max(), 1, most);

        double ReadPeak() => program.MostMebibytes - program.MappedMebibytes;

        void Measure(string when)
        {
            peaks.Add(ReadPeak());
            TestContext.Current.TestOutputHelper!.WriteLine(
                $"{program.MostMebibytes:F0} MiB at most, {peaks[^1]:F0} MiB without mapped files: {when}");
        }
    }

    async Task CreatePasswordsAsync(TestNamespace ns)
    {
        var filler = Convert.ToBase64String(System.Security.Cryptography.RandomNumberGenerator.GetBytes(1_040_000));
        for (var index = 0; index < Secrets; index++)
        {
            var metadata = new { name = $"password-{index}", labels = new { passwords = "" } };
            var secret = new { metadata, data = new { filler }, stringData = new { password = $"secret {index}" } };
            await RunAsync(JsonSerializer.Serialize(secret), "create", "--raw",
                $"/api/v1/namespaces/{ns.Name}/secrets", "-f", "-");
        }
    }

    /// <summary>Nearly as many roots as servers can be given.</summary>
    static string Bundle() => string.Join('\n', Enumerable.Range(0, 1000).Select(_ =>
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        return authority.Root;
    }));

    async Task<string> RenewAsync(TestNamespace ns, TestCluster cluster, string roots)
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var issued = authority.Issue(cluster.Names);

        // The test's own client learns of the root in this way.
        await cluster.SetCertificateAsync(issued, authority.Root, secret: "unused");
        var stringData = new Dictionary<string, string>
        {
            ["tls.crt"] = issued.Certificate,
            ["tls.key"] = issued.Key,
            ["ca.crt"] = $"{roots}\n{authority.Root}",
        };
        var metadata = new { name = cluster.TlsSecret, @namespace = ns.Name };
        await ApplyOnServerAsync(
            JsonSerializer.Serialize(new { apiVersion = "v1", kind = "Secret", metadata, stringData }));
        return issued.Certificate;
    }

    Task ApplyAsync(TestNamespace ns, TestCluster cluster, int shards, object podTemplate, object? config = null)
    {
        var users = from user in Enumerable.Range(0, Users)
                    let passwordSecrets = Enumerable.Range(4 * user, 4)
                        .Select(index => new { name = $"password-{index}" })
                    let rules = string.Join(' ', Enumerable.Range(0, 400).Select(key => $"~u{user:00}:{key:000}*"))
                    select new { name = $"user{user}", passwordSecrets, rules };

        var percentiles = string.Join(' ', Enumerable.Repeat("50", 340));
        config ??= new Dictionary<string, string> { ["latency-tracking-info-percentiles"] = percentiles };
        var auth = new { enabled = true };
        var tls = new { secretName = cluster.TlsSecret, clientCertificates = "Optional" };
        var spec = new { shards, replicasPerShard = 1, image = cluster.Image, auth, users, config, tls, podTemplate };
        return ApplyOnServerAsync(Json(cluster.Name, ns, spec));
    }

    static Dictionary<string, string> Directives(int nameLength) => Enumerable.Range(0, 128)
        .ToDictionary(index => $"d{index}".PadRight(nameLength, 'x'), _ => new string('1', 1024));

    static object Variables(int count, int length)
    {
        var env = from index in Enumerable.Range(0, count)
                  select new { name = $"V{index}", value = $"{index}".PadRight(length, 'x') };
        return new { spec = new { containers = new[] { new { name = "redis", env } } } };
    }

    static string Json(string name, TestNamespace ns, object spec)
    {
        const string Version = "redis.slotwise.dev/v1beta1";
        var metadata = new { name, @namespace = ns.Name };
        return JsonSerializer.Serialize(new { apiVersion = Version, kind = "RedisCluster", metadata, spec });
    }

    /// <summary>A plain apply repeats the object in an annotation, which has room for a quarter of it.</summary>
    Task ApplyOnServerAsync(string manifest) => RunAsync(manifest, "apply", "--server-side", "-f", "-");

    async Task RunAsync(string input, params string[] arguments)
    {
        var result = await Kubernetes.TryKubectlAsync(input, arguments);
        Assert.True(result.ExitCode == 0, result.Errors);
    }
}
