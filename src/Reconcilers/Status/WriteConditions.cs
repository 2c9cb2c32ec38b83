using Slotwise.Reconcilers.Following;
using Slotwise.Reconcilers.State;
using static Slotwise.Reconcilers.Status.Conditions;

namespace Slotwise.Reconcilers.Status;

/// <summary>Whether a cluster follows, and whether it refuses its clients' writes.</summary>
static class WriteConditions
{
    public static IEnumerable<Condition> Judge(ClusterView view)
    {
        if (ReportFollower.Judge(view) is { } verdict)
        {
            yield return new(Conditions.Following, verdict.KeepsUp, verdict.Reason, verdict.Message);
        }

        var state = WriteState.Of(view);
        if (view.Members.FirstOrDefault(state.NeedsBar) is { } barred && !state.Now.IsReadOnly)
        {
            yield return new(
                ReadOnly, true, "SwitchingOver",
                $"a follower has closed {barred} for its switch-over; if that follower is gone for good, run CONFIG "
                + $"SET {WriteBar.Directive} 0 on every server");
        }
        else if (state.Next is { IsReadOnly: true } record)
        {
            var writers = string.Join(", ", state.Writers);
            var (reason, message) = record switch
            {
                _ when writers != "" =>
                    ("Pending", $"these users can still write: {writers}; delete those made by hand"),
                _ when !view.ServedSlots.IsFull => ("Pending", "not every master answers"),
                { Stage: FollowStage.Following } => ("Standby", "clients may only read until the promotion"),
                { IsHandedOver: true } => ("HandedOver", "a follower was promoted and takes the writes now; to open "
                    + $"this cluster even so, annotate it with {RedisClusterAnnotations.Reopen}=yes-{record.OwnToken}"),
                _ => ("Requested", "spec.readOnly is true"),
            };
            yield return new(ReadOnly, reason != "Pending", reason, message);
        }
    }
}
