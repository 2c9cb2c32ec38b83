using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Redis;
using Slotwise.Simulation.Kubernetes.Pods;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Runs;

/// <summary>When all is done: the world is as it was asked for, and nothing in it works on anything any more.</summary>
public sealed partial class RunWorld
{
    /// <summary>What keeps the cluster from being as it shall be; null when it is.</summary>
    public string? FindBroken()
    {
        if (Cluster is not { } cluster)
        {
            return null;
        }

        var servers = Servers;
        var owners = servers.Where(server => server.View is { IsMaster: true, IsServing: true, IsLoading: false } && !server.IsPaused).ToList();
        if (owners.Sum(server => server.View.Slots.Count) < SlotSet.SlotCount)
        {
            return $"nobody serves slots {owners.Aggregate(SlotSet.Empty, (all, server) => all.Union(server.View.Slots)).Complement()}";
        }

        for (var shard = 0; shard < WantedShards; shard++)
        {
            for (var ordinal = 0; ordinal < cluster.Spec.ServersPerShard; ordinal++)
            {
                var name = ClusterNames.Pod(Key.Name, shard, ordinal);
                if (ServerOf(name) is not { } server)
                {
                    return $"{name} does not run";
                }

                // A connection to a process that has ended is taken for alive for a while.
                if (server.IsPaused || server.View.IsLoading || (!server.View.IsMaster && !(server.View.IsInSync && server.View.Master is { IsRunning: true })))
                {
                    return $"{name} is no {(server.View.IsMaster ? "master that answers" : "replica in sync")}";
                }
            }
        }

        return null;
    }

    /// <summary>What goes on by itself still and will be over soon, whoever wants what; null when nothing does. The operator may have to do something about it.</summary>
    string? FindUnrest() =>
        Kubernetes.Hosts.Select(host => host.FindWork()).FirstOrDefault(work => work is not null)
        ?? AllPods.Where(pod => pod.Containers.Any(IsUntried)).Select(pod => $"{pod.Name} has not been started again yet").FirstOrDefault()
        ?? Kubernetes.Caches.Pods.List().Where(pod => pod.Metadata.DeletionTimestamp is not null).Select(pod => $"{pod.Metadata.Name} is being deleted").FirstOrDefault()
        ?? AllServers.GroupBy(ClusterOf).Where(IsToStartAnew).Select(cluster => $"{cluster.First().Name} may get slots when it is sure that nobody has their keys").FirstOrDefault()
        ?? AllServers.Except(Servers).Where(server => !server.View.IsServing).Select(server => $"{server.Name} does not serve").FirstOrDefault()
        ?? Servers.Where(server => !server.IsPaused).Select(FindUnrest).FirstOrDefault(unrest => unrest is not null)
        ?? Servers.Where(FatalValues.HangsForGood).Select(server => $"{server.Name} still hangs").FirstOrDefault()
        ?? FindFormingNeighbour()
        ?? FindDueMove()
        ?? FindWrongFence()
        ?? FindWrongUser()
        ?? FindWrongTls()
        ?? FindWrongAddress()
        ?? FindWrongExposure()
        ?? FindUnfinishedFeature();

    /// <summary>A handover that spreads masters is due five minutes after its note, and is no late write.</summary>
    async Task AwaitRespreadAsync()
    {
        if (Outcome is { Shortfall: null, IsRefused: false } && IsNear())
        {
            for (var end = Simulator.Now + (3 * Silence); IsNear() && Simulator.Now < end;)
            {
                await PassAsync(LookAgain);
            }

            await SettleAsync();
        }

        bool IsNear() => Kubernetes.Caches.StatefulSets.OwnedBy(Key).Any(set =>
            set.Metadata.Annotations?.GetValueOrDefault(ColocatedMasters.Annotation.Name) is { } note
            && DateTimeOffset.Parse(note.Split(' ')[1], null).AddMinutes(5) < Simulator.Time.GetUtcNow() + Silence);
    }

    /// <summary>A replica moves a while after its note, which is no late write.</summary>
    string? FindDueMove() => !Outcome.IsRefused && Kubernetes.Caches.StatefulSets.OwnedBy(Key).Any(set =>
        RescheduleAnnotation.Annotation.Read(set) is { } note
        && note.IsDue(Simulator.Time.GetUtcNow() + (2 * Silence))
        && !note.IsDue(Simulator.Time.GetUtcNow() - (2 * Silence)))
            ? "a replica is about to move"
            : null;

    string? FindFormingNeighbour() =>
        Kubernetes.Caches.Clusters.Get(Neighbour)?.Status?.Conditions
            .Any(condition => condition is { Type: "Reconciling", Status: "True" }) == true
            ? $"{Neighbour.Name} is not settled"
            : null;

    string? FindWrongFence() => (
        from server in Servers
        where Cluster is not null && !Outcome.IsRefused
        let isDue = Cluster!.Spec.FencesMasters && server.View.IsMaster
        let set = Kubernetes.Caches.StatefulSets.Get(Key with { Name = server.Name[..server.Name.LastIndexOf('-')] })
        where isDue != server.Config.MinReplicasToWrite > 0 || (isDue && FenceAnnotation.Of(set)?.Proof is null)
        select $"{server.Name} is {(isDue ? "not" : "still")} fenced").FirstOrDefault();

    string? FindWrongAddress() => (
        from server in Servers
        where Cluster is not null && !Outcome.IsRefused
        let service = Kubernetes.Caches.Services.Get(Key with { Name = PodServices.NameOf(server.Name) })
        where server.Config.AnnouncedIp != (Cluster!.Spec.AnnouncesServices ? service?.Spec!.ClusterIP : server.Address)
        select $"{server.Name} announces {server.Config.AnnouncedIp}").FirstOrDefault();

    /// <summary>
    /// A host that is cut off is called ready for most of a minute, so that long nobody knows whether the processes ended that had everything; by a clock that was set back it is
    /// another one.
    /// </summary>
    bool IsToStartAnew(IEnumerable<ServerProcess> cluster) =>
        cluster.All(server => server.View.Slots.IsEmpty) && cluster.Min(server => Simulator.Now - server.StartedAt) < 2 * Silence;

    /// <summary>Whether the container ended because of a fault that is over, and nobody has tried since.</summary>
    bool IsUntried(ContainerRun container) =>
        container.Status is { State.Waiting.Reason: "CrashLoopBackOff", LastState.Terminated.FinishedAt: { } ended } && Simulator.Time.GetUtcNow() - ended > Simulator.Now - CalmAt;

    string? FindUnrest(ServerProcess server) =>
        server.View.IsLoading || server.View.IsCopying ? $"{server.Name} gets its data"
        : Servers.FirstOrDefault(other => !other.IsPaused && server.View.Suspects(other.View.Id)) is { } suspect ? $"{server.Name} suspects {suspect.Name}"
        : !Outcome.IsRefused && !server.View.IsServing ? $"{server.Name} does not serve"
        : null;
}
