using Slotwise.Reconcilers.Autoscaling;
using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Status;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.Users;
using Slotwise.Tools.Doctor.Diagnosis;

namespace Slotwise.Tools.Plan;

/// <summary>
/// Builds the notes in the output of <c>slotwise plan</c>: warnings, work that is paused or needs approval, and effects
/// that cannot be predicted.
/// </summary>
static class ForecastRemarks
{
    /// <summary>Lists the notes for a plan, given the cluster before and after its simulated actions.</summary>
    public static IEnumerable<string> Of(ClusterView first, ClusterView last, IReadOnlyList<ForecastAction> actions)
    {
        var spec = first.Spec;
        var hasPassword = ClientUsers.Read(first.Observation.CredentialsSecret) is { IsOpen: false };
        var switchedOff = hasPassword && spec.Auth is { Enabled: false }
            ? $"This switches the password off: {DisabledAuth.DefaultMessage}"
            : null;
        if ((DisabledAuth.Explain(spec) ?? switchedOff) is { } open)
        {
            yield return $"{open}; {DisabledAuth.Remedy}.";
        }

        if (spec.Paused)
        {
            yield return "spec.paused is true: the operator changes nothing until it is false.";
            yield break;
        }

        foreach (var warning in SpecWarnings.Find(last))
        {
            yield return $"{warning.Message}.";
        }

        if (spec.Update.Paused && RolloutState.Of(last) is { Reason: { } reason, PodsLeft: var pods })
        {
            yield return "spec.update.paused is true: "
                + $"{Plural.Of(pods, "pod is", "pods are")} replaced only when it is false ({reason}).";
        }

        if (SlotPlan.Of(last)?.Proposal is { } proposal)
        {
            var slots = proposal.Transfers.Sum(transfer => transfer.Slots.Count);
            yield return $"{Plural.Of(slots, "slot moves", "slots move")} only after you approve it "
                + $"with the annotation {RedisClusterAnnotations.ApproveRebalance}={proposal.Id}.";
        }

        var moving = actions.Aggregate(SlotSet.Empty, (all, action) => all.Union(action.Move?.Slots ?? SlotSet.Empty));
        foreach (var warning in SkewCheck.WarnOfLargeKeys(first, moving))
        {
            yield return $"Warning: {warning}.";
        }

        if (first.Observation.Usage.Metrics?.Unsearched.Intersect(moving).Count is > 0 and var unsearched)
        {
            yield return $"Not every key was sized in {unsearched} of the slots that move. Clients wait while a large "
                + "key moves: slotwise keys NAME --all finds such keys.";
        }

        if (ShardDemand.Of(last) is { } demand)
        {
            yield return $"Autoscaling: {demand.Summary}. {DescribeNext(demand, last.Spec.Shards)}.";
        }

        if (ResizePods.ExplainFallback(first) is { } fallback)
        {
            yield return $"{fallback}.";
        }

        var replaced = actions.Where(action => action.Kind == ActionKind.ReplacePod).ToList();
        if (replaced.Count > 0 && spec.ReplicasPerShard == 0)
        {
            yield return "No shard has a replica: its keys cannot be reached while its pod is replaced.";
        }

        var isForking = (replaced.Count > 0 && spec.ReplicasPerShard > 0) || !moving.IsEmpty
            || last.Members.Count > first.Members.Count;
        var fullest = first.Masters.Where(master => master.Server.HoldsKeys)
            .MinBy(master => ForkHeadroom.Of(master)?.Headroom);
        if (isForking && fullest is not null && ForkHeadroom.Of(fullest) is { IsTight: true } memory)
        {
            yield return $"Heavy writes are throttled while keys are copied: a fork of {fullest} has "
                + $"{ByteText.Of(memory.Headroom)} of headroom. No write waits for more than 0.5 s.";
        }

        if (replaced.Count > 0 && spec.Modules is not null
            && first.Members.Any(member => ModuleVariable.Of(member.Pod.Pod.Spec) != ModuleState.Of(last).Lines))
        {
            yield return "The operator stops after the first pod if the modules do not load. "
                + "Clients get the commands of a new module after the last pod.";
        }

        if (replaced.Exists(action => first.Observation.Pods.All(pod => pod.Name != action.Pods[0])))
        {
            yield return "New pods start from the template that is known to work, and are then replaced too. "
                + "Their order depends on which of them becomes master.";
        }

        if (ServerVersion.FromImage(spec.Image) is null && !Runs(first, spec.Image) && Runs(last, spec.Image))
        {
            yield return $"The name {spec.Image} does not show its version. "
                + "The operator stops after the first pod if that is older or not supported.";
        }

        if (actions.Any(action => action.Step is ApplyObject<V1Certificate>))
        {
            yield return "Servers get the certificate when cert-manager has issued it. That is not in this plan.";
        }

        if (actions.Any(action => action.Step is SetUsers) && UserState.Of(last) is var access
            && access.OldLoginOf(AclUser.Default) is { } old)
        {
            var minutes = Math.Ceiling((access.GraceEndOf(old) - old.Since).TotalMinutes);
            yield return $"Clients can log in as before for {Plural.Of((long)Math.Round(minutes), "more minute")} "
                + "(spec.auth.gracePeriod).";
        }

        if (first.Observation.Nodes.Count == 0 && first.Unreachable.Count > 0)
        {
            yield return "You may not read Nodes, so the operator may know more about pods that do not answer.";
        }
    }

    /// <summary>
    /// Adds a note if the cluster is Stalled for a reason that the simulation did not find. Only the status shows that
    /// a server has rejected one of the operator's commands.
    /// </summary>
    public static IEnumerable<string> OfStall(RedisCluster present, IReadOnlyList<Refusal> refusals) =>
        from stalled in present.Status?.Conditions ?? []
        where stalled.Type == Conditions.Stalled && stalled.Status == bool.TrueString
        where !refusals.Any(refusal => refusal.Reason == stalled.Reason)
        select $"The plan assumes that the operator's present stall ends ({stalled.Reason}: {stalled.Message}).";

    static string DescribeNext(ShardDemand demand, int shards) =>
        demand.NeededShards > shards
            ? $"{Plural.Of(demand.NeededShards, "shard is", "shards are")} needed: see the condition Autoscaled"
        : demand.FitsInFewerShards()
            ? $"Next: {Plural.Of(shards - 1, "shard")}, "
                + $"after {demand.Range.ShrinkAfterSeconds} s of low load without evictions"
        : $"Next: {Plural.Of(shards, "shard stays", "shards stay")}, unless the keys or the load outgrow the targets";

    static bool Runs(ClusterView view, string image) => view.Members.Any(member =>
        member.Pod.Pod.Spec?.Containers.Any(container => container.Image == image) == true);
}
