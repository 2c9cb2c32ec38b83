using System.Diagnostics;
using System.Globalization;
using k8s;
using k8s.Models;
using Slotwise.Bench.Form;
using Slotwise.Redis;

namespace Slotwise.Bench.OnCluster;

/// <summary>The pods of one Redis Cluster, asked by their addresses, whoever made them.</summary>
/// <param name="home">Where they are.</param>
/// <param name="selector">Their labels.</param>
sealed class ClusterPods(BenchNamespace home, string selector) : IAsyncDisposable
{
    /// <summary>A server gives a handover up after 5 s.</summary>
    static readonly TimeSpan HandoverTime = TimeSpan.FromSeconds(6);

    readonly RedisConnectionPool _pool = new();

    public async Task<IReadOnlyList<V1Pod>> ListAsync(CancellationToken cancellationToken) =>
        [.. (await home.Api.CoreV1.ListNamespacedPodAsync(BenchNamespace.Name, labelSelector: selector, cancellationToken: cancellationToken)).Items];

    /// <summary>Those that have an address: a pod has none while its host starts it.</summary>
    public async Task<IReadOnlyList<RedisEndpoint>> EndpointsAsync(CancellationToken cancellationToken) =>
        [.. (await ListAsync(cancellationToken)).Where(pod => pod.Status.PodIP is not null).Select(EndpointOf)];

    public static RedisEndpoint EndpointOf(V1Pod pod) => Security.Endpoint(pod.Status.PodIP);

    /// <summary>Whether these are <paramref name="count"/> pods that are ready, and none of them is one of <paramref name="gone"/>.</summary>
    public static bool AreReady(IReadOnlyList<V1Pod> pods, int count, IReadOnlyList<V1Pod> gone) =>
        pods.Count == count
        && pods.All(pod => pod.Metadata.DeletionTimestamp is null
            && pod.Status.Conditions?.Any(condition => condition is { Type: "Ready", Status: "True" }) == true
            && gone.All(other => other.Metadata.Uid != pod.Metadata.Uid));

    /// <summary>Whether all pods of a cluster with one replica to each master are ready, none of which is one of <paramref name="gone"/>, and their servers agree and serve.</summary>
    public async Task<bool> AreWholeAsync(int shards, IReadOnlyList<V1Pod> gone, CancellationToken cancellationToken)
    {
        var pods = await ListAsync(cancellationToken);
        return AreReady(pods, 2 * shards, gone)
            && await FormedCheck.IsFormedAsync(_pool, [.. pods.Select(pod => pod.Status.PodIP)], shards, cancellationToken)
            && await AgreeAsync([.. pods.Select(EndpointOf)], cancellationToken);
    }

    /// <summary>Whether these servers know each other and nobody else, say the same of all slots, and serve.</summary>
    public async Task<bool> AgreeAsync(IReadOnlyList<RedisEndpoint> members, CancellationToken cancellationToken)
    {
        var infos = await Task.WhenAll(members.Select(server => AskAsync(server, ClusterCommands.Info, cancellationToken)));
        var tables = await Task.WhenAll(members.Select(server => AskAsync(server, ClusterCommands.Nodes, cancellationToken)));
        return infos.All(info => info.IsOk && info.KnownNodes == members.Count) && tables.All(table => table.AgreesOnSlotsWith(tables[0]));
    }

    public Task<NodeId> IdAsync(RedisEndpoint server, CancellationToken cancellationToken) => AskAsync(server, ClusterCommands.MyId, cancellationToken);

    /// <summary>The master of a shard of those that the cluster was made with, and its replica.</summary>
    public async Task<(V1Pod Master, V1Pod Replica)> FindAsync(int shard, int shards, CancellationToken cancellationToken)
    {
        var slot = SlotPartition.Split(shards)[shard].First();

        // Each is asked for itself: others may know an old address of it.
        var pods = await ListAsync(cancellationToken);
        var nodes = await Task.WhenAll(pods.Select(async pod => (Pod: pod, Node: (await AskAsync(EndpointOf(pod), ClusterCommands.Nodes, cancellationToken)).Myself!)));
        var master = nodes.First(server => server.Node.Slots.Contains(slot));
        return (master.Pod, nodes.First(server => server.Node.MasterId == master.Node.Id).Pod);
    }

    /// <summary>Has a replica take over from its master, and asks again where that came to nothing.</summary>
    public async Task HandOverAsync(V1Pod replica, CancellationToken cancellationToken)
    {
        var clock = Stopwatch.StartNew();
        var asked = -HandoverTime;
        await Waiting.UntilAsync(
            $"{replica.Metadata.Name} leads its shard",
            TimeSpan.FromSeconds(90),
            async () =>
            {
                var isMaster = (await AskAsync(EndpointOf(replica), ServerCommands.Info("replication"), cancellationToken)).IsMaster;
                if (!isMaster && clock.Elapsed - asked >= HandoverTime)
                {
                    asked = clock.Elapsed;
                    await RedisCli.RunAsync(["-h", replica.Status.PodIP, "CLUSTER", "FAILOVER"], cancellationToken);
                }

                return isMaster;
            },
            cancellationToken);
    }

