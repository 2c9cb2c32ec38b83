using Slotwise.Reconcilers.Balancing;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Moves slots to fill new shards, to drain surplus ones and to spread slots evenly. Every reconcile offers all moves
/// that are possible now, and the planner takes those whose servers are free. Slots that are already open are left to
/// <see cref="OpenSlots"/>, so that one that cannot be finished does not block the others.
/// </summary>
public static class RebalanceSlots
{
    public static RuleResult Plan(ClusterView view)
    {
        // No slot moves before RecordOperation has recorded why: the next operator could not finish it after a crash.
        if (SlotPlan.Of(view) is not { Operation: { } operation, Kind: { } kind, Remaining: > 0 } plan
            || operation.Kind != kind
            || SlotGoal.Annotation.To(plan.Goal).Changes(view.StatefulSet(0)))
        {
            return RuleResult.Nothing;
        }

        List<IStep> steps = [.. CancelUnwantedJobs(plan)];
        var waits = new List<Wait>();
        if (plan.Jobs.Count > 0)
        {
            var moving = plan.Jobs.Sum(job => job.Slots.Count);

            // Requeue soon to see the jobs finish, in case this reconcile runs no WatchMoves step to poll them.
            var soon = view.IntervalAfter(TimeSpan.FromSeconds(2));
            waits.Add(new Wait(kind.ToString(), $"the servers are moving {Plural.Of(moving, "slot")}", soon));
        }

        if (MovePreconditions.FindUnmet(view, plan) is { } closed)
        {
            return new RuleResult(steps, [.. waits, closed], []);
        }

        if (LargeKeyCheck.Refuse(view, plan.Holders, plan.Transfers) is { } tooLarge)
        {
            return new RuleResult(steps, waits, [tooLarge, .. MemoryCheck.Refuse(view, plan).Refusals]);
        }

        var (refused, refusals) = MemoryCheck.Refuse(view, plan);
        if (refused.Count < plan.Transfers.Count && LargeKeyCheck.FindSearches(view, plan) is [_, ..] searches)
        {
            return new RuleResult([.. steps, .. searches], waits, refusals);
        }

        var transfers = RoundRobin.Order(view.Observation.At, [.. plan.Transfers.Except(refused)]);
        var moves = transfers.Select(transfer => Move(view, plan, transfer));
        var result = RuleResult.Join([new RuleResult(steps, waits, refusals), .. moves]);
        var startsMore = result.Steps.Count > 0 && plan.Jobs.Count < view.Spec.Rebalance.MaxParallelMoves;
        return result with
        {
            Steps = plan.Jobs.Count == 0 || startsMore ? result.Steps : [.. result.Steps, Watch(view, plan)],
            Waits = [.. result.Waits.Distinct()],
            Refusals = [.. result.Refusals.Distinct()],
        };
    }

    /// <summary>
    /// Builds the step that polls the running slot migration jobs. It polls less often in large clusters, where the
    /// reply to CLUSTER NODES is longer.
    /// </summary>
    static WatchMoves Watch(ClusterView view, SlotPlan plan) => new(
        [
            .. from job in plan.Jobs
               let source = plan.Holders[job.From].Master!
               select new WatchedJob(source.Reference, job.Slots, JobSizeOf(view, source)),
        ],
        TimeSpan.FromMilliseconds(Math.Max(10, view.Members.Count / 5)));

    static JobSizer JobSizeOf(ClusterView view, Member source) =>
        view.Cache.GetOrCompute($"job size {source.Shard}", source.Server.Info.RunId, () => new JobSizer());

    /// <summary>
    /// Cancels unwanted jobs: Valkey's on the source, Redis' on the target, which would otherwise retry.
    /// </summary>
    static IEnumerable<CancelMoves> CancelUnwantedJobs(SlotPlan plan) =>
        from running in plan.UnwantedJobs
        let owner = running.Job.Method == SlotMoveMethod.RedisTask ? running.To : running.From
        group running.Job by plan.Holders[owner].Master! into jobs
        select new CancelMoves(jobs.Key.MemberRef, [.. jobs]);

