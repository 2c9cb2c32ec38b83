using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>Chooses the canary for a new value: the server whose crash would cost least.</summary>
public static class CanarySelector
{
    /// <summary>The time within which a replica that got CLUSTER FAILOVER becomes master or aborts.</summary>
    static readonly TimeSpan ElectionTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Returns the server on which to test the value; null while none can be risked.</summary>
    public static Member? For(ClusterView view, NewValue value)
    {
        var passed = value.FindTest(view)?.PassedOn ?? [];
        var untried = value.Servers
            .Where(member => !member.Pod.IsTerminating && !passed.Contains(NewValue.VersionOf(member)))
            .ToList();

        // Prefer a server that already has the value, to resume a test. The newest pod has the version all will have.
        var replica = untried.Where(member => IsExpendable(view, member) && HasPassedStartupProbe(member))
            .OrderBy(value.Lacking.Contains)
            .ThenByDescending(member => member.Pod.Pod.Metadata.CreationTimestamp)
            .FirstOrDefault();
        if (replica is not null || untried.Exists(member => !member.Server.IsMaster))
        {
            return replica;
        }

        // Only masters are left to test on. If the cluster should have replicas, wait for them, unless one has already
        // passed the test: during an upgrade, masters may be the last servers of their version.
        var hasReplicas = view.Spec.ReplicasPerShard > 0 && passed.Count == 0;
        return untried
            .Where(master => (!hasReplicas || HasNothingToLose(view, master)) && HasPassedStartupProbe(master))
            .OrderBy(value.Lacking.Contains)
            .ThenBy(master => master.Server.Info.KeyCount)
            .FirstOrDefault();
    }

    /// <summary>Whether the server is an expendable replica: its master is up, and no failover is pending.</summary>
    public static bool IsExpendable(ClusterView view, Member member)
    {
        var requestedAt = FailoverHistory.Of(view.StatefulSet(member.Shard)).LastOf(member.Id)?.At;
        return member is { Pod.IsTerminating: false, Server.Myself.MasterId: { } master }
            && view.Find(master) is { Server.IsMaster: true, Pod.IsTerminating: false }
            && !((view.Observation.At - requestedAt)?.Duration() < ElectionTimeout);
    }

    /// <summary>Whether the startup probe has passed. Until then, no liveness probe would kill a hung server.</summary>
    static bool HasPassedStartupProbe(Member member) => member.Pod.Container is not { Started: false };

    /// <summary>
    /// Whether the master is new and empty, and so a safe canary. Waiting for a replica could take forever, as this
    /// server may need the tested value in order to become one.
    /// </summary>
    static bool HasNothingToLose(ClusterView view, Member master) =>
        !master.Server.HoldsKeys && (master.Server.Slots.IsEmpty || !view.Observation.WasFormed);
}
