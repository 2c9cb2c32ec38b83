using System.Security.Cryptography;
using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Masters;
using Slotwise.Reconcilers.State;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// The current and desired slot owners, and the remaining moves. The plan is recomputed from every observation; only
/// the <see cref="Operation"/> and the <see cref="Goal"/> are stored.
/// </summary>
public sealed class SlotPlan
{
    const int IdLength = 10;

    SlotPlan(ClusterView view)
    {
        Operation = SlotOperation.Annotation.Read(view.StatefulSet(0));
        Holders = FindHolders(view);
        Jobs = FindJobs();
        var shares = SlotBalancer.After(
            Holders.Select((holder, index) => new ShardShare(index, holder.Slots, holder.Stays)),
            Jobs.Select(job => new SlotTransfer(job.From, job.To, job.Slots)));

        // When the spec balances by memory or load, slot counts matter only while shards are added or removed.
        var balancesByCount = view.Spec.Rebalance.Measure == RebalanceMeasure.Slots
            || !SlotBalancer.OwnersMatchSpec(shares)
            || Operation?.Kind is SlotOperationKind.ScalingOut or SlotOperationKind.ScalingIn;
        var rebalances = balancesByCount && MayRebalance(view, shares);
        var even = SlotBalancer.Plan(shares, rebalances);
        var goal = Operation is null ? null : SlotGoal.Annotation.Read(view.StatefulSet(0));
        var recorded = goal?.FindMoves(view, shares);
        var weighted = balancesByCount
            ? PlanScalingByWeight(view, shares, recorded, rebalances, isEven: even.Count == 0)
            : Operation is null ? PlanSkewCorrection(view, shares)
            : recorded is not null && IsStillHarmless(view, recorded) ? recorded
            : null;

        Goal = weighted is null ? null
            : weighted == recorded ? goal
            : SlotGoal.For(view, weighted);
        Transfers = weighted ?? even;
        Remaining = Transfers.Sum(transfer => transfer.Slots.Count) + Jobs.Sum(job => job.Slots.Count);
        Kind = FindKind(view, rebalances);
    }

    /// <summary>
    /// The slots' target shards as chosen by memory or load, to be stored in an annotation; null if slots are balanced
    /// by count.
    /// </summary>
    public SlotGoal? Goal { get; }

    /// <summary>Why slots are moving (scaling or rebalancing) and since when, as annotated; null if none.</summary>
    public SlotOperation? Operation { get; }

    /// <summary>Why slots have to move, even if no annotation records that yet; null if none have to.</summary>
    public SlotOperationKind? Kind { get; }

    /// <summary>All masters that own slots or should. Those of the desired shards come first, in shard order.</summary>
    public IReadOnlyList<SlotHolder> Holders { get; }

    /// <summary>
    /// The remaining slot moves that no running migration job covers. Each names its source and target by their index
    /// in <see cref="Holders"/>.
    /// </summary>
    public IReadOnlyList<SlotTransfer> Transfers { get; }

    /// <summary>The running server-side migration jobs.</summary>
    public IReadOnlyList<RunningJob> Jobs { get; }

    /// <summary>How many slots have yet to reach their target shard, including those being migrated now.</summary>
    public int Remaining { get; }

    /// <summary>Moves that wait for the user's approval; null when none do.</summary>
    public RebalanceProposal? Proposal { get; private set; }

    /// <summary>The running slot migration jobs to cancel, as their target should no longer get the slots.</summary>
    public IEnumerable<RunningJob> UnwantedJobs =>
        Jobs.Where(job => !Holders[job.To].Stays || Transfers.Any(transfer =>
            transfer.From == job.To && (Goal is null || transfer.Slots.Overlaps(job.Slots))));

    /// <summary>
    /// Returns the plan; null before the cluster is formed, or until other rules give each slot one owner.
    /// </summary>
    public static SlotPlan? Of(ClusterView view) => view.GetOrCompute(nameof(SlotPlan), Compute);

    static SlotPlan? Compute(ClusterView view)
    {
        var claims = view.Masters.Sum(master => master.Server.Slots.Count);
        return view.Observation.WasFormed && view.ServedSlots.IsFull && claims == SlotSet.SlotCount
            ? new SlotPlan(view)
            : null;
    }

    static List<SlotHolder> FindHolders(ClusterView view)
    {
        var holders = (
            from shard in Enumerable.Range(0, view.Spec.Shards).Union(view.SurplusShards)
            let master = view.LeaderOf(shard)
            let slots = master?.Server.Slots ?? SlotSet.Empty
            select new SlotHolder(shard, master, slots, Stays: shard < view.Spec.Shards)).ToList();

        // A user can move slots by hand to a former replica, which gives its shard a second master. Such slots move
        // back to the shards' regular masters.
        var strays =
            from master in view.Masters
            where !master.Server.Slots.IsEmpty && holders.TrueForAll(holder => holder.Master?.Id != master.Id)
            select new SlotHolder(master.Shard, master, master.Server.Slots, Stays: false);
        return [.. holders, .. strays];
    }

    /// <summary>Returns the running slot migration jobs, each once, though source and target may report it.</summary>
    List<RunningJob> FindJobs() =>
    [
        .. from master in Holders.Select(holder => holder.Master).OfType<Member>()
           from job in master.Server.Jobs
           where job.State == SlotMoveJobState.InProgress
           let source = IndexOf(job.Source ?? (job.IsExport ? master.Id : null))
           let target = IndexOf(job.Target ?? (job.IsExport ? null : master.Id))
           where source >= 0 && target >= 0
           let slots = job.Slots.Intersect(Holders[source].Slots)
           where !slots.IsEmpty
           group new RunningJob(source, target, slots, job) by job.Id into reports
           select reports.First(),
    ];

