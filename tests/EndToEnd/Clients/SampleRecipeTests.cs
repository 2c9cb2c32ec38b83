using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Slotwise.Data.Tests;
using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.EndToEnd.Scaling;
using Slotwise.Entities.Tests;
using Slotwise.Kubernetes.Json;
using Slotwise.Testing;
using Xunit.Sdk;

namespace Slotwise.EndToEnd.Clients;

/// <summary>Runs the code of docs/clients against the README's cluster and every sample, with their bindings.</summary>
[Collection(OneAtATime.Name)]
[Trait("Suite", "Clients")]
public sealed class SampleRecipeTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Readme = "README.md";
    const int ClustersAtOnce = 3;

    /// <summary>One key on each of the two shards, so that every client must use an announced address.</summary>
    static readonly string[] Tags = ["{b}", "{a}"];

    enum Transport
    {
        Plain,
        Tls,
        MutualTls,
    }

    [Fact(Explicit = true)]
    public async Task Every_recipe_writes_to_every_sample_with_and_without_TLS()
    {
        var samples = ReadSamples();
        Assert.Contains(samples, sample => sample.File == Readme);
        Assert.Contains(samples, sample => sample.Manifest["spec"]!["auth"] is null);
        var ns = await CreateNamespaceAsync("samples");
        using var store = new StoreServer("rclone", $"{Kubernetes.OwnAddress()}");
        await RestoreJobTests.ConnectAsync(ns, store);
        await CreateBackupsAsync(ns, samples);

        var cases =
            from sample in samples
            from transport in Enum.GetValues<Transport>()
            where transport != Transport.MutualTls || sample.File == Readme
            select (sample, transport);
        var options = new ParallelOptions { MaxDegreeOfParallelism = ClustersAtOnce };
        await Parallel.ForEachAsync(cases.Index(), options, async (one, _) =>
        {
            var (index, (sample, transport)) = one;
            var cluster = ns.Cluster($"sample-{index}") with { IsSecured = transport != Transport.Plain };
            try
            {
                await CreateAsync(cluster, Adapt(sample.Manifest, cluster, transport, store));
                await RunLibrariesAsync(cluster, transport);
                await cluster.DeleteAsync();
                await ns.KubectlAsync("delete", "pods", "-l", cluster.Selector, "--grace-period=1", "--wait=false");
            }
            catch (XunitException error)
            {
                throw new XunitException($"{sample.File}, {transport} ({cluster.Name})", error);
            }
        });

        Assert.SkipWhen(
            ClientLibrary.All.Any(library => library.IsMissing),
            "the others have passed, but build/clients.sh could not get Jedis");
    }

    static List<Sample> ReadSamples() =>
    [
        .. from path in Directory.GetFiles($"{Repository.Root}/config/samples", "*.yaml", SearchOption.AllDirectories)
               .Order(StringComparer.Ordinal)
               .Prepend($"{Repository.Root}/{Readme}")
           let file = Path.GetRelativePath(Repository.Root, path)
           from yaml in file == Readme ? YamlBlocks(File.ReadAllText(path)) : [File.ReadAllText(path)]
           from manifest in KubernetesYaml.ReadAll(yaml)
           where (string?)manifest["kind"] == "RedisCluster"
           select new Sample(file, manifest),
    ];

    static IEnumerable<string> YamlBlocks(string page) =>
        Regex.Matches(page, @"(?ms)^```yaml[^\n]*\n(.*?)^```").Select(block => block.Groups[1].Value);

    /// <summary>Creates the backups that samples restore.</summary>
    static async Task CreateBackupsAsync(TestNamespace ns, List<Sample> samples)
    {
        var source = ns.Cluster("source") with { IsSecured = false, Image = "redis:8.8" };
        await BackupTest.CreateClaimAsync(source);
        await source.ApplyAsync(1, 0, BackupTest.ToClaim);
        await source.WaitUntilReadyAsync();
        var names = samples.Select(sample => (string?)sample.Manifest["spec"]!["restoreFrom"]?["backup"]);
        foreach (var name in names.OfType<string>().Distinct())
        {
            await BackupTest.BackUpAsync(source, name);
        }
    }

    /// <summary>Shrinks a sample to fit a small machine, gives it the local S3 store, and sets its TLS.</summary>
    static JsonNode Adapt(JsonNode sample, TestCluster cluster, Transport transport, StoreServer store)
    {
        var manifest = sample.DeepClone();
        manifest["metadata"]!["name"] = cluster.Name;
        manifest["metadata"]!["namespace"] = cluster.Namespace;
        var spec = manifest["spec"]!.AsObject();
        spec["shards"] = Tags.Length;
        spec["resources"] = KubernetesYaml.Read("{requests: {cpu: 50m}, limits: {memory: 256Mi}}");
        if (spec["backup"]?["store"]?["s3"] is { } s3)
        {
            s3["endpoint"] = store.Endpoint;
            s3["caSecret"] = new JsonObject { ["name"] = "store" };
            s3["credentialsSecret"] = new JsonObject { ["name"] = "store" };
            spec["backup"]!["store"]!["prefix"] = cluster.Name;
        }

        // Replicas take most of the time, so only the variant with the sample's own TLS setting keeps them.
        if (cluster.IsSecured != spec.ContainsKey("tls"))
        {
            spec["replicasPerShard"] = 0;
        }

        if (transport == Transport.Plain)
        {
            spec.Remove("tls");
            return manifest;
        }

        var tls = spec["tls"] ??= new JsonObject();
        tls["secretName"] = cluster.TlsSecret;
        if (transport == Transport.MutualTls)
        {
            tls["clientCertificates"] = "Required";
        }

        return manifest;
    }

    static async Task CreateAsync(TestCluster cluster, JsonNode manifest)
    {
        if (cluster.IsSecured)
        {
            using var authority = new TestAuthority(DateTimeOffset.UtcNow);
            await cluster.SetCertificateAsync(authority.Issue(cluster.Names), authority.Root);
        }

        await cluster.Kubernetes.ApplyAsync(manifest.ToJsonString());
        await cluster.WaitUntilReadyAsync();
    }

    static async Task RunLibrariesAsync(TestCluster cluster, Transport transport)
    {
        var binding = await Binding.MountAsync(cluster);
        Assert.Equal(cluster.IsSecured ? "true" : "false", binding.Read("ssl"));
        if (transport == Transport.MutualTls)
        {
            await Binding.WriteKeyStoreAsync(cluster);
            binding.AddClientCertificate(cluster);
        }

        var reader = cluster with { Password = binding.Read("password") is { Length: > 0 } password ? password : null };
        var address = (await cluster.AddressesAsync())[0];
        foreach (var library in ClientLibrary.All.Where(library => !library.IsMissing))
        {
            var start = await Command.RunAsync(
                $"{Repository.Root}/build/inside.sh", library.StartCommand, environment: binding.Variables);
            Assert.True(start.ExitCode == 0, start.ToString());
            await TakeAsync("hello", "world");

            using var application = new Application(library, binding);
            foreach (var tag in Tags)
            {
                var (_, error) = await application.AskAsync($"set {tag} {library.Name}");
                Assert.True(error is null, $"{library.Name}: {error}");
                await TakeAsync(tag, library.Name);
            }

            // Deletes the key, so that the next library must write it again.
            async Task TakeAsync(string key, string expected)
            {
                var stored = (await reader.AskAsync(address, "-c", "GETDEL", key)).Trim();
                Assert.True(stored == expected, $"{library.Name}: {key} is '{stored}' instead of '{expected}'");
            }
        }
    }

    sealed record Sample(string File, JsonNode Manifest);
}
