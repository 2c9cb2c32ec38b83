namespace Slotwise.Reconcilers.State;

/// <summary>The slots that each master claims for itself. Gossip about other masters is ignored.</summary>
public sealed class SlotOwners
{
    readonly IReadOnlyList<Member> _masters;

    public SlotOwners(IReadOnlyList<Member> masters)
    {
        _masters = masters;
        Claimed = Contested = SlotSet.Empty;
        foreach (var master in masters)
        {
            Contested = Contested.Union(Claimed.Intersect(master.Server.Slots));
            Claimed = Claimed.Union(master.Server.Slots);
        }
    }

    /// <summary>Slots that at least one master claims.</summary>
    public SlotSet Claimed { get; }

    /// <summary>Slots that several masters claim.</summary>
    public SlotSet Contested { get; }

    public IEnumerable<Member> ClaimantsOf(int slot) => _masters.Where(master => master.Server.Slots.Contains(slot));

    /// <summary>The only master that claims the slot; null if none or several do.</summary>
    public Member? OwnerOf(int slot) =>
        Claimed.Contains(slot) && !Contested.Contains(slot) ? ClaimantsOf(slot).First() : null;
}
