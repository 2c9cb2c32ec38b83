using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Scaling;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forecasting;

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

/// <summary>A step of the operator that people care about.</summary>
/// <param name="Step">The step as the rules gave it.</param>
/// <param name="Kind">What sort of thing it does.</param>
/// <param name="Text">What it does.</param>
/// <param name="Reason">Why.</param>
public sealed record ForecastAction(IStep Step, ActionKind Kind, string Text, string Reason)
{
    /// <summary>The Kubernetes object that it writes, as <c>KIND/NAME</c>; null for none.</summary>
    public string? Target { get; init; }

    /// <summary>The pods that start, end or are replaced. Of a handover: the master, then its successor.</summary>
    public IReadOnlyList<string> Pods { get; init; } = [];

    public ForecastMove? Move { get; init; }

    /// <summary>The same for all rounds of one change, such as the trial of a directive and its spreading.</summary>
    public string Topic { get => field ?? Text; init; }
}

public enum ActionKind
{
    Create,
    Change,
    Delete,
    Configure,
    AddPods,
    RemovePods,
    ReplacePod,
    Handover,
    MoveSlots,
    Repair,
}

/// <summary>Slots that go from one shard to another.</summary>
/// <param name="From">The shard that gives them.</param>
/// <param name="To">The shard that gets them.</param>
/// <param name="Slots">Which.</param>
/// <param name="Size">How much that is.</param>
/// <param name="Room">Bytes that the receiving shard can take before this move; null without a memory limit.</param>
public sealed record ForecastMove(int From, int To, SlotSet Slots, MoveSize Size, long? Room)
{
    public bool Fits => Room is null || Size.Bytes <= Room;
}
