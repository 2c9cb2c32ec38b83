using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Redis;
using Slotwise.Tools.Tests.Doctor;

namespace Slotwise.EndToEnd;

/// <summary><c>slotwise doctor</c> on one secured cluster: healthy, with real faults, repaired, and where it cannot finish.</summary>
public sealed class DoctorTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    const string Key = "key-of-a-customer";
    const string Value = "value-of-a-customer";
    const string Variable = "token-in-a-variable";

    TestNamespace _namespace = null!;
    TestCluster _cluster = null!;

    [Fact]
    [Trait("Needs", "Processors")]
    public async Task It_names_what_is_wrong_and_nothing_else()
    {
        _namespace = await CreateNamespaceAsync("doctor", hasOperator: false);
        var running = await _namespace.StartOperatorAsync();
        _cluster = _namespace.Cluster("orders") with { IsSecured = true, Password = "password-of-the-clients" };
        await _cluster.ApplyAsync(
            2,
            1,
            "resources: {requests: {memory: 64Mi}, limits: {memory: 128Mi}}",
            $"podTemplate: {{spec: {{containers: [{{name: redis, env: [{{name: TOKEN, value: {Variable}}}]}}]}}}}");
        await _cluster.WaitUntilReadyAsync();
        await _cluster.WriteKeysAsync(20);

        await WaitUntilHealthyAsync();
        await NothingIsTouchedAndTheBundleHasNoSecretAsync();
        await FaultsAreNamedAndTheirRemediesHelpAsync();
        await WhatKeepsItFromExaminingIsOneLineAsync(running);
    }

    async Task NothingIsTouchedAndTheBundleHasNoSecretAsync()
    {
        var addresses = await _cluster.AddressesAsync();
        await _cluster.AskAsync(addresses[0], "-c", "SET", Key, Value);
        var bundle = Path.Combine(Kubernetes.Directory, $"{_namespace.Name}.tar.gz");

        // Its account may only read.
        await _namespace.KubectlAsync("create", "serviceaccount", "reader");
        await _namespace.KubectlAsync(
            "create", "role", "reader", "--verb=get,list",
            "--resource=redisclusters.redis.slotwise.dev,pods,pods/log,statefulsets,secrets,configmaps,services,persistentvolumeclaims,networkpolicies,poddisruptionbudgets,events.events.k8s.io");
        await _namespace.KubectlAsync("create", "rolebinding", "reader", "--role=reader", $"--serviceaccount={_namespace.Name}:reader");
        var reader = await _namespace.LogInAsync("reader");

        // A young pod's probe reports its volume by CONFIG SET. A doctor that changed something would do so every time.
        await EventuallyAsync("the doctor finds and changes nothing with a reader's rights", async () =>
        {
            var before = await ChangesAsync();
            var result = await DoctorAsync("--kubeconfig", reader, "--bundle", bundle);
            var after = await ChangesAsync();
            return result.ExitCode == 0 && after == before ? null : $"{result}\n{before}\n{after}";
        });

        var files = PackedBundle.Unpack(bundle);
        Assert.Contains("nothing is wrong", files["findings.txt"]);
        Assert.Contains("shards: 2", files["rediscluster.yaml"]);
        Assert.Contains("name: TOKEN", files["objects/pods.yaml"]);
        Assert.Contains("RedisCluster/orders", files["events.txt"]);
        Assert.Contains("myself", files["servers/orders-1-1/cluster-nodes.txt"]);
        Assert.Contains("used_memory:", files["servers/orders-1-1/info.txt"]);
        Assert.Contains("masterauth (hidden)\n", files["servers/orders-1-1/config.txt"]);
        Assert.Contains("Ready to accept connections", files["servers/orders-1-1/log.txt"]);

        var secrets = JsonNode.Parse(await _namespace.KubectlAsync("get", "secrets", "clients", "orders-credentials", _cluster.TlsSecret, "-o", "json"))!["items"]!.AsArray();
        var data = secrets.SelectMany(secret => secret!["data"]!.AsObject()).Select(entry => (entry.Key, Bytes: Convert.FromBase64String((string)entry.Value!))).ToList();
        var passwords = data.Where(entry => entry.Key.EndsWith("password", StringComparison.Ordinal)).Select(entry => entry.Bytes).ToList();
        Assert.Equal(3, passwords.Count);
        string[] forbidden =
        [
            Key, Value, Variable, "key:1", "PRIVATE KEY",
            .. passwords.SelectMany(password => (string[])[Encoding.UTF8.GetString(password), Convert.ToHexStringLower(SHA256.HashData(password))]),
            .. data.Select(entry => Convert.ToBase64String(entry.Bytes)),
            .. data.Where(entry => entry.Key.EndsWith(".key", StringComparison.Ordinal)).Select(entry => Encoding.UTF8.GetString(entry.Bytes).Split('\n')[1]),
        ];
        Assert.Empty(from file in files from secret in forbidden where file.Value.Contains(secret, StringComparison.Ordinal) select $"{file.Key}: {secret}");

        async Task<string> ChangesAsync() => string.Join('\n', (await _cluster.AskAllAsync("INFO", "persistence", "commandstats")).SelectMany(info => info.Split('\n'))
            .Where(line => line.StartsWith("rdb_changes_since", StringComparison.Ordinal) || line.StartsWith("cmdstat_config|set", StringComparison.Ordinal)));
    }

    async Task FaultsAreNamedAndTheirRemediesHelpAsync()
    {
        await _cluster.ChangeAsync("\"paused\": true");
        await _cluster.WaitForConditionAsync("Reconciling", "Paused");
        var nodes = ClusterNodesTable.Parse(await _cluster.AskAsync((await _cluster.AddressesAsync())[0], "CLUSTER", "NODES")).Nodes;
        var slot = SlotHash.Of("{stray}"u8);
        var owner = nodes.Single(node => node.Slots.Contains(slot));
        var other = nodes.Single(node => node.IsMaster && node != owner);
        var replica = nodes.Single(node => node.MasterId == owner.Id);
        var ghost = nodes.Single(node => node.MasterId == other.Id);
        var open = owner.Slots.First();

        await SendAsync(other, $"CLUSTER SETSLOT {slot} IMPORTING {owner.Id}", "ASKING", "SET {stray} found", $"CLUSTER SETSLOT {slot} STABLE", "CONFIG SET appendfsync no", "CONFIG SET hz 11");
        await SendAsync(owner, $"CLUSTER SETSLOT {open} MIGRATING {other.Id}", "CONFIG SET maxmemory 1");
        await SendAsync(other, [.. Enumerable.Repeat("GET {stray}", 2000), "MGET a b"]);
        await SendAsync(replica, "CONFIG SET masteruser nobody", "CLIENT KILL TYPE master");
        await _namespace.KubectlAsync("delete", "pod", PodOf(ghost));
        await _namespace.KubectlAsync("create", "pdb", "theirs", "--selector", _cluster.Selector, "--max-unavailable=0");

        string[] expected =
        [
            $"CRITICAL memory: {PodOf(owner)} uses ",
            $"CRITICAL clients: {PodOf(other)} holds keys that clients cannot reach, as other masters own their slots: 1 in slot {slot}",
            "WARNING  operator: spec.paused is true",
            "WARNING  agreement: servers do not know each other",
            $"WARNING  open slots: a move has left slot {open} open on {PodOf(owner)}",
            $"WARNING  lag: {PodOf(replica)} has had no link to {PodOf(owner)}",
            $"WARNING  ghosts: server {ghost.Id}",
            "WARNING  budgets: budget theirs selects pods that have another budget",
            $"WARNING  configuration: appendfsync should be everysec, but is no on {PodOf(other)}",
            "WARNING  configuration: hz was set by hand",
            $"MOVED errors on {PodOf(other)}",
            $"1 CROSSSLOT error on {PodOf(other)}",
        ];
        await EventuallyAsync("the doctor names every fault", async () =>
        {
            var result = await DoctorAsync();
            var places = expected.Select(words => result.Output.IndexOf(words, StringComparison.Ordinal)).ToList();
            TestContext.Current.TestOutputHelper!.WriteLine(result.Output);
            return result is { ExitCode: 2, Errors: "" } && !places.Contains(-1) && places.SequenceEqual(places.Order()) ? null : $"{result}";
        });

        await _namespace.KubectlAsync("delete", "pdb", "theirs");
        await SendAsync(replica, "CONFIG SET masteruser slotwise-replication");
        await SendAsync(other, $"CLUSTER SETSLOT {slot} IMPORTING {owner.Id}");
        await _cluster.ChangeAsync("\"paused\": false, \"config\": {\"hz\": 11}");
        await WaitUntilHealthyAsync();
        Assert.Equal("found", (await _cluster.AskAsync(other.Ip, "-c", "GET", "{stray}")).Trim());

        string PodOf(ClusterNode node) => _cluster.PodOf(node);
    }

    async Task WhatKeepsItFromExaminingIsOneLineAsync(RunningProgram running)
    {
        await _namespace.KubectlAsync("create", "serviceaccount", "stranger");
        await _namespace.KubectlAsync(
            "create", "role", "stranger", "--verb=get", "--resource=redisclusters.redis.slotwise.dev");
        await _namespace.KubectlAsync("create", "rolebinding", "stranger", "--role=stranger", $"--serviceaccount={_namespace.Name}:stranger");
        var stranger = await _namespace.LogInAsync("stranger");
        await FailsAsync("may not list pods", () => DoctorAsync("--kubeconfig", stranger));
        await FailsAsync("carts", () => Kubernetes.SlotwiseAsync("doctor", "carts", "-n", _namespace.Name));

        running.Kill();
        Assert.Contains("WARNING  operator: no operator", await FailsAsync("no operator manages orders", () => DoctorAsync()));

        var replica = ClusterNodesTable.Parse(await _cluster.AskAsync((await _cluster.AddressesAsync())[0], "CLUSTER", "NODES")).Nodes.First(node => node.IsReplica);
        var pod = _cluster.PodOf(replica);
        await SendAsync(replica, "CLIENT PAUSE 600000 ALL");
        Assert.Contains($"WARNING  pods: {pod}", await FailsAsync($"the server in pod {pod} runs and does not answer", () => DoctorAsync()));
    }

    /// <summary>Tries again, as a busy machine can make a server late, or the API server slow to hear of a role.</summary>
    /// <returns>What was found all the same.</returns>
    static async Task<string> FailsAsync(string words, Func<Task<CommandResult>> run)
    {
        var output = "";
        await EventuallyAsync($"the doctor says {words}", async () =>
        {
            var result = await run();
            output = result.Output;
            return result is { ExitCode: 1, Took.TotalSeconds: < 5 } && result.Errors.TrimEnd().Split('\n') is [var line] && line.Contains(words, StringComparison.Ordinal) ? null : $"{result}";
        });
        return output;
    }

    Task WaitUntilHealthyAsync() => EventuallyAsync("the doctor finds nothing", async () => await DoctorAsync() is { ExitCode: not 0 } result ? $"{result}" : null);

    Task<CommandResult> DoctorAsync(params string[] more) => Kubernetes.SlotwiseAsync(["doctor", "orders", "-n", _namespace.Name, .. more]);

    Task<CommandResult> SendAsync(ClusterNode node, params string[] commands) => _cluster.CliAsync(["-h", node.Ip], string.Join('\n', commands) + "\n");
}