    /// <summary>Asks the operator to make a replica the master, and waits until it is.</summary>
    public async Task RequestHandoverAsync(V1Pod replica, CancellationToken stop)
    {
        var annotation = $$"""{"metadata":{"annotations":{"slotwise.dev/take-over":"{{DateTime.UtcNow:O}}"} } }""";
        var patch = new V1Patch(annotation, V1Patch.PatchType.MergePatch);
        await home.Api.CoreV1.PatchNamespacedPodAsync(
            patch, replica.Name(), BenchNamespace.Name, cancellationToken: stop);
        await Waiting.UntilAsync(
            $"{replica.Name()} leads its shard",
            TimeSpan.FromSeconds(150),
            async () => (await AskAsync(EndpointOf(replica), ServerCommands.Info("replication"), stop)).IsMaster,
            stop);
    }

    /// <summary>Returns the pod that replaces a deleted replica, as soon as it has copied its master.</summary>
    public async Task<V1Pod> WaitUntilSuccessorIsInSyncAsync(V1Pod deleted, CancellationToken stop)
    {
        V1Pod? successor = null;
        await Waiting.UntilAsync(
            $"the successor of {deleted.Name()} is in sync",
            TimeSpan.FromSeconds(150),
            async () =>
            {
                successor ??= (await ListAsync(stop)).FirstOrDefault(pod =>
                    pod.Name() == deleted.Name() && pod.Uid() != deleted.Uid() && pod.Status.PodIP is not null);
                return successor is not null
                    && (await AskAsync(EndpointOf(successor), ServerCommands.Info("replication"), stop)).IsMasterLinkUp;
            },
            stop);
        return successor!;
    }

    /// <summary>Introduces servers that have lost each other, and tells replicas their master's new address.</summary>
    public async Task ReconnectAsync(CancellationToken cancellationToken)
    {
        var servers = await EndpointsAsync(cancellationToken);
        foreach (var server in servers)
        {
            var table = await AskAsync(server, ClusterCommands.Nodes, cancellationToken);
            var self = table.Myself!;
            foreach (var lost in servers.Where(other => table.Nodes.All(node => node.Ip != other.Host)))
            {
                await AskAsync(server, ClusterCommands.Meet(lost.Host, lost.Port, self.BusPort), cancellationToken);
            }

            // REPLICATE ends a running copy, so a replica with the right address is left alone.
            var info = await AskAsync(server, ServerCommands.Info("replication"), cancellationToken);
            if (self.MasterId is { } master && table.Find(master)?.Ip != info.MasterHost)
            {
                await AskAsync(server, ClusterCommands.Replicate(master), cancellationToken);
            }
        }
    }

    public Task DeleteAsync(V1Pod pod, CancellationToken cancellationToken) =>
        home.Api.CoreV1.DeleteNamespacedPodAsync(pod.Metadata.Name, BenchNamespace.Name, cancellationToken: cancellationToken);

    /// <summary>Waits for the end of all, so that the next figure is not measured beside it.</summary>
    public Task WaitUntilGoneAsync(CancellationToken cancellationToken) => Waiting.UntilAsync(
        $"no pod with the labels {selector} is left", TimeSpan.FromSeconds(120), async () => (await ListAsync(cancellationToken)).Count == 0, cancellationToken);

    public Task WaitUntilRestartedAsync(V1Pod pod, CancellationToken cancellationToken) => Waiting.UntilAsync(
        $"the container of {pod.Metadata.Name} was started again",
        TimeSpan.FromSeconds(90),
        async () => (await ListAsync(cancellationToken)).Any(now => now.Metadata.Uid == pod.Metadata.Uid && Restarts(now) > Restarts(pod)),
        cancellationToken);

    static int Restarts(V1Pod pod) => pod.Status.ContainerStatuses.Sum(container => container.RestartCount);

    /// <summary>How many keys the masters hold.</summary>
    public async Task<long> CountKeysAsync(CancellationToken cancellationToken)
    {
        await using var client = await Security.ConnectAsync(await EndpointsAsync(cancellationToken), options: null, cancellationToken);
        var counts = await Task.WhenAll(client.Masters.Select(master => AskAsync(Security.Endpoint(master.Host), ServerCommands.DbSize, cancellationToken)));
        return counts.Sum();
    }

    /// <exception cref="InvalidOperationException">There are fewer, or more.</exception>
    public async Task CheckKeysAsync(long expected, string after, CancellationToken cancellationToken)
    {
        var found = await CountKeysAsync(cancellationToken);
        if (found != expected)
        {
            throw new InvalidOperationException(string.Create(CultureInfo.InvariantCulture, $"{found} of {expected} keys are there after {after}"));
        }
    }

    public ValueTask DisposeAsync() => _pool.DisposeAsync();

    Task<T> AskAsync<T>(RedisEndpoint server, RedisCommand<T> command, CancellationToken cancellationToken) =>
        _pool.Get(server, $"check-{server.Host}", Security.Login).ExecuteAsync(command, TimeSpan.FromSeconds(5), cancellationToken);
}
