using Slotwise.Reconcilers.Modules;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

/// <summary>Checks whether a module's keys would block its removal.</summary>
public static class ModuleRemovalCheck
{
    static readonly TimeSpan SearchTimeout = TimeSpan.FromSeconds(20);

    /// <summary>
    /// Searches the live servers for keys of the modules to be removed, as the operator would, but without saving the
    /// progress in annotations.
    /// </summary>
    /// <returns>The search's refusal, or a remark on why it did not finish.</returns>
    public static async Task<(Refusal? Refusal, string? Remark)> SearchAsync(
        ClusterObservation observation, StepContext context, CancellationToken cancellationToken)
    {
        if (RemoveModules.Plan(new ClusterView(observation)).Steps is not [SearchModuleUsage search])
        {
            return default;
        }

        var start = context.Time.GetTimestamp();
        var progress = search.From;
        var outcome = new StepOutcome(StepResult.Done, "");
        try
        {
            while (!progress.IsDone && outcome.Result == StepResult.Done && IsInTime())
            {
                (progress, outcome) = await search.SearchAsync(context, progress, cancellationToken);
            }
        }
        catch (RedisException e)
        {
            return (null, $"The search for keys of modules failed ({e.Message}). The plan assumes that none exist.");
        }

        return outcome.Result == StepResult.Refused ? (new Refusal("ModuleInUse", outcome.Message), null)
            : progress.IsDone ? default
            : (null, "Not all keys were searched for those of modules. The plan assumes that none exist.");

        bool IsInTime() => context.Time.GetElapsedTime(start) < SearchTimeout;
    }
}
