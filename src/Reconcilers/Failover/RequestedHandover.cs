using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Removes a user's take-over annotation, and then hands over. An operator that exits in between loses the request, but
/// a request never runs twice, or after it was withdrawn.
/// </summary>
public sealed record RequestedHandover(HandoverRequest Request, Handover Handover) : IStep
{
    public IReadOnlyList<ServerReference> Servers => Handover.Servers;

    public bool StartsElection => true;

    public StepLabel Label => new("requested-handover", Handover.Label.Targets);

    public string Description => Handover.Description;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (await Handover.PostponeAsync(context, cancellationToken) is { } postponed)
        {
            return postponed;
        }

        // Clear min-replicas-to-write before removing the user's take-over annotation, so that the request is kept if
        // that cannot be done yet.
        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.BlockedByFence(this);
        }

        if (!await Request.TryRemoveAsync(context.Kubernetes, cancellationToken))
        {
            return StepOutcome.Skipped($"pod {Handover.Candidate} has changed meanwhile");
        }

        var outcome = await Handover.StartAsync(context, cancellationToken);
        if (outcome.Result == StepResult.Skipped)
        {
            // CLUSTER FAILOVER was not sent, so put the user's take-over annotation back for a retry.
            await Request.WriteAsync(context.Kubernetes, cancellationToken);
        }

        return outcome;
    }

    public void Project(ProjectedCluster cluster)
    {
        Request.Removal(new(StepResult.Done, Description)).Project(cluster);
        Handover.Project(cluster);
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) => Handover.Explain(view);
}
