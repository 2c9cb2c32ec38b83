using Slotwise.Reconcilers.Configuration;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>
/// Delays a rolling update right after an operator upgrade, until all pods mount the new start script gate.sh, with
/// which servers announce no hostname. StackExchange.Redis binds an announced hostname to its first address, and so
/// would not reconnect to pods that are replaced earlier.
/// </summary>
public static class WaitForNewGateScript
{
    public static RuleResult Plan(ClusterView view) =>
        ScriptState.Of(view).Stored.Any(set => set.HasNewGate)
        && RolloutState.Of(view).Reason is not null
        && !view.Spec.Update.Paused
        && !RedisConfig.RedirectsToHostnames(ConfigState.Of(view).Wanted)
            ? RuleResult.Of(new Wait(
                "AwaitingFiles",
                "pods are replaced once they all have this release's gate.sh, 100 s after the operator's upgrade",
                TimeSpan.FromSeconds(5)))
            : RuleResult.Nothing;
}
