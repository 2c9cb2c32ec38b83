using Slotwise.EndToEnd.Clusters;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Models;
using Slotwise.LocalKubernetes.Clusters;
using Slotwise.Scenarios.Suite;
using Xunit.Sdk;

namespace Slotwise.Scenarios.NodeLoss;

/// <summary>A cluster with nodeLoss: Fast on two nodes, each of which has one server of every shard.</summary>
sealed class FastCluster : IAsyncDisposable
{
    static readonly TimeSpan HealsWithin = TimeSpan.FromSeconds(150);

    readonly KubernetesApi _api;

    public FastCluster(KubernetesFixture kubernetes, TestNamespace ns)
    {
        kubernetes.SkipUnlessLocal("nodes that can be cut off");
        _api = new KubernetesApi(kubernetes.Configuration, TimeProvider.System);
        Local = LocalCluster.Find(kubeconfig: null);
        Faults = new Faults(kubernetes, ns, _api, new Suspects());
        Resource = Environment.GetEnvironmentVariable("SERVER") is { Length: > 0 } image
            ? ns.Cluster("fast") with { Image = image }
            : ns.Cluster("fast");

        // This machine reaches Services through the first node.
        Hosts = [.. Local.Hosts.TakeLast(2).Select(host => host.Name)];
    }

    public LocalCluster Local { get; }

    public Faults Faults { get; }

    public TestCluster Resource { get; }

    public IReadOnlyList<string> Hosts { get; init; }

    /// <summary>By default longer than any fault, so that no failover is the servers' own.</summary>
    public TimeSpan NodeTimeout { get; init; } = TimeSpan.FromSeconds(60);

    /// <summary>Standard makes the same cluster without fences.</summary>
    public NodeLossPolicy NodeLoss { get; init; } = NodeLossPolicy.Fast;

    /// <summary>As they were when the cluster was last seen protected.</summary>
    public IReadOnlyList<Member> Members { get; private set; } = [];

    public int Shards => Members.Count / 2;

    public Member Master(int shard = 0) => Members.Single(member => member.Shard == shard && member.IsMaster);

    public Member Replica(int shard = 0) => Members.Single(member => member.Shard == shard && !member.IsMaster);

    public async Task FormAsync(int shards = 1)
    {
        var onHosts = $"{{key: kubernetes.io/hostname, operator: In, values: [{string.Join(", ", Hosts)}]}}";
        await Resource.ApplyAsync(
            shards,
            replicas: 1,
            $"recovery: {{nodeLoss: {NodeLoss}}}",
            $"config: {{cluster-node-timeout: {NodeTimeout.TotalMilliseconds:0}}}",
            "scheduling:",
            "  hosts: Required",
            "  respread: false",
            "  affinity:",
            "    nodeAffinity:",
            "      requiredDuringSchedulingIgnoredDuringExecution:",
            $"        nodeSelectorTerms: [{{matchExpressions: [{onHosts}]}}]");
        await WaitUntilProtectedAsync();
    }

    /// <summary>Hands over, unless the shard's master is on that node already.</summary>
    public async Task PlaceMasterAsync(int shard, string host)
    {
        var replica = Replica(shard);
        if (replica.Host == host)
        {
            await replica.AskAsync("CLUSTER", "FAILOVER");
            await ScenarioRun.EventuallyAsync($"{replica} has taken over", HealsWithin, async () =>
                (await replica.AskAsync("ROLE")).Items[0].AsText() == "master" ? null : "it is a replica");
            await WaitUntilProtectedAsync();
        }
    }

    /// <summary>Waits until the status says Ready and Fenced, and the servers bear that out.</summary>
    public Task WaitUntilProtectedAsync() =>
        ScenarioRun.EventuallyAsync("the cluster is Ready, Fenced and whole", HealsWithin, async () =>
        {
            try
            {
                await AssertServersProtectedAsync((await AssertConditionsAsync()).Spec.Shards);

                // The first status may have been from before the fault.
                await AssertConditionsAsync();
                return null;
            }
            catch (XunitException instead)
            {
                return instead.Message;
            }
        });

    public Task WaitUntilGoneAsync(params IReadOnlyList<Member> members) =>
        Eventually.SeenAsync("the old pods are gone", HealsWithin, async () =>
            (await PodsAsync()).FirstOrDefault(pod => members.Any(old => old.Uid == pod.Metadata.Uid))?.Metadata.Name);

    public async ValueTask DisposeAsync()
    {
        await Faults.DisposeAsync();
        Local.Dispose();
        _api.Dispose();
    }

    async Task<RedisCluster> AssertConditionsAsync()
    {
        var cluster = await _api.GetAsync<RedisCluster>(Resource.Namespace, Resource.Name, CancellationToken.None);
        foreach (var type in new[] { "Ready", NodeLoss == NodeLossPolicy.Fast ? "Fenced" : "ReplicasInSync" })
        {
            var condition = cluster.Status?.Conditions.FirstOrDefault(one => one.Type == type);
            Assert.True(
                condition is { Status: "True" } && condition.ObservedGeneration == cluster.Metadata.Generation,
                $"{type} is {condition?.Status ?? "absent"}: {condition?.Reason}: {condition?.Message}");
        }

        return cluster;
    }

    async Task AssertServersProtectedAsync(int shards)
    {
        var pods = (await PodsAsync()).Where(ScenarioRun.IsReady);
        var members = (await Task.WhenAll(pods.Select(Member.TryAskAsync))).OfType<Member>().ToList();
        Assert.True(
            members.Count == 2 * shards && members.Count(member => member.IsMaster) == shards,
            $"these are ready: {string.Join(", ", members)}");
        foreach (var member in members)
        {
            // A master counts its good replicas only while it is fenced.
            var wanted = !member.IsMaster ? "master_link_status:up"
                : NodeLoss == NodeLossPolicy.Fast ? "min_slaves_good_slaves:1"
                : "connected_slaves:1";
            var info = (await member.AskAsync("INFO", "replication")).AsText()!;
            Assert.True(info.Contains(wanted, StringComparison.Ordinal), $"{member} lacks {wanted}\n{info}");
        }

        await Resource.AssertWholeAsync(shards, replicas: 1);
        Members = members;
    }

    async Task<IReadOnlyList<V1Pod>> PodsAsync() => (await _api.ListAsync<V1Pod>(
        Resource.Namespace, new ListOptions { LabelSelector = Resource.Selector }, CancellationToken.None)).Items;
}
