using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Uses up a request, and then hands over. An operator that ends in between loses the request, but none carries it out
/// twice, or after it was withdrawn.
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

        // This precedes the removal of the request, which must outlast a fence that cannot be lifted yet.
        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.FenceStands(this);
        }

        if (!await Request.TryTakeAsync(context.Kubernetes, cancellationToken))
        {
            return StepOutcome.Skipped($"pod {Handover.Candidate} has changed meanwhile");
        }

        var outcome = await Handover.StartAsync(context, cancellationToken);
        if (outcome.Result == StepResult.Skipped)
        {
            // No server was asked, so the request is still open.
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
