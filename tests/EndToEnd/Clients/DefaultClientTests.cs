using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Entities.Tests;
using Slotwise.Testing;
using static Slotwise.EndToEnd.Clients.ClientLibrary;

namespace Slotwise.EndToEnd.Clients;

/// <summary>Client libraries that get the cluster's Secret, and no setting. <c>make suite NAME=clients</c> runs them.</summary>
[Collection(OneAtATime.Name)]
[Trait("Suite", "Clients")]
public sealed class DefaultClientTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string AllWritten = "30";
    const string Restart = "rolling restart";
    const string Deletion = "all pods deleted";

    static readonly TimeSpan ReturnsWithin = TimeSpan.FromSeconds(30);

    static readonly Dictionary<string, string[]> Commands = new()
    {
        ["stackexchange"] = [.. Named("stackexchange").Command, "defaults"],
        ["redis-py"] = [.. Named("redis-py").Command[..^1], $"{Sources}/defaults/defaults.py"],
        ["ioredis"] = [.. Named("ioredis").Command[..^1], $"{Sources}/defaults/defaults.js"],
        ["go-redis"] = [$"{Built}/go-redis-defaults"],
        ["jedis"] = [.. Named("jedis").Command[..^1], "Defaults"],
        ["lettuce"] = [.. Named("jedis").Command[..^2], $"@{Built}/lettuce/arguments", "Defaults"],
    };

    static readonly (string Name, Func<ClientCluster, Task> HappenAsync)[] Events =
    [
        ("start", _ => Task.CompletedTask),
        (Restart, cluster => cluster.RestartAsync()),
        ("failover", cluster => cluster.KillMasterAsync()),
        ("3 to 4 shards", cluster => cluster.ScaleAsync(4)),
        ("4 to 3 shards", cluster => cluster.ScaleAsync(3)),
        (Deletion, cluster => cluster.DeletePodsAsync()),
    ];

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true, Traits = ["Suite", "Matrix"])]
    public Task All_work_again_by_themselves_with_Service_addresses(bool hasTls) =>
        RunAsync("ServiceAddresses", hasTls, (_, _) => true);

    /// <summary>docs/clients.md lists the exceptions.</summary>
    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Matrix")]
    public Task Most_work_again_by_themselves_with_pod_addresses(bool hasTls) => RunAsync(
        announce: null,
        hasTls,
        (library, happened) => (library, hasTls, happened) is not
            (("stackexchange", true, _) or ("lettuce", false, _) or ("go-redis" or "redis-py", false, Deletion)));

    [Fact(Explicit = true)]
    [Trait("Suite", "Matrix")]
    public Task Lettuce_go_redis_and_redis_py_follow_pod_addresses_by_their_hostnames() => RunAsync(
        announce: null,
        hasTls: false,
        (library, _) => library is "lettuce" or "go-redis" or "redis-py",
        "config: {cluster-preferred-endpoint-type: hostname}");

    async Task RunAsync(string? announce, bool hasTls, Func<string, string, bool> isPromised, string config = "")
    {
        var ns = await CreateNamespaceAsync("defaults");
        var cluster = new ClientCluster(ns).Cluster with { IsSecured = false, Announce = announce };
        var shop = new ClientCluster(ns) { Cluster = cluster };
        var binding = await CreateAsync(cluster, hasTls, config);
        var clients = Commands.Keys.Where(library => isPromised(library, "start"))
            .Where(library => Commands[library][0] != "java" || File.Exists($"{Built}/{library}/arguments"))
            .Select(library => new Client(library, binding))
            .ToList();
        var faults = new List<string>();
        try
        {
            foreach (var (happened, happenAsync) in Events)
            {
                var before = clients.ConvertAll(client => client.Rounds.Length);
                await happenAsync(shop);
                var waits = await Task.WhenAll(clients.Select(client => client.WaitForReturnAsync()));
                foreach (var (client, earlier, wait) in clients.Zip(before, waits))
                {
                    var failed = client.Rounds.Skip(earlier).Count(line => line != AllWritten);
                    var line = $"{client.Library} | TLS {hasTls} | {happened} | {failed} failed | {wait.Seconds} s";
                    Console.WriteLine(line);
                    var isLost = wait >= ReturnsWithin && isPromised(client.Library, happened);
                    var hasNoticed = (client.Library, happened, failed) is ("stackexchange", Restart, > 0);
                    faults.AddRange(isLost || hasNoticed ? [$"{line}\n{client.Program.Tail}"] : Array.Empty<string>());
                }
            }
        }
        finally
        {
            clients.ForEach(client => client.Program.Dispose());
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
        Assert.SkipWhen(
            clients.Count < Commands.Keys.Count(library => isPromised(library, "start")),
            "the others have passed, but build/clients.sh could not get Jedis or Lettuce");
    }

    /// <returns>A folder with the Secret that the status names.</returns>
    async Task<string> CreateAsync(TestCluster cluster, bool hasTls, string config)
    {
        await cluster.SetPasswordAsync("p@ss/wörd: 100%41 #?+");
        var tls = hasTls ? $"tls: {{secretName: {cluster.TlsSecret}}}" : "";
        var auth = "auth: {enabled: true, passwordSecret: {name: clients}}";
        await cluster.ApplyAsync(3, 1, ClientCluster.Resources, auth, tls, config);

        // ioredis checks the address of the Service. The operator asks cert-manager for that address too.
        await Kubernetes.KubectlAsync("wait", "--for=create", $"service/{cluster.Name}", "-n", cluster.Namespace);
        var service = await Kubernetes.ReadAsync($"/api/v1/namespaces/{cluster.Namespace}/services/{cluster.Name}");
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        var issued = authority.Issue([.. cluster.Names, (string)service["spec"]!["clusterIP"]!]);
        await cluster.SetCertificateAsync(issued, authority.Root);
        await cluster.WaitUntilReadyAsync();

        return (await Binding.MountAsync(cluster)).Folder;
    }

    /// <summary>A program that writes a line for each round into a file of the folder.</summary>
    sealed class Client(string library, string folder)
    {
        public string Library => library;

        public RunningProgram Program { get; } = RunningProgram.Start(
            Path.Combine(Repository.Root, "build/inside.sh"),
            new Dictionary<string, string>(),
            ["env", "-C", folder, "sh", "-c", "exec \"$@\" > \"$0\"", library, .. Commands[library]]);

        public string[] Rounds => File.Exists($"{folder}/{library}") ? File.ReadAllLines($"{folder}/{library}") : [];

        /// <summary>The first new line may end a round that began before the event did.</summary>
        public async Task<TimeSpan> WaitForReturnAsync()
        {
            var (watch, skipped) = (Stopwatch.StartNew(), Rounds.Length + 1);
            while (!Rounds.Skip(skipped).Contains(AllWritten) && watch.Elapsed < ReturnsWithin)
            {
                await Task.Delay(100);
            }

            return watch.Elapsed;
        }
    }
}
