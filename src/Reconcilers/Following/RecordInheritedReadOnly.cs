using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Following;

/// <summary>
/// Annotates the PVCs with whether clients may write, so that a standby or former primary stays read-only if it is
/// recreated on them (<see cref="InheritedReadOnly"/>).
/// </summary>
public static class RecordInheritedReadOnly
{
    public static RuleResult Plan(ClusterView view)
    {
        if (view.Observation.CredentialsSecret is null)
        {
            return RuleResult.Nothing;
        }

        var annotation = InheritedReadOnly.AnnotationFor(WriteState.Of(view).Current);
        return RuleResult.Of(
        [
            .. from claim in view.Observation.Objects.Claims
               where annotation.Changes(claim)
               select new AnnotateObject<V1PersistentVolumeClaim>(
                   ObjectReference.Of(claim),
                   annotation,
                   $"record on PVC {claim.Metadata.Name} whether clients may write"),
        ]);
    }
}
