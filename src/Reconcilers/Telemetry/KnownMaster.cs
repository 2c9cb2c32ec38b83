using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>
/// The process that was last seen as a shard's master. Servers, preStop hooks and the operator can all change masters,
/// so a change is classified by what reconciles observed, not by who requested it.
/// </summary>
public sealed record KnownMaster(string Pod, string PodUid, int Restarts, NodeId Id)
{
    /// <summary>
    /// Whether a reconcile found this master gone or restarted before the shard had a new master. The change of master
    /// then counts as a failover.
    /// </summary>
    public bool WasSeenDown { get; init; }

    internal static KnownMaster? Next(KnownMaster? before, ClusterView view, int shard)
    {
        // A master that restarted still claims its slots until a replica replaces it.
        if (view.MasterOf(shard) is { } master && !(before?.IsRestartedAs(master) == true && HasJustStarted(master)))
        {
            return new KnownMaster(master.Pod.Name, master.Pod.Uid, master.Pod.Restarts, master.Id);
        }

        return before is null ? null : before with { WasSeenDown = before.IsDownIn(view) };
    }

    /// <summary>Returns why another pod has become the shard's master; null if none has.</summary>
    internal MasterChange? ChangeIn(ClusterView view, int shard)
    {
        if (view.MasterOf(shard) is not { } successor || successor.Pod.Name == Pod)
        {
            return null;
        }

        var isFailed = WasSeenDown || successor.Server.NodeTable.Find(Id) is { HasFailed: true };
        return FindPod(view) switch
        {
            // A master's preStop hook hands its role to a replica, and its pod may be gone before the next reconcile.
            null or { IsTerminating: true } => isFailed ? MasterChange.PodDeleted : MasterChange.Handover,
            var pod when pod.RefusesConnections || pod.Restarts > Restarts || pod.HasExited =>
                MasterChange.ProcessExited,
            _ => isFailed ? MasterChange.Unreachable : MasterChange.Handover,
        };
    }

    static bool HasJustStarted(Member master) => master.Server.Info.Uptime < TimeSpan.FromSeconds(30);

    bool IsRestartedAs(Member master) =>
        master.Pod.Name == Pod && (master.Pod.Uid != PodUid || master.Pod.Restarts > Restarts);

    PodObservation? FindPod(ClusterView view) => view.Observation.Pods.FirstOrDefault(pod => pod.Uid == PodUid);

    bool IsDownIn(ClusterView view) =>
        WasSeenDown || FindPod(view) is not { Server: not null } pod || pod.Restarts > Restarts;
}

/// <summary>Why a shard has another master. All but the first are failovers.</summary>
public enum MasterChange
{
    /// <summary>The master served until its replica took over.</summary>
    Handover,

    /// <summary>The master's process exited, and its pod was not deleted.</summary>
    ProcessExited,

    /// <summary>The master's pod was deleted without a handover.</summary>
    PodDeleted,

    /// <summary>The master did not respond: it hung, or its node or network was lost.</summary>
    Unreachable,
}