    int IndexOf(NodeId? master) =>
        Holders.ToList().FindIndex(holder => master is not null && holder.Master?.Id == master);

    /// <summary>Whether slots may be rebalanced among all shards, not only moved off shards being removed.</summary>
    bool MayRebalance(ClusterView view, IReadOnlyList<ShardShare> shares)
    {
        var isBalanced = SlotBalancer.IsBalanced(shares, view.Spec.Rebalance.TolerancePercent);
        if (view.Spec.Rebalance.Mode == RebalanceMode.Auto
            || Operation?.Kind is SlotOperationKind.ScalingOut or SlotOperationKind.Rebalancing)
        {
            return Operation is not null || !isBalanced;
        }

        var moves = SlotBalancer.Plan(shares, rebalance: true);
        return !isBalanced && Holders.All(holder => holder.Stays || holder.Slots.IsEmpty)
            && TryGetApproval(view, new(HashOf(moves), moves));
    }

    /// <summary>
    /// Returns the moves that even out memory or load; null if there are none, or they do not fit in memory or lack
    /// approval. The moves change with every measurement of usage, so the user's approval refers to the current slot
    /// layout rather than to exact moves.
    /// </summary>
    IReadOnlyList<SlotTransfer>? PlanSkewCorrection(ClusterView view, IReadOnlyList<ShardShare> shares) =>
        UsageBalancing.PlanSkewCorrection(view, shares) is { } moves
        && MemoryCheck.Fits(view, Holders, moves)
        && (view.Spec.Rebalance.Mode == RebalanceMode.Auto || TryGetApproval(view, new(
            HashOf([.. shares.Select(one => new SlotTransfer(one.Shard, one.Shard, one.Slots))]), moves)))
            ? moves
            : null;

    /// <summary>
    /// Returns the moves for adding or removing shards, with slots chosen by memory or load. Moves that were chosen
    /// earlier are kept while they fit in memory. Null if slots are to be chosen by count instead.
    /// </summary>
    IReadOnlyList<SlotTransfer>? PlanScalingByWeight(
        ClusterView view,
        IReadOnlyList<ShardShare> shares,
        IReadOnlyList<SlotTransfer>? recorded,
        bool rebalances,
        bool isEven)
    {
        if (recorded is null)
        {
            var isApproved = view.Spec.Rebalance is { Mode: RebalanceMode.Manual, Measure: RebalanceMeasure.Slots };
            return isEven || (rebalances && isApproved) ? null : UsageBalancing.PlanScaling(view, shares, rebalances);
        }

        return !Fit(recorded) && UsageBalancing.PlanScaling(view, shares, rebalances) is { } fresh && Fit(fresh)
            ? fresh
            : recorded;

        bool Fit(IReadOnlyList<SlotTransfer> moves) => view.AllowsEviction || MemoryCheck.Fits(view, Holders, moves);
    }

    /// <summary>
    /// Whether the moves still evict no keys and include no key large enough to stall a server. If not, automatic
    /// rebalancing by memory or load stops, as no user requested it.
    /// </summary>
    bool IsStillHarmless(ClusterView view, IReadOnlyList<SlotTransfer> moves)
    {
        var stalling = view.Observation.Usage.Metrics?.WithKeysAbove(SlotMove.BytesPerStallSecond) ?? SlotSet.Empty;
        return MemoryCheck.Fits(view, Holders, moves) && !moves.Any(move => move.Slots.Overlaps(stalling));
    }

    /// <summary>
    /// Whether the user's annotation approves these slot moves. If not, they are kept as the proposal that awaits
    /// approval.
    /// </summary>
    bool TryGetApproval(ClusterView view, RebalanceProposal proposal)
    {
        var approved = RedisClusterAnnotations.ApproveRebalance.Read(view.Observation.Cluster);
        Proposal = approved == proposal.Id ? null : proposal;
        return Proposal is null;
    }

    /// <summary>Returns a hash of the moves, so that users approve exactly the moves that they saw.</summary>
    static string HashOf(IReadOnlyList<SlotTransfer> transfers)
    {
        var text = string.Join(';', transfers.Select(transfer => $"{transfer.From}>{transfer.To}:{transfer.Slots}"));
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..IdLength];
    }

    SlotOperationKind? FindKind(ClusterView view, bool rebalances)
    {
        if (view.SurplusShards.Count > 0)
        {
            return SlotOperationKind.ScalingIn;
        }

        if (Remaining == 0)
        {
            return null;
        }

        return rebalances && Holders.Any(holder => holder is { Stays: true, Slots.IsEmpty: true })
            ? SlotOperationKind.ScalingOut
            : Operation?.Kind ?? SlotOperationKind.Rebalancing;
    }
}

/// <summary>A running server-side slot migration. From and To are indexes in <see cref="SlotPlan.Holders"/>.</summary>
public sealed record RunningJob(int From, int To, SlotSet Slots, SlotMoveJob Job)
{
    public bool Involves(int holder) => From == holder || To == holder;
}

/// <summary>Slot moves that wait for the user's approval.</summary>
/// <param name="Id">The hash that the user's approval annotation must match.</param>
public sealed record RebalanceProposal(string Id, IReadOnlyList<SlotTransfer> Transfers);

/// <summary>A master that owns slots or should.</summary>
/// <param name="Master">The master; null while the shard has none.</param>
/// <param name="Stays">False for a shard to be drained, and for a second master of a shard.</param>
public sealed record SlotHolder(int Shard, Member? Master, SlotSet Slots, bool Stays);
