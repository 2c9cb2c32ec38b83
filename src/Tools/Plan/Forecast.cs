using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Tools.Plan;

/// <summary>What the operator would do for a spec, pass after pass, if nothing failed.</summary>
public sealed record Forecast
{
    /// <summary>What it waits for already. The actions assume that this comes about.</summary>
    public IReadOnlyList<Wait> WaitsFirst { get; init; } = [];

    /// <summary>In the order in which they begin.</summary>
    public IReadOnlyList<ForecastAction> Actions { get; init; } = [];

    /// <summary>What it would still wait for afterwards, and no time brings about.</summary>
    public IReadOnlyList<Wait> WaitsLast { get; init; } = [];

    public IReadOnlyList<Refusal> Refusals { get; init; } = [];

    /// <summary>Moves that are refused, as their keys do not fit.</summary>
    public IReadOnlyList<ForecastMove> RefusedMoves { get; init; } = [];

    /// <summary>References to objects that do not exist. One with a key is to a Secret that lacks that key.</summary>
    public IReadOnlyList<SpecReference> Missing { get; init; } = [];

    /// <summary>What else the user should know, such as what cannot be foreseen.</summary>
    public IReadOnlyList<string> Remarks { get; init; } = [];

    /// <summary>False if the operator would do more than the actions say.</summary>
    public bool IsComplete { get; init; } = true;

    /// <summary>How long the actions take; null if the pace of one of them was never seen.</summary>
    public TimeSpan? Duration { get; init; }

    public MovePace? MovePace { get; init; }

    public PodPace? PodPace { get; init; }

    public bool HasWork => Actions.Count + WaitsFirst.Count + WaitsLast.Count > 0 || !IsComplete;
}
