using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

/// <summary>Searches the live servers for keys that are too large to move, as the operator would.</summary>
static class LargeKeySearch
{
    static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(30);

    /// <returns>The observation with the keys that were found, and a remark if the search did not finish.</returns>
    public static async Task<(ClusterObservation Observation, string? Remark)> AddAsync(
        ClusterObservation observation, StepContext context, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        string? remark = null;
        while (remark is null
            && new ClusterView(observation) is var view
            && SlotPlan.Of(view) is { } plan
            && LargeKeyCheck.FindSearches(view, plan) is [var first, ..] searches)
        {
            var outcomes = await StepExecutor.ExecuteAsync(searches, context, cancellationToken);
            observation = With(observation, first.Tracker.Snapshot());
            if (outcomes.Any(one => one.Outcome.Result != StepResult.Done)
                || context.Time.GetElapsedTime(start) > SearchTimeout)
            {
                remark = "The search for keys that are too large to move did not finish. The operator completes it "
                    + "before any slot moves, and refuses the move if it finds one.";
            }
        }

        // The simulated cluster has no keys to search.
        return (With(observation, observation.Usage.LargeKeys with { Tracker = null }), remark);
    }

    static ClusterObservation With(ClusterObservation observation, LargeKeys keys) =>
        observation with { Usage = observation.Usage with { LargeKeys = keys } };
}
