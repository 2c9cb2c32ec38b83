namespace Slotwise.Reconcilers.State;

/// <summary>Why slots move.</summary>
public enum SlotOperationKind
{
    /// <summary>New shards receive their share of the slots.</summary>
    ScalingOut,

    /// <summary>Surplus shards are emptied and removed.</summary>
    ScalingIn,

    /// <summary>Shards with too many slots give some to the others.</summary>
    Rebalancing,
}

/// <summary>
/// The annotation that records why slots move, and since when. It is on the StatefulSet of shard 0, so that a restarted
/// operator finishes the work. While it exists, slots are spread exactly; without it, shards within
/// <c>spec.rebalance.tolerancePercent</c> are left alone.
/// </summary>
public sealed record SlotOperation(SlotOperationKind Kind, DateTimeOffset Start)
{
    public static readonly Annotation<SlotOperation> Annotation =
        new("slotwise.dev/operation", StoredOn.FirstStatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    static SlotOperation? Parse(string text) => text.Split(' ') is [var kind, var start]
        && Enum.TryParse<SlotOperationKind>(kind, out var parsed)
        && DateTimeOffset.TryParse(start, CultureInfo.InvariantCulture, out var time)
            ? new SlotOperation(parsed, time)
            : null;

    public override string ToString() => $"{Kind} {Start.UtcDateTime:yyyy-MM-dd'T'HH:mm:ss'Z'}";
}
