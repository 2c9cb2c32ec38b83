namespace Slotwise.Redis;

public static class SlotPartition
{
    /// <summary>Splits the slots as <c>redis-cli --cluster create</c> does, for 1 to 16384 shards.</summary>
    public static IReadOnlyList<SlotSet> Split(int shards)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(shards, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(shards, SlotSet.SlotCount);

        // redis-cli.c uses single precision. Doubles would round some boundaries differently.
        var perShard = SlotSet.SlotCount / (float)shards;
        var cursor = 0f;
        var first = 0;
        var shares = new SlotSet[shards];
        for (var index = 0; index < shards; index++)
        {
            var last = index == shards - 1
                ? SlotSet.SlotCount - 1
                : (int)MathF.Round(cursor + perShard - 1, MidpointRounding.AwayFromZero);
            shares[index] = SlotSet.FromRange(first, last);
            first = last + 1;
            cursor += perShard;
        }

        return shares;
    }
}
