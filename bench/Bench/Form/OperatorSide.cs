using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Controllers;
using Slotwise.Kubernetes.Events;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;

namespace Slotwise.Bench.Form;

/// <summary>The operator's own reconciler on an API server in memory, with pods that are bare servers.</summary>
sealed class OperatorSide : IAsyncDisposable
{
    public static readonly NamespacedName Key = new("bench", "form");

    readonly RedisConnectionPool _pool = new();
    readonly CancellationTokenSource _stop = new();
    readonly List<Task> _loops = [];
    readonly ServerFleet _fleet = new();
    readonly MemoryApi _api = new();
    readonly ClusterInformers _informers;
    readonly RedisClusterController _reconciler;
    readonly Controller<RedisCluster> _controller;
    readonly CancellationTokenSource _pause = new();
    Func<V1Pod, string>? _startServer;
    Task _passes = Task.CompletedTask;

    /// <param name="plan">In place of <see cref="Rules.Plan"/>.</param>
    public OperatorSide(Func<ClusterView, Plan>? plan = null)
    {
        var logger = LoggerFactory.Create(_ => { });
        _informers = new ClusterInformers(_api, [], TimeProvider.System, new Random(1), logger.CreateLogger("informers"));
        _reconciler = new RedisClusterController(
            _informers.Caches,
            new ClusterObserver(_informers.Caches, _pool, TimeProvider.System),
            _api,
            _pool,
            new RandomPasswordSource(),
            new NoEvents(),
            TimeProvider.System,
            logger.CreateLogger<RedisClusterController>(),
            plan)
        {
            // Migration jobs are measured with the polling that guards their target's replicas.
            Watchers = new([new JobWatch(new NoEvents(), (_, _, fault) => Console.Error.WriteLine(fault))]),
        };
        _controller = new Controller<RedisCluster>(_reconciler, new ControllerOptions(), TimeProvider.System, logger.CreateLogger("controller"));
        _informers.Attach(_controller);
    }

    /// <summary>The servers' command line; by default the redis-server on the PATH.</summary>
    public IReadOnlyList<string>? Program { get; init; }

    public IKubernetesApi Api => _api;

    public int Writes => _api.Writes;

    public bool AreAllReady =>
        _informers.Caches.Clusters.List().All(cluster => cluster.Status?.Conditions.Any(condition => condition is { Type: "Ready", Status: "True" }) == true);

    public RedisConnectionPool Pool => _pool;

    public IReadOnlyList<string> Addresses => _fleet.Addresses;

    /// <summary>Makes the objects and the pods with their servers, and waits until all pods are ready. Nothing is formed yet.</summary>
    public async Task PrepareAsync(int network, int shards, int replicas, CancellationToken cancellationToken)
    {
        var (cluster, secret) = await CreateClusterAsync(Key, shards, replicas, cancellationToken);
        var acl = _fleet.WriteFile("users.acl", secret.Data![CredentialKeys.AclFile.Name]);
        var conf = ConfigMaps.Build(cluster).Data![ConfigMaps.RedisConfKey].Split('\n').Where(line => !line.StartsWith("bind ", StringComparison.Ordinal)
            && !line.StartsWith("dir ", StringComparison.Ordinal)
            && !line.StartsWith("aclfile ", StringComparison.Ordinal));
        var config = $"{string.Join('\n', conf)}\naclfile {acl}\nmasterauth replication-password-of-the-bench";
        _startServer = StartServer;
        await CreatePodsAsync(cluster, StartServer, cancellationToken);
        await _fleet.WaitUntilUpAsync(_pool, credentials: null, cancellationToken);
        _loops.AddRange(_informers.All.Select(informer => informer.RunAsync(_stop.Token)));
        await Task.WhenAll(_informers.All.Select(informer => informer.WaitForSyncAsync(cancellationToken)));

        string StartServer(V1Pod pod)
        {
            _fleet.Start(network, $"{RedisConfig.RunDirectory}/{cluster.Metadata.Uid}/{pod.Metadata.Uid}/redis.conf", config, Program);
            return _fleet.Addresses[^1];
        }
    }

    /// <summary>Makes the resource and the Secret with the operator's passwords.</summary>
    public async Task<(RedisCluster Cluster, V1Secret Secret)> CreateClusterAsync(NamespacedName key, int shards, int replicas, CancellationToken cancellationToken)
    {
        var cluster = await _api.CreateAsync(
            new RedisCluster
            {
                Metadata = new V1ObjectMeta { Name = key.Name, NamespaceProperty = key.Namespace },
                Spec = new RedisClusterSpec { Shards = shards, ReplicasPerShard = replicas, Image = "redis:7.0" },
            },
            cancellationToken);
        return (cluster, await _api.CreateAsync(Credentials.BuildSecret(cluster, "operator-password-of-the-bench", "replication-password-of-the-bench"), cancellationToken));
    }

    /// <summary>Makes a cluster's StatefulSets and their pods, each ready at the address that <paramref name="startServer"/> gives.</summary>
    public async Task CreatePodsAsync(RedisCluster cluster, Func<V1Pod, string> startServer, CancellationToken cancellationToken)
    {
        for (var shard = 0; shard < cluster.Spec.Shards; shard++)
        {
            var set = await _api.CreateAsync(StatefulSets.Build(cluster, shard), cancellationToken);
            await CreatePodsAsync(cluster, set, shard, startServer, cancellationToken);
        }
    }

