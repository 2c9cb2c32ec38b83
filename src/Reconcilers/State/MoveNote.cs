namespace Slotwise.Reconcilers.State;

/// <summary>While moving a replica would make the cluster safer: <c>RISK TRIES SINCE</c>.</summary>
/// <param name="Risk">The lowest risk so far.</param>
/// <param name="Tries">The moves that have not lowered it, as the scheduler chose another host.</param>
/// <param name="Since">When that risk was first seen, or else the last of these moves.</param>
public sealed record MoveNote(int Risk, int Tries, DateTimeOffset Since)
{
    public static readonly Annotation<MoveNote> Annotation =
        new("slotwise.dev/moves", Carrier.FirstStatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    /// <summary>After a minute, and after each vain move five times as long, up to a week.</summary>
    public bool IsDue(DateTimeOffset now) =>
        (now - Since).TotalMinutes >= Math.Min(Math.Pow(5, Tries), 7 * TimeSpan.MinutesPerDay);

    public override string ToString() => $"{Risk} {Tries} {Codecs.RoundedTime.Format(Since)}";

    static MoveNote? Parse(string text) =>
        text.Split(' ') is [var first, var second, var time]
        && Codecs.Count.Parse(first) is { } risk
        && Codecs.Count.Parse(second) is { } tries
        && Codecs.RoundedTime.Parse(time) is { } since
            ? new(risk, tries, since)
            : null;
}
