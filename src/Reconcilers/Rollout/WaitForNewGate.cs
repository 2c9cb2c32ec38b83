using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Holds a rolling update back right after an upgrade of the operator, until new pods can start without a hostname.
/// StackExchange.Redis would lose the pods that are replaced before that.
/// </summary>
public static class WaitForNewGate
{
    public static RuleResult Plan(ClusterView view) =>
        ScriptState.Of(view).Stored.Any(set => set.HasNewGate)
        && RollState.Of(view).Reason is not null
        && !view.Spec.Update.Paused
        && !RedisConfig.RedirectsToHostnames(ConfigState.Of(view).Wanted)
            ? RuleResult.Of(new Wait(
                "AwaitingFiles",
                "pods are replaced once they all have the gate of this release, 100 s after the operator's upgrade",
                TimeSpan.FromSeconds(5)))
            : RuleResult.Nothing;
}
