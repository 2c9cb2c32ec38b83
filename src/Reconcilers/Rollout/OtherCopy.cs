using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>The master whose keys make the volume of another pod of its shard needless (law 1).</summary>
/// <param name="Process">Its run id: a master that has restarted may have lost its keys.</param>
public sealed record OtherCopy(NodeReference Master, string? Process)
{
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server");

    /// <summary>Null while the pod may have keys that are nowhere else.</summary>
    public static OtherCopy? Find(ClusterView view, PodObservation pod) =>
        view.MastersAgree
        && view.LeaderOf(pod.Shard) is { Pod.IsTerminating: false } master
        && master.Pod.Name != pod.Name
        && !view.IsShuttingDown(master.Pod)
        && master.Server is { Cluster.IsOk: true, Info.IsLoading: false }
        && !LostMaster.IsEmptied(view, master)
        && !MayMoveSlots(view, pod.Shard)
            ? new(master.Node, master.Server.Info.RunId)
            : null;

    /// <summary>Why that master cannot be relied on any more; null if it can.</summary>
    public Task<string?> DoubtAsync(StepContext context, CancellationToken cancellationToken) =>
        context.CheckAsync(
            Master.Server,
            [Info],
            (nodes, answers) => nodes.Myself is { IsMaster: true } && Info.Read(answers[0]).RunId == Process
                ? null
                : $"{Master} has restarted, or is no longer the master",
            cancellationToken);

    /// <summary>A peer that does not answer may be of this shard.</summary>
    static bool MayMoveSlots(ClusterView view, int shard) => view.Masters.Any(master => master.Shard == shard
        ? master.Server.IsMovingSlots
        : master.Server.Myself.Migrating.Concat(master.Server.Myself.Importing)
            .Any(open => (view.Find(open.Peer)?.Shard ?? shard) == shard));
}
