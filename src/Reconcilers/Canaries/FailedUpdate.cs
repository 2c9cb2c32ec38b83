using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>
/// Records a pod template whose canary has failed, as <c>STAMP GENERATION ATTEMPTS TIME REASON MESSAGE</c>.
/// </summary>
/// <param name="Generation">The generation of the RedisCluster at the failure.</param>
/// <param name="At">When the canary failed; null for an unusable server version, which no retry can fix.</param>
/// <param name="Cause">What the status reports until the retry.</param>
public sealed record FailedUpdate(string Stamp, long Generation, int Attempts, DateTimeOffset? At, Refusal Cause)
{
    public static readonly Annotation<FailedUpdate> Annotation =
        new("slotwise.dev/failed-update", StoredOn.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    const string Permanent = "permanent";

    static readonly TimeSpan FirstRetryDelay = TimeSpan.FromMinutes(5);
    static readonly TimeSpan MaxRetryDelay = TimeSpan.FromDays(1);

    /// <summary>
    /// Returns the delay before a failed rolling update is retried. It grows with the attempts, as each retry costs the
    /// shard a replica and a full sync.
    /// </summary>
    public static TimeSpan DelayAfter(int attempts) =>
        Backoff.Delay(FirstRetryDelay, MaxRetryDelay, attempts - 1, factor: 4);

    /// <summary>Whether failed rolling updates retry automatically. Without replicas, a retry is an outage.</summary>
    public static bool IsRetriedAutomatically(ClusterView view) => view.Spec.ReplicasPerShard > 0;

    public override string ToString() =>
        $"{Stamp} {Generation} {Attempts} {(At is null ? Permanent : Codecs.RoundedTime.Format(At))} "
        + $"{Cause.Reason} {Cause.Message}";

    /// <summary>Whether the retry is still to come.</summary>
    public bool IsInEffect(ClusterView view) =>
        At is null || !IsRetriedAutomatically(view) || view.Observation.At - At < DelayAfter(Attempts);

    static FailedUpdate? Parse(string text) =>
        text.Split(' ', 6) is [var stamp, var number, var count, var time, var reason, var message]
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var generation)
        && Codecs.Count.Parse(count) is { } attempts
        && Codecs.RoundedTime.Parse(time) is var at
        && (at is not null || time == Permanent)
            ? new(stamp, generation, attempts, at, new(reason, message))
            : null;
}
