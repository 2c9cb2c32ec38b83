using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Refuses the wanted pod template while its image is known to be wrong, or its canary has failed.</summary>
public static class RefuseTemplate
{
    public static RuleResult Plan(ClusterView view) =>
        Refuse(view) is { } refusal ? RuleResult.Of([refusal]) : RuleResult.Nothing;

    /// <summary>Why no StatefulSet and no pod may get that template; null if they may.</summary>
    public static Refusal? Refuse(ClusterView view) => FailedUpdate.Of(view)?.Cause ?? RefuseImage.Refuse(view);
}
