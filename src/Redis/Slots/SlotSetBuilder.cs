namespace Slotwise.Redis;

public sealed class SlotSetBuilder
{
    readonly ulong[] _bits = new ulong[SlotSet.WordCount];
    bool _isEmpty = true;

    public void Add(int first, int last)
    {
        SlotSet.SetRange(_bits, first, last);
        _isEmpty = false;
    }

    public void Add(int slot) => Add(slot, slot);

    /// <summary>Returns the set and clears the builder.</summary>
    public SlotSet Build()
    {
        if (_isEmpty)
        {
            return SlotSet.Empty;
        }

        var slots = SlotSet.FromBits(_bits);
        Array.Clear(_bits);
        _isEmpty = true;
        return slots;
    }
}
