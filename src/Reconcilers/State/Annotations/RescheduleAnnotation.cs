namespace Slotwise.Reconcilers.State;

/// <summary>
/// The annotation that limits attempts to reschedule replicas for a safer spread over nodes and zones: <c>RISK ATTEMPTS
/// SINCE</c>.
/// </summary>
/// <param name="Risk">The lowest score so far for masters and shards concentrated in one node or zone.</param>
/// <param name="Attempts">How many moves have not lowered the risk, as the scheduler chose an unintended node.</param>
/// <param name="Since">When that risk was first seen, or the time of the last such move.</param>
public sealed record RescheduleAnnotation(int Risk, int Attempts, DateTimeOffset Since)
{
    public static readonly Annotation<RescheduleAnnotation> Annotation =
        new("slotwise.dev/moves", StoredOn.FirstStatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    /// <summary>
    /// Whether to reschedule a replica now. The wait is a minute, times five per failed attempt, up to a week.
    /// </summary>
    public bool IsDue(DateTimeOffset now) =>
        now - Since >= Backoff.Delay(TimeSpan.FromMinutes(1), TimeSpan.FromDays(7), Attempts, factor: 5);

    public override string ToString() => $"{Risk} {Attempts} {Codecs.RoundedTime.Format(Since)}";

    static RescheduleAnnotation? Parse(string text) =>
        text.Split(' ') is [var first, var second, var time]
        && Codecs.Count.Parse(first) is { } risk
        && Codecs.Count.Parse(second) is { } attempts
        && Codecs.RoundedTime.Parse(time) is { } since
            ? new(risk, attempts, since)
            : null;
}
