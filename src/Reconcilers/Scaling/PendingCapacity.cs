using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Rollout;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Turns a refusal for lack of space into a wait while another change of the spec is making that space: larger pods for
/// a scale-in, or more shards for smaller pods. Tools such as Flux fail a deployment as soon as it is Stalled. The
/// refusal returns if the space is still too small when the other change is complete.
/// </summary>
public static class PendingCapacity
{
    const string AwaitsMemory = "slots wait until the servers have their higher memory limit";

    /// <summary>Lets slot moves wait for the higher memory limit that the spec gives the servers.</summary>
    public static RuleResult AwaitLargerPods(ClusterView view, RuleResult moves)
    {
        if (!moves.Refusals.Any(NeedsLargerPods))
        {
            return moves;
        }

        if (view.Spec.Update.Paused && AwaitsUpdate(view))
        {
            var paused = new Refusal("UpdatePaused", $"{AwaitsMemory}: set spec.update.paused to false");
            return moves with { Refusals = [paused, .. moves.Refusals.Where(refusal => !NeedsLargerPods(refusal))] };
        }

        return AwaitsUpdate(view) || AwaitsMaxMemory(view)
            ? Postpone(view, moves, NeedsLargerPods, AwaitsMemory)
            : moves;
    }

    /// <summary>Lets a lower memory limit or smaller volumes wait until the keys are spread over the shards.</summary>
    public static RuleResult AwaitMoreShards(ClusterView view, RuleResult result) =>
        result.Refusals.Count > 0 && IsSpreadingKeys(view)
            ? Postpone(
                view,
                result,
                refusal => LacksMemory(refusal) || refusal.Reason == "VolumeTooSmall",
                "the servers keep their memory and volumes until the slots have moved")
            : result;

    static bool LacksMemory(Refusal refusal) => refusal.Reason == "InsufficientMemory";

    static bool NeedsLargerPods(Refusal refusal) => LacksMemory(refusal) || refusal.Reason == "KeyTooLarge";

    /// <summary>Whether pods with less memory than the spec's are about to be updated or removed.</summary>
    static bool AwaitsUpdate(ClusterView view)
    {
        var wanted = RedisConfig.MemoryLimit(view.Spec.Resources) ?? decimal.MaxValue;
        var due = RolloutState.Of(view).Shards.Where(shard => shard.NeedsUpdate).ToList();
        var hasSurplusReplicas =
            view.Observation.Pods.Any(pod => pod.Shard < view.Spec.Shards && pod.Ordinal >= view.Spec.ServersPerShard);
        return due.Exists(shard => shard.Pods.Min(ForkHeadroom.LimitOf) < wanted)
            || (ConfigState.Of(view).SmallestLimit < wanted && (due.Count > 0 || hasSurplusReplicas));
    }

    static bool AwaitsMaxMemory(ClusterView view) =>
        ConfigState.Of(view) is var config
        && config.LiveValues.Where(entry => entry.Key == MemoryLimit.Directive)
            .SelectMany(entry => config.ServersLacking(entry.Key, entry.Value))
            .Any(member => config.MaxMemory == 0 || member.Server.Info.MaxMemory < config.MaxMemory);

    /// <summary>
    /// Whether slots are moving among shards that all stay. A pod that does not start or a volume that fills up stops
    /// the moves, and the refusal may name the cause.
    /// </summary>
    static bool IsSpreadingKeys(ClusterView view) =>
        view.SurplusShards is []
        && (SlotOperation.Annotation.IsOn(view.StatefulSet(0)) || SlotPlan.Of(view) is { Remaining: > 0 })
        && view.Observation.Pods.All(pod => pod.StartProblem is null)
        && view.Members.All(member => member.Server.Volume != VolumeLevel.Full);

    static RuleResult Postpone(ClusterView view, RuleResult result, Func<Refusal, bool> isPending, string message) =>
        !result.Refusals.Any(isPending) ? result : new(
            result.Steps,
            [.. result.Waits, new Wait("Updating", message, view.GossipInterval) { IsLocal = true }],
            [.. result.Refusals.Where(refusal => !isPending(refusal))]);
}
