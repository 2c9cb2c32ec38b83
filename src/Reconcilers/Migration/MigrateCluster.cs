using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Migration;

/// <summary>The part of the migration that replaces no pod. <see cref="OldPods"/> describes the rest.</summary>
public static class MigrateCluster
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Of([.. GrantRights(view), .. UnlabelClaims(view)]);

    static IEnumerable<IStep> GrantRights(ClusterView view) =>
        from member in view.Members
        where OldPods.IsOld(member.Pod.Pod.Metadata)
        let process = member.Server.Info.RunId
        where UpdateRights.DoneFor.Read(member.Pod.Pod) != process
        select new UpdateRights(member.Reference, ObjectReference.Of(member.Pod.Pod), process);

    /// <summary>Format 1 gave PVCs a label by which other tools delete them.</summary>
    static IEnumerable<IStep> UnlabelClaims(ClusterView view) =>
        from claim in view.Observation.Objects.Claims
        where claim.Metadata.DeletionTimestamp is null
        let label = RedisClusterLabels.Instance
        where claim.Metadata.Labels?.GetValueOrDefault(label) == view.Observation.Key.Name
        let purpose = $"remove the label {label} from PVC {claim.Metadata.Name}, as other tools delete by it"
        select new ChangeClaim(ObjectReference.Of(claim), Annotations: [], purpose) { LabelsToRemove = [label] };
}
