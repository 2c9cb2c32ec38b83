using System.Diagnostics;

namespace Slotwise.Reconcilers.Steps;

/// <summary>Executes the steps of a plan. A failed step does not stop the others.</summary>
public static class StepExecutor
{
    static readonly ActivitySource Traces = new("Slotwise.Steps");

    /// <summary>Runs the steps, one stage after the other, and returns the outcome of each.</summary>
    public static async Task<IReadOnlyList<(IStep Step, StepOutcome Outcome)>> ExecuteAsync(
        IReadOnlyList<IStep> steps,
        StepContext context,
        CancellationToken cancellationToken)
    {
        var outcomes = new List<(IStep Step, StepOutcome Outcome)>(steps.Count);
        foreach (var stage in steps.GroupBy(step => step.Stage).OrderBy(stage => stage.Key))
        {
            outcomes.AddRange(await Task.WhenAll(stage.Select(TraceAsync)));
        }

        return outcomes;

        async Task<(IStep Step, StepOutcome Outcome)> TraceAsync(IStep step)
        {
            using var span = Traces.StartActivity("step")?.SetTag("step", step.Description);
            var outcome = await ExecuteOneAsync(step);
            span?.SetTag("result", outcome.Result.ToString()).SetTag("message", outcome.Message);
            span?.SetStatus(outcome.Result == StepResult.Failed ? ActivityStatusCode.Error : ActivityStatusCode.Unset);
            return (step, outcome);
        }

        async Task<StepOutcome> ExecuteOneAsync(IStep step)
        {
            try
            {
                return await step.ExecuteAsync(context, cancellationToken);
            }
            catch (KubernetesApiException e)
            {
                return LiveObjects.ToOutcome(e, step.Description);
            }
            catch (Exception e) when (e is
                RedisConnectionException or RedisServerException or KubernetesUnreachableException or FormatException)
            {
                return StepOutcome.Failed($"could not {step.Description}: {e.Message}");
            }
        }
    }
}
