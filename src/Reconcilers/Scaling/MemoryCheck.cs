using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using static Slotwise.Reconcilers.State.MemoryHeadroom;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Refuses to move slots to servers that lack the memory for their keys, before the first move and every batch. The
/// check applies under every <c>maxmemory-policy</c>: a full server rejects writes, or evicts and so loses keys.
/// </summary>
public static class MemoryCheck
{
    /// <summary>Returns the slot transfers that must not run for lack of memory, and the errors to report.</summary>
    public static (IReadOnlyList<SlotTransfer> Transfers, IReadOnlyList<Refusal> Refusals) Refuse(
        ClusterView view, SlotPlan plan)
    {
        if (view.AllowsEviction)
        {
            return ([], []);
        }

        var shortages = FindShortages(view, plan.Holders, plan.Transfers);
        var refused = plan.Transfers.Where(IsShort).ToList();

        // A shard being removed releases all of its slots or none: half of them would fill the others for nothing.
        if (refused.Exists(IsDrain))
        {
            refused = [.. plan.Transfers.Where(transfer => IsShort(transfer) || IsDrain(transfer))];
        }

        return (refused, [.. shortages.Select(shortage => Explain(view, plan, shortage))]);

        bool IsShort(SlotTransfer transfer) => shortages.Exists(shortage => shortage.Holder == transfer.To);

        bool IsDrain(SlotTransfer transfer) => !plan.Holders[transfer.From].Stays;
    }

    public static bool Fits(ClusterView view, IReadOnlyList<SlotHolder> holders, IReadOnlyList<SlotTransfer> moves) =>
        FindShortages(view, holders, moves).Count == 0 && LargeKeyCheck.Refuse(view, holders, moves) is null;

    /// <summary>
    /// Returns a shortage for each target whose incoming keys do not fit on its shard's server with the least headroom.
    /// The replicas have to store the keys too.
    /// </summary>
    static List<Shortage> FindShortages(
        ClusterView view, IReadOnlyList<SlotHolder> holders, IReadOnlyList<SlotTransfer> transfers) =>
    [
        .. from transfer in transfers
           let size = MoveSize.Of(view, holders[transfer.From].Master, transfer.Slots)
           group size.Bytes by transfer.To into incoming
           orderby incoming.Key
           let tightest = FindTightest(view, holders[incoming.Key].Master)
           where tightest is not null && incoming.Sum() > OfServer(view, tightest)
           select new Shortage(incoming.Key, tightest, incoming.Sum()),
    ];

    static Refusal Explain(ClusterView view, SlotPlan plan, Shortage shortage)
    {
        var sources = (
            from transfer in plan.Transfers
            where transfer.To == shortage.Holder
            select plan.Holders[transfer.From].Shard).Distinct().Order().ToList();
        var server = shortage.Server;
        var usage = $"it uses {ByteText.Of(server.Server.Info.UsedMemory)} "
            + $"of {ByteText.Of(CapacityOf(view, server) ?? 0)}, {ReservedPercent} % are kept free";
        var remedy = view.SurplusShards.Count > 0 ? $"set {ForecastText.ShardsField(view)} higher and then " : "";
        var command = $"kubectl annotate rediscluster.redis.slotwise.dev {view.Observation.Key.Name} "
            + $"-n {view.Observation.Key.Namespace} {RedisClusterAnnotations.AllowEviction}=true";
        return new Refusal(
            "InsufficientMemory",
            $"{server} has room for {ByteText.Of(OfServer(view, server))} ({usage}), "
            + $"but the slots that come from {(sources.Count == 1 ? "shard" : "shards")} {string.Join(", ", sources)} "
            + $"need about {ByteText.Of(shortage.Need)}: {remedy}raise spec.resources.limits.memory, "
            + $"or accept that keys are evicted or writes refused with {command}");
    }

    /// <summary>
    /// A server that lacks the memory for <c>Need</c> more bytes of incoming keys. <c>Holder</c> is the index of its
    /// master in the slot plan's list of masters.
    /// </summary>
    sealed record Shortage(int Holder, Member Server, long Need);
}
