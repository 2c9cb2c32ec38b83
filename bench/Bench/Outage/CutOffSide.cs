using k8s.Models;
using Slotwise.Bench.OnCluster;
using Slotwise.LocalKubernetes.Clusters;
using Slotwise.Redis;
using Slotwise.Scenarios.Writers;

namespace Slotwise.Bench.Outage;

/// <summary>One of the clusters that suffer the same cut, and what each fault has cost it.</summary>
sealed class CutOffSide(string name, IMeasuredCluster cluster, LocalCluster local, CancellationToken stop)
{
    public const int Shards = 3;

    static readonly TimeSpan Within = TimeSpan.FromSeconds(120);

    public string Name => name;

    public ClusterPods Pods => cluster.Pods;

    /// <summary>Of the shard whose master was on the node.</summary>
    public List<ShardAccount> MasterCuts { get; } = [];

    /// <summary>Of shards whose replica was on the node.</summary>
    public List<ShardAccount> ReplicaCuts { get; } = [];

    public List<ShardAccount> ReplicaKills { get; } = [];

    public Task WaitUntilWholeAsync() => cluster.WaitUntilWholeAsync([], stop);

    /// <summary>Hands over until the node has exactly one master, so that the others can elect.</summary>
    public async Task ArrangeAsync(string host)
    {
        var shards = await FindOnAsync(host);
        foreach (var (index, master, replica) in shards)
        {
            if (master.Spec.NodeName == replica.Spec.NodeName)
            {
                throw new InvalidOperationException($"{name}: {host} has both servers of shard {index}");
            }

            var misplaced = index == shards[0].Index ? replica : master;
            if (misplaced.Spec.NodeName == host)
            {
                await Pods.HandOverAsync(replica, stop);
                await WaitUntilWholeAsync();
            }
        }
    }

    /// <summary>Writes to the shards of a node until <paramref name="healed"/> has ended.</summary>
    /// <returns>Once the writers have begun, the task that waits for the rest.</returns>
    public async Task<Task> WatchAsync(string host, Task healed)
    {
        var watches = new List<Task>();
        foreach (var (index, master, _) in await FindOnAsync(host))
        {
            var accounts = master.Spec.NodeName == host ? MasterCuts : ReplicaCuts;
            watches.Add(FinishAsync(await StartAsync(index), index, healed, accounts));
        }

        return Task.WhenAll(watches);
    }

    public async Task KillReplicaAsync(int shard)
    {
        var (_, replica) = await Pods.FindAsync(shard, Shards, stop);
        var writers = await StartAsync(shard);
        await FinishAsync(writers, shard, KillAsync(), ReplicaKills);

        async Task KillAsync()
        {
            PodProcess.Kill(replica.Metadata.Name, replica.Metadata.Uid);
            await Pods.WaitUntilRestartedAsync(replica, stop);
            await Waiting.UntilAsync($"{name} is whole", Within, () => Pods.AreWholeAsync(Shards, [], stop), stop);
        }
    }

    /// <summary>The shards with a server on the node; those with their master there come first.</summary>
    async Task<List<(int Index, V1Pod Master, V1Pod Replica)>> FindOnAsync(string host)
    {
        var shards = new List<(int Index, V1Pod Master, V1Pod Replica)>();
        for (var index = 0; index < Shards; index++)
        {
            var (master, replica) = await Pods.FindAsync(index, Shards, stop);
            if (master.Spec.NodeName == host || replica.Spec.NodeName == host)
            {
                shards.Add((index, master, replica));
            }
        }

        return [.. shards.OrderBy(shard => shard.Master.Spec.NodeName != host)];
    }

    async Task<ShardWriters> StartAsync(int shard)
    {
        var (master, replica) = await Pods.FindAsync(shard, Shards, stop);
        var writers = new ShardWriters(local, SlotPartition.Split(Shards)[shard], PlaceOf(master), PlaceOf(replica));
        await WaitForWritesAsync(() => writers.HaveBegun);
        return writers;

        static (string, string) PlaceOf(V1Pod pod) => (pod.Spec.NodeName, pod.Status.PodIP);
    }

    async Task FinishAsync(ShardWriters writers, int shard, Task healed, List<ShardAccount> accounts)
    {
        await using (writers)
        {
            await healed;
            await WaitForWritesAsync(() => writers.IsWritable);
            var (master, _) = await Pods.FindAsync(shard, Shards, stop);
            var account = await writers.StopAsync(ClusterPods.EndpointOf(master));
            lock (accounts)
            {
                accounts.Add(account);
            }
        }
    }

    Task WaitForWritesAsync(Func<bool> areTaken) =>
        Waiting.UntilAsync($"{name} takes writes", Within, () => Task.FromResult(areTaken()), stop);
}
