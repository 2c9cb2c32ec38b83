using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Tracks each handover that the operator has requested until it completes. One that times out is reported once, as a
/// Warning, because the master has paused its clients in vain.
/// </summary>
public static class ReportFailedHandovers
{
    public static RuleResult Plan(ClusterView view) => RuleResult.Join(
        from set in view.Observation.Objects.StatefulSets.Where(view.IsOurs)
        let history = FailoverHistory.Of(set)
        where history.Last is { EpochBefore: not null, HasFailed: false }
        select Plan(view, set, history, history.Last!));

    static RuleResult Plan(ClusterView view, V1StatefulSet set, FailoverHistory history, FailoverEntry handover)
    {
        // A master with a newer epoch does not show that the handover failed: it may have handed over, and been elected
        // again since.
        if (view.Observation.At - handover.At > FailoverHistory.Retention
            || view.Find(handover.Master) is not { Server.IsMaster: true } master
            || master.Server.Myself.ConfigEpoch > handover.EpochBefore
            || view.Find(handover.Candidate) is { Server.IsMaster: true })
        {
            return RuleResult.Nothing;
        }

        var candidate = view.Find(handover.Candidate)?.ToString() ?? MissingServers.PodOf(view, handover.Candidate);
        var subject = $"the handover from {master} to {candidate ?? "its replica"}";
        if (handover.LatestTime(view) + HandoverLimits.Timeout + TimeSpan.FromSeconds(1) > view.Observation.At)
        {
            var wait = new Wait("HandingOver", $"{subject} is under way", view.GossipInterval) { IsLocal = true };
            return RuleResult.Of(wait);
        }

        var change =
            FailoverHistory.Annotation.To([.. history.Entries.SkipLast(1), handover with { HasFailed = true }]);
        var message = $"{subject} timed out. {master} is still the master and has lost no write, but it may have "
            + $"held writes back for {HandoverLimits.Timeout.TotalSeconds:0} s. The logs of both pods give the cause";
        var step = new ChangeStatefulSet(ObjectReference.Of(set), [change], $"record that {subject} has failed")
        {
            ResourceVersion = set.Metadata.ResourceVersion,
            Outcome = StepOutcome.Done("HandoverFailed", message) with { IsWarning = true },
        };
        return RuleResult.Of([step]);
    }
}
