namespace Slotwise.Reconcilers.Slots;

/// <summary>Collects slots into one set per key, such as a repair decision, in order of first addition.</summary>
sealed class SlotGroups<TKey>
    where TKey : notnull
{
    readonly OrderedDictionary<TKey, SlotSet> _groups = [];

    public void Add(TKey key, int slot) => Add(key, SlotSet.Of(slot));

    public void Add(TKey key, SlotSet slots) =>
        _groups[key] = _groups.GetValueOrDefault(key, SlotSet.Empty).Union(slots);

    public IReadOnlyList<(TKey Key, SlotSet Slots)> Build() => [.. _groups.Select(group => (group.Key, group.Value))];
}
