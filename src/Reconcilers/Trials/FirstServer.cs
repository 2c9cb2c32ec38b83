using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Trials;

/// <summary>Chooses the server that tries a value: the one whose end costs least.</summary>
public static class FirstServer
{
    /// <summary>A replica that was asked to take over becomes the master within this time, or gives up.</summary>
    static readonly TimeSpan Election = TimeSpan.FromSeconds(10);

    /// <summary>Null while no server can be risked.</summary>
    public static Member? For(ClusterView view, NewValue value)
    {
        var passed = value.FindTrial(view)?.PassedOn ?? [];
        var untried = value.Servers
            .Where(member => !member.Pod.IsTerminating && !passed.Contains(NewValue.VersionOf(member)))
            .ToList();

        // A trial that was interrupted goes on where it was. The youngest pod has the version that all will have.
        var replica = untried.Where(member => IsSpare(view, member) && IsWatched(member))
            .OrderBy(value.Lacking.Contains)
            .ThenByDescending(member => member.Pod.Pod.Metadata.CreationTimestamp)
            .FirstOrDefault();
        if (replica is not null || untried.Exists(member => !member.Server.IsMaster))
        {
            return replica;
        }

        // Replicas that are only away are waited for. In an upgrade, masters may be the last of their version.
        var hasReplicas = view.Spec.ReplicasPerShard > 0 && passed.Count == 0;
        return untried.Where(master => (!hasReplicas || HasNothingToLose(view, master)) && IsWatched(master))
            .OrderBy(value.Lacking.Contains)
            .ThenBy(master => master.Server.Info.KeyCount)
            .FirstOrDefault();
    }

    /// <summary>Whether the server is a replica that its shard can do without: its master works, and stays.</summary>
    public static bool IsSpare(ClusterView view, Member member)
    {
        var askedAt = FailoverHistory.Of(view.StatefulSet(member.Shard)).LastOf(member.Id)?.At;
        return member is { Pod.IsTerminating: false, Server.Myself.MasterId: { } master }
            && view.Find(master) is { Server.IsMaster: true, Pod.IsTerminating: false }
            && !((view.Observation.At - askedAt)?.Duration() < Election);
    }

    /// <summary>Until its startup probe has passed, no liveness probe would end a server that hangs.</summary>
    static bool IsWatched(Member member) => member.Pod.Container is not { Started: false };

    /// <summary>A new server, which may need the value to become a replica at all.</summary>
    static bool HasNothingToLose(ClusterView view, Member master) =>
        !master.Server.HoldsKeys && (master.Server.Slots.IsEmpty || !view.Observation.WasFormed);
}
