using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>Refuses the desired pod template while its image is known to be unusable or its canary failed.</summary>
public static class RefuseTemplate
{
    public static RuleResult Plan(ClusterView view) =>
        Refuse(view) is { } refusal ? RuleResult.Of([refusal]) : RuleResult.Nothing;

    /// <summary>Returns why no StatefulSet or pod may get the desired template; null if they may.</summary>
    public static Refusal? Refuse(ClusterView view) => FailedUpdate.Of(view)?.Cause ?? RefuseImage.Refuse(view);
}
