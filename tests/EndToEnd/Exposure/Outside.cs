using System.Globalization;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd.Exposure;

/// <summary>redis-cli in a network that reaches hosts and load balancers, but no pod (build/outside.sh). It starts at status.externalAddress.</summary>
sealed record Outside(TestCluster Cluster)
{
    /// <summary>The names that it can look up, in the form of /etc/hosts.</summary>
    public string HostsFile { get; init; } = "/dev/null";

    /// <summary>Waits until the condition is True for the spec as it is now.</summary>
    public Task WaitUntilExposedAsync() => Eventually.SeenAsync($"{Cluster.Name} is Exposed", TimeSpan.FromSeconds(240), async () =>
    {
        var resource = await Cluster.GetAsync();
        var exposed = resource["status"]?["conditions"]?.AsArray().FirstOrDefault(condition => (string?)condition!["type"] == "Exposed");
        return (string?)exposed?["reason"] == "Exposed" && (long?)exposed["observedGeneration"] == (long?)resource["metadata"]!["generation"]
            ? null
            : exposed?.ToJsonString() ?? "no such condition";
    });

    public async Task<string> AddressAsync() => (string?)(await Cluster.GetAsync())["status"]?["externalAddress"] ?? "";

    /// <summary>Runs redis-cli, however it ends.</summary>
    public async Task<CommandResult> CliAsync(string[] arguments, string input = "", string? address = null)
    {
        Cluster.Kubernetes.SkipUnlessLocal("a network for clients outside");
        address ??= await AddressAsync();
        var colon = address.LastIndexOf(':');
        string[] login = Cluster.Password is null ? [] : ["--no-auth-warning", "--user", "default", "--pass", Cluster.Password];
        return await Command.RunAsync(
            Path.Combine(Repository.Root, "build/outside.sh"),
            ["timeout", "60", "redis-cli", "-h", address[..colon].Trim('[', ']'), "-p", address[(colon + 1)..], .. login, .. Cluster.IsSecured ? Cluster.TlsArguments : [], .. arguments],
            input,
            new Dictionary<string, string> { ["HOSTS_FILE"] = HostsFile });
    }

    /// <summary>What is wrong with the keys of <see cref="TestCluster.WriteKeysAsync"/>, read by following redirections; null if nothing is.</summary>
    public async Task<string?> FindUnreadKeysAsync(int count)
    {
        var result = await CliAsync(["-c"], string.Concat(Enumerable.Range(0, count).Select(index => $"GET key:{index}\n")));
        var values = result.Output.Split('\n').Where(line => line.StartsWith("value:", StringComparison.Ordinal));
        return values.SequenceEqual(Enumerable.Range(0, count).Select(index => string.Create(CultureInfo.InvariantCulture, $"value:{index}"))) ? null : result.ToString();
    }

    public async Task AssertKeysAreReadAsync(int count)
    {
        var trouble = await FindUnreadKeysAsync(count);
        Assert.True(trouble is null, trouble);
    }

    /// <summary>The addresses in CLUSTER NODES, by node id.</summary>
    public async Task<Dictionary<string, string>> NodesAsync(string? address = null) =>
        (await CliAsync(["CLUSTER", "NODES"], address: address)).Output.Split('\n').Select(line => line.Split(' ')).Where(words => words.Length > 7)
            .ToDictionary(words => words[0], words => words[1].Split('@')[0]);

    /// <summary>Asserts that every node is told at an address that leads to this very node.</summary>
    public async Task AssertEveryAddressLeadsToItsNodeAsync(int pods)
    {
        var nodes = await NodesAsync();
        Assert.Equal(pods, nodes.Count);
        foreach (var (id, address) in nodes)
        {
            var answer = await CliAsync(["CLUSTER", "MYID"], address: address);
            Assert.True(answer.Output.Trim() == id, $"{id}: {answer}");
        }
    }
}
