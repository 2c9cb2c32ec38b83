using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>The master that holds a shard's keys, which makes it safe to delete another pod's volume (law 1).</summary>
/// <param name="RunId">The master's <c>run_id</c>. A master that has restarted may have lost its keys.</param>
public sealed record SurvivingCopy(MemberReference Master, string? RunId)
{
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server");

    /// <summary>Returns the master that has this pod's keys; null if the pod may have the only copy of some.</summary>
    public static SurvivingCopy? Find(ClusterView view, PodObservation pod)
    {
        if (!view.MastersAgree || view.LeaderOf(pod.Shard) is not { } master || master.Pod.Name == pod.Name)
        {
            return null;
        }

        var keepsRunning = !master.Pod.IsTerminating && !view.IsShuttingDown(master.Pod);
        var isServing = master.Server is { Cluster.IsOk: true, Info.IsLoading: false };
        return keepsRunning && isServing && !LostMaster.IsEmptied(view, master) && !MayMoveSlots(view, pod.Shard)
            ? new(master.MemberRef, master.Server.Info.RunId)
            : null;
    }

    /// <summary>
    /// Checks, before another pod's volume is deleted, that the master with the remaining copy has not restarted or
    /// been demoted. Returns an objection if it has, else null.
    /// </summary>
    public Task<string?> RecheckAsync(StepContext context, CancellationToken cancellationToken) =>
        context.CheckAsync(
            Master.Server,
            [Info],
            (nodes, answers) => nodes.Myself is { IsMaster: true } && Info.Read(answers[0]).RunId == RunId
                ? null
                : $"{Master} has restarted, or is no longer the master",
            cancellationToken);

    /// <summary>
    /// Whether slots may be migrating to or from the shard. Another shard's migration with an unresponsive server
    /// counts too, as that server may be in this shard.
    /// </summary>
    static bool MayMoveSlots(ClusterView view, int shard) => view.Masters.Any(master => master.Shard == shard
        ? master.Server.IsMovingSlots
        : master.Server.Myself.Migrating.Concat(master.Server.Myself.Importing)
            .Any(open => (view.Find(open.Peer)?.Shard ?? shard) == shard));
}
