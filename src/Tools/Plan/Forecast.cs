using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

/// <summary>What the operator would do for a spec over successive reconciles, if nothing failed.</summary>
public sealed record Forecast
{
    /// <summary>What the operator is waiting for now. The predicted actions assume that these waits end.</summary>
    public IReadOnlyList<Wait> CurrentWaits { get; init; } = [];

    /// <summary>The actions, in the order in which they begin.</summary>
    public IReadOnlyList<ForecastAction> Actions { get; init; } = [];

    /// <summary>What the operator would still wait for after the planned actions, however much time passes.</summary>
    public IReadOnlyList<Wait> RemainingWaits { get; init; } = [];

    public IReadOnlyList<Refusal> Refusals { get; init; } = [];

    /// <summary>Slot moves that the operator would refuse, as the target lacks the memory for their keys.</summary>
    public IReadOnlyList<ForecastMove> RefusedMoves { get; init; } = [];

    /// <summary>
    /// The spec's references to Kubernetes objects that do not exist. If a reference has a key, the Secret exists but
    /// lacks that key.
    /// </summary>
    public IReadOnlyList<SpecReference> Missing { get; init; } = [];

    /// <summary>What else the user should know, such as what cannot be foreseen.</summary>
    public IReadOnlyList<string> Remarks { get; init; } = [];

    /// <summary>False if the simulation stopped early, so the operator would do more than is listed.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>The estimated duration, or null if the speed of some action was never measured.</summary>
    public TimeSpan? Duration { get; init; }

    public MovePace? MovePace { get; init; }

    public PodTimings? PodTimings { get; init; }

    public bool HasWork => Actions.Count + CurrentWaits.Count + RemainingWaits.Count > 0 || !IsComplete;
}
