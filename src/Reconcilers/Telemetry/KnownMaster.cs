using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>
/// The process that last led a shard. Servers, hooks and the operator all change masters, so a change is told from
/// what passes saw, not from who asked for it.
/// </summary>
public sealed record KnownMaster(string Pod, string PodUid, int Restarts, NodeId Id)
{
    /// <summary>Whether a pass found the shard without it, and with no other master.</summary>
    public bool WasMissed { get; init; }

    internal static KnownMaster? After(KnownMaster? before, ClusterView view, int shard)
    {
        // A master that restarted still claims its slots until a replica replaces it.
        if (view.MasterOf(shard) is { } master && !(before?.IsRestartedAs(master) == true && IsJustBack(master)))
        {
            return new KnownMaster(master.Pod.Name, master.Pod.Uid, master.Pod.Restarts, master.Id);
        }

        return before is null ? null : before with { WasMissed = before.IsMissedIn(view) };
    }

    /// <summary>How another pod came to lead the shard; null if none has.</summary>
    internal MasterChange? ChangeIn(ClusterView view, int shard)
    {
        if (view.MasterOf(shard) is not { } successor || successor.Pod.Name == Pod)
        {
            return null;
        }

        var isFailed = WasMissed || successor.Server.Nodes.Find(Id) is { HasFailed: true };
        return FindPod(view) switch
        {
            // A hook hands over and its pod may be gone before the next pass.
            null or { IsTerminating: true } => isFailed ? MasterChange.PodDeleted : MasterChange.Handover,
            var pod when pod.IsRefused || pod.Restarts > Restarts || pod.HasEnded => MasterChange.ProcessEnded,
            _ => isFailed ? MasterChange.Unreachable : MasterChange.Handover,
        };
    }

    static bool IsJustBack(Member master) => master.Server.Info.Uptime < TimeSpan.FromSeconds(30);

    bool IsRestartedAs(Member master) =>
        master.Pod.Name == Pod && (master.Pod.Uid != PodUid || master.Pod.Restarts > Restarts);

    PodObservation? FindPod(ClusterView view) => view.Observation.Pods.FirstOrDefault(pod => pod.Uid == PodUid);

    bool IsMissedIn(ClusterView view) =>
        WasMissed || FindPod(view) is not { Server: not null } pod || pod.Restarts > Restarts;
}

/// <summary>Why a shard has another master. All but the first are failovers.</summary>
public enum MasterChange
{
    /// <summary>The master served until its replica took over.</summary>
    Handover,

    /// <summary>Its process ended in a pod that stayed.</summary>
    ProcessEnded,

    /// <summary>Its pod went without a handover.</summary>
    PodDeleted,

    /// <summary>It did not answer: it hung, or its host or network was lost.</summary>
    Unreachable,
}
