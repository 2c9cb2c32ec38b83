using Slotwise.Entities;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Simulation.Kubernetes.Control;
using Slotwise.Simulation.Reconciles.Rolling;

namespace Slotwise.Simulation.Reconciles.Volumes;

/// <summary>A cluster whose volumes are replaced. No claim may go unless another pod leads its shard.</summary>
sealed class VolumeCase
{
    readonly List<string> _faults = [];

    /// <param name="storage">See <see cref="Parse"/>.</param>
    public VolumeCase(string? storage, int shards = 2, int replicas = 1)
    {
        Roll = new Roll(shards, replicas, change: spec => spec with { Storage = Parse(storage) });
        World.LongestPause = 2;
        World.Kubernetes.Caches.Claims.AddHandler((before, after) =>
        {
            var pod = (before ?? after)!.Metadata.Name!["data-".Length..];
            if (before is { Metadata.DeletionTimestamp: null } && after is not { Metadata.DeletionTimestamp: null }
                && !VolumeClaims.UsesEmptyDir(World.Kubernetes.Caches.Pods.Get(new("default", pod))?.Spec))
            {
                Deleted.Add(pod);
                var others = World.Servers.Where(server => server.Name != pod && server.Name[..^1] == pod[..^1]);
                _faults.AddRange(others.Any(server => !server.View.Slots.IsEmpty) ? [] : [pod]);
            }
        });
    }

    public Roll Roll { get; }

    public ClusterCase World => Roll.World;

    /// <summary>The pods whose claims were deleted, in order. A pod in memory does not count.</summary>
    public List<string> Deleted { get; } = [];

    /// <summary><c>SIZE [CLASS]</c>, or null for no storage.</summary>
    public static RedisClusterStorage? Parse(string? storage) => storage?.Split(' ') is [var size, .. var kind]
        ? new() { Size = size, StorageClassName = kind.FirstOrDefault() }
        : null;

    public void Change(string? storage) => World.Change(spec => spec with { Storage = Parse(storage) });

    public void Request(string pod) =>
        World.Patch<V1Pod>(pod, """{"metadata":{"annotations":{"slotwise.dev/replace":"true"}}}""");

    public void Allow(string pod) => World.Patch<V1PersistentVolumeClaim>(
        $"data-{pod}", """{"metadata":{"annotations":{"slotwise.dev/allow-deletion":"true"}}}""");

    public void NoteLoss()
    {
        var note =
            $"\"{KeyLossAnnotation.Annotation}\":\"{new KeyLossAnnotation(World.Simulator.Time.GetUtcNow(), [])}\"";
        World.Patch<V1Secret>("orders-credentials", $$"""{"metadata":{"annotations":{ {{note}} } } }""");
    }

    public void AwaitStall(string reason) => World.RunUntil(() => World.Condition("Stalled").Reason == reason, 200);

    /// <summary>Settles. All keys are there, and claims and servers are as the spec says.</summary>
    public void AssertSettles()
    {
        World.Settle();
        var spec = World.Cluster.Spec;
        World.AssertShape(spec.Shards, spec.ReplicasPerShard);
        Assert.Empty(_faults);
        Assert.Equal("False", World.Condition("Stalled").Status);
        Assert.Equal(
            spec.Storage is { } storage
                ? World.Servers.Select(_ => $"{storage.Size} {storage.StorageClassName ?? ClaimBinder.StandardClass}")
                : [],
            World.Caches.Claims.List().Select(one => $"{VolumeClaims.CapacityOf(one)} {one.Spec!.StorageClassName}"));
        Assert.All(World.Servers, server => Assert.Equal(spec.Storage is not null, KeepsFile(server.Name)));
        Assert.DoesNotContain(World.Caches.StatefulSets.List(), ShardAnnotations.OutdatedClaims.IsOn);
    }

    public bool KeepsFile(string pod) => World.Ask(World.Server(pod), [new("INFO", "persistence")])[0].AsText()!
        .Contains("aof_enabled:1", StringComparison.Ordinal);
}
