namespace Slotwise.Reconcilers.State;

/// <summary>
/// Which masters hold keys of slots without a clear owner: open slots, and slots that several masters claim or none.
/// Other slots are not queried.
/// </summary>
/// <param name="Queried">The slots without a clear owner.</param>
/// <param name="Held">By node ID: the queried slots in which a master has keys, if the master answered.</param>
public sealed record SlotKeys(SlotSet Queried, IReadOnlyDictionary<NodeId, SlotSet> Held)
{
    public static readonly SlotKeys None = new(SlotSet.Empty, new SortedDictionary<NodeId, SlotSet>());

    /// <summary>Whether the server holds keys of the slot; null if that is unknown.</summary>
    public bool? Holds(NodeId nodeId, int slot) =>
        Queried.Contains(slot) && Held.TryGetValue(nodeId, out var held) ? held.Contains(slot) : null;
}

/// <summary>The masters that hold keys of one slot.</summary>
/// <param name="Members">The masters with keys; empty if any master did not answer, as nothing is certain then.</param>
/// <param name="Unresponsive">A master that did not answer; null if all did.</param>
public sealed record KeyHolders(IReadOnlyList<Member> Members, Member? Unresponsive)
{
    public static KeyHolders Of(ClusterView view, int slot)
    {
        var keys = view.Observation.Keys;
        return view.Masters.FirstOrDefault(master => keys.Holds(master.Id, slot) is null) is { } unresponsive
            ? new KeyHolders([], unresponsive)
            : new KeyHolders(
                [.. view.Masters.Where(master => keys.Holds(master.Id, slot) == true)], Unresponsive: null);
    }
}
