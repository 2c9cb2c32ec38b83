namespace Slotwise.Reconcilers.State;

/// <summary>Slots with their keys. Keys and bytes are estimates: those of the source, spread over its slots.</summary>
public readonly record struct MoveSize(int Slots, long Keys, long Bytes)
{
    public static MoveSize Of(Member? source, int slots) => source is { Server: { HoldsKeys: true } server }
        && server.Slots.Count is > 0 and var owned
            ? new MoveSize(
                slots,
                (long)Math.Round((double)server.Info.KeyCount * slots / owned),
                (long)Math.Ceiling((double)server.Info.DatasetMemory * slots / owned))
            : new MoveSize(slots, 0, 0);

    public static MoveSize Sum(IEnumerable<MoveSize> sizes) => sizes.Aggregate(
        default(MoveSize), (sum, size) => new(sum.Slots + size.Slots, sum.Keys + size.Keys, sum.Bytes + size.Bytes));
}
