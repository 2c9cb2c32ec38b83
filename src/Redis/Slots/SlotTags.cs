namespace Slotwise.Redis;

/// <summary>Provides a hash tag for each slot: the lowest number that hashes to the slot, in braces.</summary>
public static class SlotTags
{
    static readonly int[] Numbers = FindNumbers();

    public static string Of(int slot) => $"{{{Numbers[slot]}}}";

    static int[] FindNumbers()
    {
        const int Highest = 109_757;
        var numbers = new int[SlotSet.SlotCount];
        for (var number = Highest; number >= 0; number--)
        {
            numbers[SlotHash.Of($"{number}")] = number;
        }

        return numbers;
    }
}
