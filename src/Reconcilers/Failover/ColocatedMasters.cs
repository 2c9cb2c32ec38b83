namespace Slotwise.Reconcilers.Failover;

/// <summary>
/// Records which masters there were when some were found to share a node or zone (a hash of all their IDs), and since
/// when. They are spread out by a handover only if that stays unchanged for a while.
/// </summary>
public sealed record ColocatedMasters(string MastersHash, DateTimeOffset Since)
{
    public static readonly Annotation<ColocatedMasters> Annotation =
        new("slotwise.dev/respread", StoredOn.FirstStatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    public override string ToString() => $"{MastersHash} {Since.UtcDateTime:O}";

    static ColocatedMasters? Parse(string text) =>
        text.Split(' ') is [var hash, var time] && Codecs.Time.Parse(time) is { } since ? new(hash, since) : null;
}
