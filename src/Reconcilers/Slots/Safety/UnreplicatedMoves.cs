using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// The <see cref="UnreplicatedKeys"/> of each pair of shards. They are kept in memory only, as they change with every
/// batch. Without them, a loss is not reported, but no decision differs.
/// </summary>
public sealed class UnreplicatedMoves
{
    readonly SortedDictionary<(int Source, int Target), UnreplicatedKeys> _byShards = [];

    public IEnumerable<(int Source, int Target, UnreplicatedKeys Keys, PendingKeys Pending)> Pending =>
        from move in _byShards
        let pending = move.Value.Pending
        where pending is not null
        select (move.Key.Source, move.Key.Target, move.Value, pending);

    public static UnreplicatedMoves Of(ClusterView view) =>
        view.Cache.GetOrCompute(nameof(UnreplicatedMoves), source: "", () => new UnreplicatedMoves());

    public UnreplicatedKeys Between(int source, int target) =>
        _byShards[(source, target)] = _byShards.GetValueOrDefault((source, target)) ?? new();

    /// <summary>Forgets the keys that the replicas have by now, or with which a replica was promoted.</summary>
    public void Observe(ClusterView view)
    {
        foreach (var (_, target, keys, pending) in Pending.ToList())
        {
            if (view.MasterOf(target) is not { Server.Info: var info } master)
            {
                continue;
            }

            var replicas = view.ReplicasOf(master.Id).ToList();
            if (info.ReplicationId == pending.End.Id && !pending.IsExact)
            {
                keys.Record(pending.Slots, ReplicationPoint.Of(info), isExact: true);
            }
            else if (info.ReplicationId == pending.End.Id
                ? replicas.Count >= view.Spec.ReplicasPerShard
                    && replicas.TrueForAll(replica => pending.End.IsReachedBy(replica.Server.Info))
                : pending.IsExact && pending.End.WasReachedBy(info) == true)
            {
                keys.Forget(pending);
            }
        }
    }
}
