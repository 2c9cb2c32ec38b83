using k8s.Models;

namespace Slotwise.Bench.OnCluster;

/// <summary>A Redis Cluster on Kubernetes, with somebody who looks after it or without.</summary>
interface IMeasuredCluster
{
    ClusterPods Pods { get; }

    Task CreateAsync(int shards, bool onVolumes, CancellationToken cancellationToken);

    Task DeleteAsync(CancellationToken cancellationToken);

    /// <summary>Waits until it has all its pods, none of which is one of <paramref name="gone"/>, and all servers agree.</summary>
    Task WaitUntilWholeAsync(IReadOnlyList<V1Pod> gone, CancellationToken cancellationToken);
}
