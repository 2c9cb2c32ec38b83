using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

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

    public string Text => FormattableString.Invariant(
        $"move {Size.Slots:N0} slot{(Size.Slots == 1 ? "" : "s")} from shard {From} to shard {To}");
}
