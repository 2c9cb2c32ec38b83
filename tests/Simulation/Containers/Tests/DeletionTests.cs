using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;

namespace Slotwise.Simulation.Containers.Tests;

/// <summary>What hooks and operator do together when pods without volumes are deleted, or their owners.</summary>
public sealed class DeletionTests
{
    const int Grace = 900;

    readonly ClusterRun _run = new() { Grace = Grace };

    List<V1Pod> Pods => [.. _run.Kubernetes.Caches.Pods.List()];

    [Theory]
    [InlineData("Background")]
    [InlineData("Foreground")]
    public void The_pods_of_a_deleted_cluster_wait_for_no_replica(string policy) => Run(shards: 3, async () =>
    {
        await DeleteAsync<RedisCluster>("orders", policy);

        await _run.UntilAsync(() => Pods.Count == 0, within: 10);
    });

    [Fact]
    public void A_cluster_that_is_created_again_at_once_waits_for_no_earlier_pod() => Run(shards: 3, async () =>
    {
        var again = new RedisCluster
        {
            Metadata = new V1ObjectMeta { Name = "orders", NamespaceProperty = "default" },
            Spec = _run.Cluster.Spec,
        };
        await DeleteAsync<RedisCluster>("orders");
        await _run.Kubernetes.User.CreateAsync(again, CancellationToken.None);

        await _run.UntilAsync(() => _run.IsReady, within: 30);
    });

    [Fact]
    public void The_pods_of_a_deleted_namespace_wait_for_no_replica() => Run(shards: 3, async () =>
    {
        _run.Kubernetes.Store.DeletedNamespaces.Add("default");
        await DeletePodsAsync();

        // Kubernetes looks for the pods after five seconds, and then only after half their grace period.
        await _run.UntilAsync(() => Pods.Count == 0 && _run.Redis.Running.Count == 0, within: 4);
        Assert.Null(_run.Kubernetes.Caches.Services.Get(new NamespacedName("default", "orders-nodes")));
    });

    [Fact]
    public void A_master_waits_for_a_replica_that_does_not_start_for_minutes() => Run(shards: 1, async () =>
    {
        _run.Kubernetes.SetMissing("redis:7.0", true);
        await AssertKeySurvivesAsync(async () =>
        {
            await DeletePodsAsync();
            await _run.PassAsync(400);
            _run.Kubernetes.SetMissing("redis:7.0", false);
        });
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void The_keys_outlive_the_deletion_of_all_pods_while_the_replica_hangs(int shards) => Run(shards, () =>
        AssertKeySurvivesAsync(() =>
        {
            _run.Server(_run.MasterOf(0) == "orders-0-0" ? "orders-0-1" : "orders-0-0").IsPaused = true;
            return DeletePodsAsync();
        }));

    [Fact]
    public void A_cluster_that_is_deleted_without_its_objects_dismisses_no_server() => Run(shards: 1, async () =>
    {
        var master = _run.Server(_run.MasterOf(0));
        await DeleteAsync<RedisCluster>("orders", "Orphan");
        await _run.PassAsync(2);
        await DeletePodsAsync();

        await _run.PassAsync(100);
        Assert.True(master.IsRunning);
    });

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void A_replica_that_is_deleted_as_its_master_ends_keeps_the_keys(int shards) => Run(shards, () =>
        AssertKeySurvivesAsync(async () =>
        {
            var master = _run.MasterOf(0);
            _run.Containers.Find(master)!.Terminate();
            await DeleteAsync<V1Pod>(master);
            await DeleteAsync<V1Pod>(master == "orders-0-0" ? "orders-0-1" : "orders-0-0");
        }));

    [Theory]
    [InlineData(1, "Background")]
    [InlineData(3, "Background")]
    [InlineData(1, "Foreground")]
    [InlineData(3, "Foreground")]
    public void The_keys_outlive_a_deleted_StatefulSet(int shards, string policy) => Run(shards, () =>
        AssertKeySurvivesAsync(() => DeleteAsync<V1StatefulSet>("orders-0", policy)));

    void Run(int shards, Func<Task> body) => _run.Run(shards, replicas: 1, hasStorage: false, body);

    /// <summary>Writes a key to shard 0, and finds it again after all the shard's pods were replaced.</summary>
    async Task AssertKeySurvivesAsync(Func<Task> delete)
    {
        var slots = _run.Server(_run.MasterOf(0)).View.Slots;
        var key = Enumerable.Range(0, 100).Select(number => $"{number}").First(key => slots.Contains(SlotHash.Of(key)));
        Assert.Equal("OK", await AskMasterAsync(new RedisCommand("SET", key, "kept")));
        await _run.PassAsync(1);
        var before = Pods.Where(pod => pod.Metadata.Name!.StartsWith("orders-0-", StringComparison.Ordinal)).ToList();

        await delete();

        await _run.UntilAsync(
            () => !Pods.Exists(pod => before.Exists(old => old.Metadata.Uid == pod.Metadata.Uid)), within: 400);
        await _run.PassAsync(30);
        await _run.UntilAsync(() => _run.IsReady);
        Assert.Equal("kept", await AskMasterAsync(new RedisCommand("GET", key)));
    }

    async Task<string?> AskMasterAsync(RedisCommand command)
    {
        var master = new RedisEndpoint(_run.Server(_run.MasterOf(0)).Address, 6379);
        var timeout = TimeSpan.FromSeconds(1);
        var nodes = _run.Redis.NodesFor("client");
        await using var session = await nodes.OpenAsync(master, null, timeout, CancellationToken.None);
        return (await session.ExecuteAsync([command], timeout, CancellationToken.None))[0].AsText();
    }

    Task DeletePodsAsync() => Task.WhenAll(Pods.Select(pod => DeleteAsync<V1Pod>(pod.Metadata.Name!)));

    Task DeleteAsync<T>(string name, string policy = "Background")
        where T : class, IKubernetesObject<T> => _run.Kubernetes.User.DeleteAsync<T>(
            "default", name, new DeleteOptions { PropagationPolicy = policy }, CancellationToken.None);
}
