using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The annotation on a shard with a key so large that the servers block while it is migrated. During the migration,
/// cluster-node-timeout is raised on all servers.
/// </summary>
/// <param name="Original">The timeout to restore afterwards.</param>
public sealed record RaisedTimeout(TimeSpan Original, DateTimeOffset Since)
{
    /// <summary>A server may block for a quarter of cluster-node-timeout before others start to suspect it.</summary>
    public const int StallFactor = 4;

    /// <summary>The highest value to which cluster-node-timeout is raised while a large key migrates.</summary>
    public static readonly TimeSpan Max = SlotMove.StallLimit * StallFactor;

    public static readonly Annotation<RaisedTimeout> Annotation =
        new("slotwise.dev/raised-timeout", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    public override string ToString() => $"{(long)Original.TotalMilliseconds} since {Since:O}";

    static RaisedTimeout? Parse(string text) =>
        text.Split(' ') is [var number, "since", var time]
        && Codecs.Count.Parse(number) is { } milliseconds
        && Codecs.Time.Parse(time) is { } since
            ? new(TimeSpan.FromMilliseconds(milliseconds), since)
            : null;
}
