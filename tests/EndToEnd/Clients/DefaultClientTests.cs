using System.Diagnostics;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Entities.Tests;
using Slotwise.Testing;
using static Slotwise.EndToEnd.Clients.ClientLibrary;

namespace Slotwise.EndToEnd.Clients;

/// <summary>Client libraries that get the cluster's Secret, and no setting. <c>make clients</c> runs them.</summary>
[Collection(OneAtATime.Name)]
public sealed class DefaultClientTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string AllWritten = "30";
    const string Restart = "rolling restart";

    static readonly TimeSpan ReturnsWithin = TimeSpan.FromSeconds(30);

    static readonly Dictionary<string, string[]> Commands = new()
    {
        ["stackexchange"] = [.. Named("stackexchange").Command, "defaults"],
        ["redis-py"] = [.. Named("redis-py").Command[..^1], $"{Sources}/defaults/defaults.py"],
        ["ioredis"] = [.. Named("ioredis").Command[..^1], $"{Sources}/defaults/defaults.js"],
        ["go-redis"] = [$"{Built}/go-redis-defaults"],
    };

    static readonly (string Name, Func<ClientCluster, Task> HappenAsync)[] Events =
    [
        ("start", _ => Task.CompletedTask),
        (Restart, cluster => cluster.RestartAsync()),
        ("failover", cluster => cluster.KillMasterAsync()),
        ("all pods deleted", cluster => cluster.DeletePodsAsync()),
        ("3 to 4 shards", cluster => cluster.ScaleAsync(4)),
        ("4 to 3 shards", cluster => cluster.ScaleAsync(3)),
    ];

    [Theory(Explicit = true)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task They_work_again_by_themselves(bool hasTls)
    {
        var ns = await CreateNamespaceAsync("defaults");
        var shop = new ClientCluster(ns) { Cluster = new ClientCluster(ns).Cluster with { IsSecured = false } };
        var binding = await CreateAsync(shop.Cluster, hasTls);
        var inside = Path.Combine(Repository.Root, "build/inside.sh");
        var clients = Commands.ToDictionary(
            command => command.Key,
            command => Kubernetes.StartSlotwise(["env", "-C", binding, .. command.Value], [], inside));
        var faults = new List<string>();
        foreach (var (happened, happenAsync) in Events)
        {
            var before = clients.ToDictionary(client => client.Key, client => client.Value.Output.Count);
            await happenAsync(shop);
            var waits = await Task.WhenAll(clients.Values.Select(WaitForReturnAsync));
            foreach (var ((library, client), wait) in clients.Zip(waits))
            {
                var failed = client.Output.Skip(before[library]).Count(line => line != AllWritten);
                var line = $"{library} | TLS {hasTls} | {happened} | {failed} rounds failed | {wait.TotalSeconds:0} s";
                Console.WriteLine(line);
                if (wait >= ReturnsWithin || (library, happened, failed) is ("stackexchange", Restart, > 0))
                {
                    faults.Add($"{line}\n{client.Tail}");
                }
            }
        }

        clients.Values.ToList().ForEach(client => client.Kill());
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    /// <returns>A folder with the Secret that the status names.</returns>
    async Task<string> CreateAsync(TestCluster cluster, bool hasTls)
    {
        using var authority = new TestAuthority(DateTimeOffset.UtcNow);
        await cluster.SetCertificateAsync(authority.Issue(cluster.Names), authority.Root);
        await cluster.SetPasswordAsync("p@ss/wörd: 100%41 #?+");
        var tls = hasTls ? $"tls: {{secretName: {cluster.TlsSecret}}}" : "";
        var auth = "auth: {enabled: true, passwordSecret: {name: clients}}";
        await cluster.ApplyAsync(3, 1, ClientCluster.Resources, auth, tls);
        await cluster.WaitUntilReadyAsync();

        var name = (await cluster.GetAsync())["status"]!["binding"]!["name"];
        var secret = await Kubernetes.ReadAsync($"/api/v1/namespaces/{cluster.Namespace}/secrets/{name}");
        var folder = Directory.CreateDirectory($"{cluster.TlsFolder}/binding").FullName;
        foreach (var (key, value) in secret["data"]!.AsObject())
        {
            await File.WriteAllBytesAsync($"{folder}/{key}", Convert.FromBase64String((string)value!));
        }

        return folder;
    }

    /// <summary>The first line may end a round that began before the event did.</summary>
    static async Task<TimeSpan> WaitForReturnAsync(RunningProgram client)
    {
        var (watch, skipped) = (Stopwatch.StartNew(), client.Output.Count + 1);
        while (!client.Output.Skip(skipped).Contains(AllWritten) && watch.Elapsed < ReturnsWithin)
        {
            await Task.Delay(100);
        }

        return watch.Elapsed;
    }
}
