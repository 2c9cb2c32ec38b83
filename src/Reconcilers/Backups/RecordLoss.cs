using Slotwise.Reconcilers.Failover;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Slots;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Backups;

/// <summary>
/// Records that the cluster has lost keys, in an annotation on the credentials Secret. That fires an alert, and makes
/// retention keep the last backup from before the loss.
/// </summary>
public static class RecordLoss
{
    /// <summary>
    /// If a step that reassigns slots without their keys is retried within this time, it counts as the same loss.
    /// </summary>
    static readonly TimeSpan SameLossWithin = TimeSpan.FromSeconds(10);

    /// <summary>How long the alert about lost keys fires. Losses within this time are merged into one.</summary>
    static readonly TimeSpan SameAlertWithin = TimeSpan.FromHours(1);

    /// <param name="steps">
    /// This reconcile's planned steps, some of which may lose keys. The loss is recorded before they run, as
    /// annotations are written before servers are changed.
    /// </param>
    public static RuleResult Plan(ClusterView view, IReadOnlyList<IStep> steps)
    {
        var (secret, now) = (view.Observation.CredentialsSecret, view.Observation.At);
        var recorded = KeyLossAnnotation.Of(secret);
        var serversWithLoss = view.Members.Select(member => member.Server)
            .Where(server => server.Start is StartDecision.Emptied or StartDecision.Resigned or StartDecision.Restored)
            .ToList();
        var fresh = serversWithLoss.ExceptBy(recorded?.RunIds ?? [], one => one.Info.RunId).ToList();
        var lostSlots = steps.Where(step => IsLoss(view, step)).Select(step => SlotsOf(view, step)).ToList();
        var isRepeated = now - recorded?.At < SameLossWithin
            && SlotSet.UnionOf(lostSlots).IsSubsetOf(recorded!.Lost?.Slots ?? SlotSet.Full);
        var lostAt = lostSlots.Count > 0 && !isRepeated
            ? now
            : fresh.Max(one => (DateTimeOffset?)now - one.Info.Uptime);
        if (secret is null || lostAt is not { } at)
        {
            return RuleResult.Nothing;
        }

        var earlier = at - recorded?.At < SameAlertWithin ? recorded!.Lost : null;
        var slots = SlotSet.UnionOf([.. lostSlots, .. fresh.Select(ShardSlotsOf), earlier?.Slots ?? SlotSet.Empty]);
        var annotation = new KeyLossAnnotation(
            recorded?.At > at ? recorded.At : at, [.. serversWithLoss.Select(one => one.Info.RunId)])
        {
            Lost = slots.IsEmpty ? null : new(earlier?.Since ?? at, slots),
        };
        return RuleResult.Of(
        [
            new AnnotateObject<V1Secret>(
                ObjectReference.Of(secret), KeyLossAnnotation.Annotation.To(annotation), "record the loss of keys"),
        ]);
    }

    static SlotSet SlotsOf(ClusterView view, IStep loss) => loss switch
    {
        PromoteReplica promotion =>
            ShardSlotsOf(view.Members.First(member => member.Pod.Name == promotion.Candidate.Server.Pod).Server),
        ReportUnreplicatedKeys report => report.Slots,
        _ => ((RecoverSlots)loss).Slots,
    };

    static SlotSet ShardSlotsOf(ServerObservation server) =>
        server.Myself.MasterId is { } master ? server.NodeTable.Find(master)?.Slots ?? SlotSet.Empty : server.Slots;

    /// <summary>Whether the step loses keys, such as by promoting a replica that restarted without its files.</summary>
    static bool IsLoss(ClusterView view, IStep step) => step switch
    {
        RecoverSlots recovery => recovery.IsLoss,
        ReportUnreplicatedKeys report => report.IsBehind,
        PromoteReplica promotion => view.Members.Any(member => member.Pod.Name == promotion.Candidate.Server.Pod
            && member.Server is { HoldsKeys: false, Info: { IsAofEnabled: false, IsMasterLinkUp: false } info }
            && info.MasterLinkDownFor is null),
        _ => false,
    };
}
