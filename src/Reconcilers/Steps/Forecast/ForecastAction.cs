using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Steps;

/// <summary>A step as <c>slotwise plan</c> shows it to users.</summary>
/// <param name="Text">What the step does.</param>
/// <param name="Reason">Why the step is needed, such as the spec field that causes it.</param>
public sealed record ForecastAction(IStep Step, ActionKind Kind, string Text, string Reason)
{
    /// <summary>The Kubernetes object that the step writes, as <c>KIND/NAME</c>; null for none.</summary>
    public string? Target { get; init; }

    /// <summary>The pods that start, stop or are replaced. For a handover: the old, then the new master.</summary>
    public IReadOnlyList<string> Pods { get; init; } = [];

    public ForecastMove? Move { get; init; }

    /// <summary>Identifies a change that spans several reconciles, so <c>slotwise plan</c> lists it once.</summary>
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

/// <summary>A forecast migration of slots from one shard to another.</summary>
/// <param name="Headroom">The target shard's headroom in bytes before this move; null without a memory limit.</param>
public sealed record ForecastMove(int From, int To, SlotSet Slots, MoveSize Size, long? Headroom)
{
    public bool Fits => Headroom is null || Size.Bytes <= Headroom;

    public string Text => FormattableString.Invariant(
        $"move {Size.Slots:N0} slot{(Size.Slots == 1 ? "" : "s")} from shard {From} to shard {To}");
}