    /// <summary>Raises spec.shards, and gives the StatefulSets that the operator then makes their pods.</summary>
    public async Task GrowAsync(int shards, CancellationToken token)
    {
        var patch = new JsonObject { ["spec"] = new JsonObject { ["shards"] = shards } };
        var cluster = await _api.MergePatchAsync<RedisCluster>(Key.Namespace, Key.Name, patch, null, token);
        for (var shard = Addresses.Count / cluster.Spec.ServersPerShard; shard < shards; shard++)
        {
            var name = NamespacedName.Of(StatefulSets.Build(cluster, shard));
            V1StatefulSet? set;
            while ((set = _informers.Caches.StatefulSets.Get(name)) is null)
            {
                await Task.Delay(20, token);
            }

            await CreatePodsAsync(cluster, set, shard, _startServer!, token);
        }
    }

    /// <summary>Lets the operator loose.</summary>
    public void Go() => _passes = _controller.RunAsync(_pause.Token);

    /// <summary>Ends the operator's own passes; the caches stay up to date.</summary>
    public async Task PauseAsync()
    {
        await _pause.CancelAsync();
        await _passes;
    }

    /// <summary>One pass over each cluster, now.</summary>
    public async Task PassAsync(CancellationToken cancellationToken)
    {
        foreach (var cluster in _informers.Caches.Clusters.List())
        {
            await _reconciler.ReconcileAsync(NamespacedName.Of(cluster), cancellationToken);
        }
    }

    /// <summary>Waits until every cluster's status says Ready and nothing is written any more.</summary>
    public async Task WaitUntilSettledAsync(CancellationToken cancellationToken)
    {
        var writes = -1;
        while (writes != _api.Writes || !AreAllReady)
        {
            writes = _api.Writes;
            await Task.Delay(TimeSpan.FromSeconds(1), cancellationToken);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await PauseAsync();
        await _stop.CancelAsync();
        await Task.WhenAll(_loops.Select(loop => loop.ContinueWith(_ => { }, TaskScheduler.Default)));
        var uid = _informers.Caches.Clusters.Get(Key)?.Metadata.Uid;
        _controller.Dispose();
        await _pool.DisposeAsync();
        await _fleet.DisposeAsync();
        if (uid is not null)
        {
            Directory.Delete($"{RedisConfig.RunDirectory}/{uid}", recursive: true);
            if (!Directory.EnumerateFileSystemEntries(RedisConfig.RunDirectory).Any())
            {
                Directory.Delete(RedisConfig.RunDirectory);
            }
        }

        _stop.Dispose();
        _pause.Dispose();
    }

    async Task CreatePodsAsync(
        RedisCluster cluster, V1StatefulSet set, int shard, Func<V1Pod, string> startServer, CancellationToken token)
    {
        var asKubelet = new ApplyOptions { FieldManager = "kubelet", Subresource = "status" };
        for (var ordinal = 0; ordinal < cluster.Spec.ServersPerShard; ordinal++)
        {
            var pod = await _api.CreateAsync(BuildPod(cluster, set, shard, ordinal), token);
            await _api.ApplyAsync(Ready(pod, startServer(pod)), asKubelet, token);
        }
    }

    static V1Pod BuildPod(RedisCluster cluster, V1StatefulSet set, int shard, int ordinal) => new()
    {
        Metadata = new V1ObjectMeta
        {
            Name = ClusterNames.Pod(cluster.Metadata.Name!, shard, ordinal),
            NamespaceProperty = cluster.Metadata.NamespaceProperty,
            Labels = ClusterMetadata.Labels(cluster, shard),
            Annotations = set.Spec!.Template.Metadata!.Annotations,
            OwnerReferences = [new V1OwnerReference { ApiVersion = set.ApiVersion, Kind = set.Kind, Name = set.Metadata.Name!, Uid = set.Metadata.Uid!, Controller = true }],
        },
        Spec = PodTemplates.Build(cluster, shard).Spec! with { NodeName = string.Create(CultureInfo.InvariantCulture, $"host-{shard % 3}") },
    };

    static V1Pod Ready(V1Pod pod, string address) => new()
    {
        Metadata = new V1ObjectMeta { Name = pod.Metadata.Name, NamespaceProperty = pod.Metadata.NamespaceProperty },
        Status = new V1PodStatus
        {
            Phase = "Running",
            PodIP = address,
            Conditions = [new V1Condition { Type = "Ready", Status = "True" }],
            ContainerStatuses =
            [
                new V1ContainerStatus
                {
                    Name = ClusterNames.RedisContainer,
                    Image = "redis:7.0",
                    Ready = true,
                    ContainerID = $"bench://{pod.Metadata.Uid}",
                    State = new V1ContainerState { Running = new V1ContainerStateRunning { StartedAt = TimeProvider.System.GetUtcNow() } },
                },
            ],
        },
    };

    sealed class NoEvents : IEventRecorder
    {
        public void Record(IKubernetesObject regarding, EventType type, string reason, string action, string message)
        {
        }
    }
}
