using System.Text.Json.Nodes;
using Slotwise.Kubernetes.Models;
using Slotwise.Redis;
using Slotwise.Simulation.Redis.Server;

namespace Slotwise.Simulation.Runs;

/// <summary>The pods that the operator ends. What they were is known only before it does: a pod that is being deleted gives its role away within moments.</summary>
public sealed partial class RunWorld
{
    readonly Dictionary<ObjectWrite, IReadOnlyList<StoppedPod>> _stopping = new(ReferenceEqualityComparer.Instance);

    /// <summary>Whether a pod that was stopped has a successor that serves.</summary>
    public bool IsBackInService(string pod, string uid) => PodOf(pod) is { } present && present.Metadata.Uid != uid && IsReady(present);

    /// <summary>Whether the pod stays, and its server takes writes or is in sync.</summary>
    public bool Works(string pod) => PodOf(pod) is { Metadata.DeletionTimestamp: null } present
        && Servers.Any(server => IsIn(server, present) && (server.View.AcceptsWrites || server.View.IsInSync));

    /// <summary>Whether the pod that a server was started in is there.</summary>
    public bool HasPod(ServerProcess server)
    {
        return PodOf(server.Name) is { } pod && IsIn(server, pod);
    }

    static bool IsIn(ServerProcess server, V1Pod pod) => server.Setup.ConfigFile.Contains(pod.Metadata.Uid!, StringComparison.Ordinal);

    static string SetOf(V1Pod pod) => pod.Metadata.Name![..pod.Metadata.Name!.LastIndexOf('-')];

    void NoteStops(ObjectWrite write)
    {
        if (FindStopped(write) is { Count: > 0 } pods)
        {
            _stopping[write] = pods;
        }
    }

    void TellStops(ObjectWrite write)
    {
        // One that is meant for an earlier pod of the name is refused.
        if (_stopping.Remove(write, out var pods) && pods.Where(pod => write.Kind != "Pod" || !IsThere(pod)).ToList() is { Count: > 0 } stopped)
        {
            ForEachLaw(law => law.Stopped(write, stopped));
        }
    }

    List<StoppedPod> FindStopped(ObjectWrite write) => write switch
    {
        { Kind: "Pod", Verb: "delete" } => PodsWhere(pod => pod.Metadata.Name == write.ObjectName),
        { Kind: "StatefulSet", Verb: "delete", IsOrphaning: false } => PodsWhere(pod => SetOf(pod) == write.ObjectName),
        { Kind: "StatefulSet" } when (write.Body?["spec"] as JsonObject)?["replicas"] is { } replicas =>
            PodsWhere(pod => SetOf(pod) == write.ObjectName && PlaceOf(pod.Metadata.Name!)?.Ordinal >= replicas.GetValue<int>()),
        _ => [],
    };

    List<StoppedPod> PodsWhere(Func<V1Pod, bool> matches) =>
        [.. Kubernetes.Caches.Pods.List().Where(pod => pod.Metadata.DeletionTimestamp is null && PlaceOf(pod.Metadata.Name!) is not null && matches(pod)).Select(Describe)];

    /// <summary>Somebody else has its slots by now, which it has not heard.</summary>
    public bool IsReplaced(ServerProcess master) =>
        Servers.Any(other => other != master && other.View.IsMaster && other.View.ConfigEpoch > master.View.ConfigEpoch && other.View.Slots.Overlaps(master.View.Slots));

    StoppedPod Describe(V1Pod pod)
    {
        var server = Servers.FirstOrDefault(server => IsIn(server, pod) && !FatalValues.HangsForGood(server));
        return new StoppedPod(
            pod.Metadata.Name!,
            pod.Metadata.Uid!,
            server is { View.IsMaster: true } && !IsReplaced(server) ? server.View.Slots : SlotSet.Empty,
            server is not null && Servers.Any(other => other.Replication.Master == server && other.View.IsInSync))
        {
            Worked = server is not null && (server.View.IsMaster || server.View.IsInSync)
                && !HasJustBegun(server, pod)
                && !HangsAsFormerMaster(server)
                && !HasStartedUnseen(server, pod),
        };
    }

    /// <summary>On a host that is cut off, a new server runs without slots while its pod seems stuck.</summary>
    static bool HasStartedUnseen(ServerProcess server, V1Pod pod) =>
        server.View is { IsMaster: true, Slots.IsEmpty: true } && pod.Status?.Phase == "Pending";

    /// <summary>Such a server still calls itself a master, and is neither a master nor a copy of one.</summary>
    bool HangsAsFormerMaster(ServerProcess server) =>
        server is { IsPaused: true, View.IsMaster: true } && IsReplaced(server);

    /// <summary>A pod that seems stuck may start right before its end. A master serves only after 2 s.</summary>
    bool HasJustBegun(ServerProcess server, V1Pod pod) =>
        Simulator.Now - server.StartedAt < TimeSpan.FromSeconds(1) && pod.Status?.Phase == "Pending";

    bool IsThere(StoppedPod pod) => PodOf(pod.Name) is { Metadata.DeletionTimestamp: null } present && present.Metadata.Uid == pod.Uid;

    internal V1Pod? PodOf(string name) => Kubernetes.Caches.Pods.Get(new NamespacedName(Key.Namespace, name));
}
