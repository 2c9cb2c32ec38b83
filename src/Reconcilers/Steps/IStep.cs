using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// One action on Kubernetes or on Redis nodes. It is a value, so a plan can be shown and tested before it is carried
/// out. It checks its precondition again right before it acts, as the cluster may have changed since the pass observed
/// it, and it can be repeated or abandoned at any moment.
/// </summary>
public interface IStep
{
    /// <summary>
    /// The servers that it needs for itself, as it changes their role, slots, links or address. A plan has at most one
    /// such step for each server, not counting <see cref="Stages.Reshaping"/>. A step that sets users, directives or
    /// certificates claims none: a value that is refused in every pass must keep no repair from its server.
    /// </summary>
    IReadOnlyList<ServerReference> Servers { get; }

    /// <summary>
    /// One of its <see cref="Servers"/> that it shares with the steps that name that server here too.
    /// </summary>
    ServerReference? Shared => null;

    /// <summary>All steps of a stage run at the same time, after those of lower stages have ended.</summary>
    int Stage => Servers.Count > 0 ? Stages.Redis : Stages.Objects;

    /// <summary>Whether it moves slots with their keys, which can take long.</summary>
    bool MovesSlots => false;

    /// <summary>Whether it starts a handover. A plan has one at most, as each master votes once in an epoch.</summary>
    bool StartsElection => false;

    /// <summary>Its name and its targets, for the fields of its log entries.</summary>
    StepLabel Label { get; }

    /// <summary>What it does, in words that follow "could not".</summary>
    string Description { get; }

    Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken);

    /// <summary>For <c>slotwise plan</c>: gives a copy of the cluster what a success leaves behind.</summary>
    void Project(ProjectedCluster cluster);

    /// <summary>For <c>slotwise plan</c>: what it does and why. Empty for a step that only writes notes.</summary>
    IEnumerable<ForecastAction> Explain(ClusterView view);
}

/// <summary>A step that needs the API server alone, and no observation of a cluster.</summary>
public interface IObjectStep : IStep
{
    IReadOnlyList<ServerReference> IStep.Servers => [];

    Task<StepOutcome> IStep.ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        ExecuteAsync(context.Kubernetes, cancellationToken);

    Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken);
}

/// <summary>A step that forms or heals. It needs no effect on a forecast, whose copy is whole.</summary>
public interface IRepair : IStep
{
    void IStep.Project(ProjectedCluster cluster)
    {
    }

    IEnumerable<ForecastAction> IStep.Explain(ClusterView view) => [this.Repairs()];
}

/// <summary>A repair of the operator's own notes, which <c>slotwise plan</c> does not mention.</summary>
public interface IQuietRepair : IRepair
{
    IEnumerable<ForecastAction> IStep.Explain(ClusterView view) => [];
}

/// <summary>The order in which the steps of a pass run.</summary>
static class Stages
{
    /// <summary>ConfigMaps and Secrets, before pods that mount them are created.</summary>
    public const int Mounted = 0;

    /// <summary>All other Kubernetes objects.</summary>
    public const int Objects = 1;

    /// <summary>Redis nodes.</summary>
    public const int Redis = 2;

    /// <summary>New moves of slots, after interrupted moves between the same nodes have been tried.</summary>
    public const int Reshaping = 3;

    /// <summary>
    /// After everything else: general notes, and the deletion of StatefulSets, whose notes tell the next pass what is
    /// left to do.
    /// </summary>
    public const int Last = 4;
}