    static RuleResult Move(ClusterView view, SlotPlan plan, SlotTransfer transfer)
    {
        if (plan.Holders[transfer.From].Master is not { } source
            || plan.Holders[transfer.To].Master is not { } target
            || !MoveVersions.Allow(view, source, target)
            || plan.Jobs.Any(job => job.Involves(transfer.From) || job.Involves(transfer.To)))
        {
            return RuleResult.Nothing;
        }

        var method = MoveMethods.Choose(view, source, target);
        var isJob = method != SlotMoveMethod.SetSlot;
        if (isJob && BackOffFailedMoves.IsBackingOff(view, source.Shard))
        {
            return RuleResult.Nothing;
        }

        if (FindUnstable(view, source, target) is { } unstable)
        {
            return RuleResult.Of(unstable);
        }

        if (MoveSafety.FindHold(view, source, target, isResumed: false) is { } hold)
        {
            return hold;
        }

        // A slot returns to a shard only when its departure is off the record, or its keys would pass for stale copies.
        var departed = Departure.SlotsOf(view, one => one.Shard == target.Shard && one.Shard != source.Shard);
        var closed = transfer.Slots.Except(source.Server.OpenSlots.Union(target.Server.OpenSlots)).Except(departed);
        var slots = isJob ? BackOffFailedMoves.LimitSlots(view, source.Shard, closed) : closed;
        if (slots.IsEmpty)
        {
            return RuleResult.Nothing;
        }

        if (FindObstacle(view, target) is { } obstacle)
        {
            return RuleResult.Of(obstacle);
        }

        if (ModuleMoves.AwaitMissingModule(view, source, target) is { } lack)
        {
            return RuleResult.Of(lack);
        }

        if (ModuleMoves.Refuse(source, target, method) is { } refusal)
        {
            return RuleResult.Of([refusal]);
        }

        return FindMissingFunctions(view, target) is { } functions
            ? RuleResult.Of([functions])
            : RuleResult.Of([NewMove(view, source, target, slots, method)]);
    }

    static Wait? FindUnstable(ClusterView view, Member source, Member target)
    {
        // A terminating master's replica takes over in a moment, and would not know of half-moved slots.
        if (new[] { source, target }.FirstOrDefault(member => member.Pod.IsTerminating) is { } terminating)
        {
            var message =
                $"{terminating} is being deleted: no slot moves from or to it until its shard has another master";
            return new Wait("Moving", message, view.GossipInterval) { IsLocal = true };
        }

        return SettleEpochs.FindUnsettled(view, source);
    }

    static Wait? FindObstacle(ClusterView view, Member target)
    {
        if (view.FindFullVolume(target.Shard) is { } full)
        {
            var message = $"no slot moves to shard {target.Shard}: the volume of {full} is at least 95 % full "
                + "or cannot be written to; raise spec.storage.size";
            return new Wait("VolumeFull", message, view.GossipInterval) { IsLocal = true };
        }

        if (target.Server is { Slots.IsEmpty: true, HoldsKeys: true } && StaleCopies.MayExplainKeysOf(view, target))
        {
            var message = $"no other slot moves to {target} until its interrupted move is finished";
            return new Wait("Moving", message, view.GossipInterval);
        }

        if (target.Server is { Slots.IsEmpty: true, HoldsKeys: true })
        {
            var message = $"no slot moves to {target}: it holds keys although it owns no slot; "
                + "save the keys that you need, then flush it";
            return new Wait("UnexpectedKeys", message, view.GossipInterval);
        }

        return null;
    }

    /// <summary>
    /// Returns a step that copies functions to a new master that lacks them, before clients call them there.
    /// </summary>
    static CopyFunctions? FindMissingFunctions(ClusterView view, Member target) =>
        target.Server is { Slots.IsEmpty: true, Info.FunctionLibraries: 0 }
        && view.Masters.Where(master => MoveVersions.FindOlder(view, master, target) is null)
            .MaxBy(master => master.Server.Info.FunctionLibraries) is { } donor
        && donor.Server.Info.FunctionLibraries > 0
            ? new CopyFunctions(donor.MemberRef, target.MemberRef)
            : null;

