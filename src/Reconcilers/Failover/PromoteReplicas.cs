using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Replaces masters that are gone, or that restarted empty, with their best replica. Promotions run one at a time: each
/// master votes once per epoch, and two candidates that split the votes could not retry for a minute. If the majority
/// is lost, replicas take over without votes, given proof that their masters have stopped, until a majority exists
/// again and elects the rest.
/// </summary>
public static class PromoteReplicas
{
    /// <summary>The requeue interval during an election, which is decided within milliseconds.</summary>
    static readonly TimeSpan VoteInterval = TimeSpan.FromMilliseconds(50);

    public static RuleResult Plan(ClusterView view)
    {
        var results = new List<RuleResult>();
        var isVoting = IsVoting(view);
        foreach (var lost in LostMaster.Find(view))
        {
            if (view.StatefulSet(lost.Shard) is not { } set)
            {
                continue;
            }

            var result = new MasterReplacement(view, lost, set).Plan();
            results.Add(isVoting ? result with { Steps = [] } : result);
            if (result.Steps.Count > 0)
            {
                // Besides reporting progress, the wait requeues soon if the promotion is skipped as the master is back.
                results.Add(RuleResult.Of(Await(isVoting
                    ? $"{lost.Name} is replaced as soon as another failover is decided"
                    : $"{lost.Name} is being replaced: {lost.Fate.Description}")));
                isVoting = true;
            }
        }

        return RuleResult.Join(results);
    }

    /// <summary>
    /// Whether any shard's failover was requested in the last second, so that its election may still be running.
    /// </summary>
    static bool IsVoting(ClusterView view) => view.Observation.Objects.StatefulSets.Any(set =>
        view.IsOurs(set)
        && Elections.UntilAttemptExpires(view, FailoverHistory.Of(set))
            > HandoverLimits.Timeout - TimeSpan.FromSeconds(1));

    static Wait Await(string message) => new("Promoting", message, VoteInterval);
}
