using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// One action on Kubernetes or on Redis servers. A step is a value, so a plan can be shown and tested before it is
/// executed. It rechecks its precondition right before it acts, as the cluster may have changed since the reconcile
/// observed it, and it can be repeated or abandoned at any moment.
/// </summary>
public interface IStep
{
    /// <summary>
    /// The servers that the step needs exclusively, as it changes their role, slots, links or address. A plan has at
    /// most one such step per server, not counting <see cref="Stages.Reshaping"/>. A step that sets users, directives
    /// or certificates lists none, so that a value rejected in every reconcile cannot block a repair of that server.
    /// </summary>
    IReadOnlyList<ServerReference> Servers { get; }

    /// <summary>
    /// The one of <see cref="Servers"/> that this step does not need exclusively, such as the common target of parallel
    /// slot moves. Other steps may use it too if they also declare it as shared.
    /// </summary>
    ServerReference? Shared => null;

    /// <summary>The step's stage. Steps of one stage run in parallel, after all lower stages complete.</summary>
    int Stage => Servers.Count > 0 ? Stages.Redis : Stages.Objects;

    /// <summary>Whether the step migrates slots with their keys, which can take long.</summary>
    bool MovesSlots => false;

    /// <summary>
    /// Whether the step starts a planned failover. A reconcile runs at most one, as masters vote once per epoch.
    /// </summary>
    bool StartsElection => false;

    /// <summary>The step's name and targets, for the fields of its log entries.</summary>
    StepLabel Label { get; }

    /// <summary>What the step does, as a phrase that can follow "could not".</summary>
    string Description { get; }

    Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken);

    /// <summary>Simulates this step's success on the in-memory cluster model that <c>slotwise plan</c> uses.</summary>
    void Project(ProjectedCluster cluster);

    /// <summary>Describes the step for <c>slotwise plan</c>; empty if it only writes annotations.</summary>
    IEnumerable<ForecastAction> Explain(ClusterView view);
}

/// <summary>A step that needs only the API server, and no observation of a cluster.</summary>
public interface IObjectStep : IStep
{
    IReadOnlyList<ServerReference> IStep.Servers => [];

    Task<StepOutcome> IStep.ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        ExecuteAsync(context.Kubernetes, cancellationToken);

    Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken);
}

/// <summary>
/// A step that forms or heals a cluster. <c>slotwise plan</c> simulates a healthy cluster, so such a step changes
/// nothing in that simulation.
/// </summary>
public interface IRepair : IStep
{
    void IStep.Project(ProjectedCluster cluster)
    {
    }

    IEnumerable<ForecastAction> IStep.Explain(ClusterView view) => [this.AsRepair()];
}

/// <summary>A repair of the operator's own annotations, which <c>slotwise plan</c> does not mention.</summary>
public interface IQuietRepair : IRepair
{
    IEnumerable<ForecastAction> IStep.Explain(ClusterView view) => [];
}

/// <summary>The order in which the steps of a reconcile run.</summary>
static class Stages
{
    /// <summary>The first stage of a reconcile: ConfigMaps and Secrets, before the pods that mount them.</summary>
    public const int Mounted = 0;

    /// <summary>All other Kubernetes objects.</summary>
    public const int Objects = 1;

    /// <summary>Commands to Redis servers.</summary>
    public const int Redis = 2;

    /// <summary>
    /// The stage for new slot migrations, after retries of interrupted ones between the same servers.
    /// </summary>
    public const int Reshaping = 3;

    /// <summary>
    /// The last stage of a reconcile's steps, such as general annotations and the deletion of StatefulSets, whose
    /// annotations record the remaining work for the next reconcile.
    /// </summary>
    public const int Last = 4;
}