    static MoveSlots NewMove(ClusterView view, Member source, Member target, SlotSet slots, SlotMoveMethod method)
    {
        var servers = view.GetOrCompute(
            nameof(NewMove), view => view.Members.Select(member => member.MemberRef).ToList());
        var correctsSkew = view.Spec.Rebalance.Measure != RebalanceMeasure.Slots
            && SlotPlan.Of(view)?.Kind == SlotOperationKind.Rebalancing;
        var reset = ReplicaJobReset.For(target, FindIncomingSlots(view, target));
        return new MoveSlots(
            source.MemberRef,
            target.MemberRef,
            slots.Union(FindHalfMoved(view, source, target)),
            method,
            servers.FindAll(server => server.Id != source.Id && server.Id != target.Id),
            ObjectReference.Of(view.StatefulSet(source.Shard)!))
        {
            NodeTimeout = RedisConfig.NodeTimeout(view.Spec),
            AllowEviction = view.AllowsEviction && !correctsSkew,
            Reshapes = true,
            IsThrottled = view.Observation.Memory.Throttles(source.Shard, target.Shard),
            Senders = method == SlotMoveMethod.SetSlot && reset is null ? CountSenders(view, target) : 1,
            Reset = reset,
            MissingIndexRefusal = ModuleMoves.ExplainMissingIndex(source, target, SlotMoveMethod.SetSlot),
            Search = FragileKeySearch.For(view, source, method, FindOutgoingSlots(view, source)),
            JobSizer = JobSizeOf(view, source),
            Opened = OpenSlots.OpenedBy(view, source),
            Safety = MoveSafety.Of(view, source, target),
            Reason = correctsSkew ? $"spec.rebalance.by is {view.Spec.Rebalance.Measure}"
                : SlotPlan.Of(view)?.Kind == SlotOperationKind.Rebalancing ? "the slots are spread unevenly"
                : ForecastText.ShardsReason(view),
        };
    }

    static SlotSet FindOutgoingSlots(ClusterView view, Member source) => view.GetOrCompute($"leaving {source}", _ =>
    {
        var plan = SlotPlan.Of(view)!;
        var moves = plan.Transfers.Where(move => plan.Holders[move.From].Master?.Id == source.Id);
        return SlotSet.Of([.. moves.SelectMany(move => move.Slots)]);
    });

    static SlotSet FindIncomingSlots(ClusterView view, Member target) => view.GetOrCompute($"arriving {target}", _ =>
    {
        var plan = SlotPlan.Of(view)!;
        var moves = plan.Transfers.Where(move => plan.Holders[move.To].Master?.Id == target.Id);
        return SlotSet.UnionOf(moves.Select(move => move.Slots));
    });

    /// <summary>
    /// Returns how many masters may migrate slots to the target at once. A target is idle for much of each MIGRATE, so
    /// several fill it faster. Its first slot comes from one master, because owning a slot makes its replica electable.
    /// </summary>
    static int CountSenders(ClusterView view, Member target) =>
        target.Server is { Slots.IsEmpty: false, OpenSlots.IsEmpty: true } && SlotPlan.Of(view) is { } plan
            ? plan.Transfers.Where(move => plan.Holders[move.To].Master == target)
                .Take(view.Spec.Rebalance.MaxParallelMoves)
                .Count()
            : 1;

    /// <summary>
    /// Returns the slots whose migration between these two servers was interrupted. They are retried first. Otherwise,
    /// if the servers cannot reach each other or lack memory, every reconcile would leave more slots half-migrated.
    /// </summary>
    static SlotSet FindHalfMoved(ClusterView view, Member source, Member target) => OpenSlots.FindMoves(view)
        .FirstOrDefault(move => move.Key.Source.Id == source.Id && move.Key.Target.Id == target.Id)
        .Slots ?? SlotSet.Empty;
}
