using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>A pod template whose canary has failed: <c>STAMP GENERATION ATTEMPTS TIME REASON MESSAGE</c>.</summary>
/// <param name="Stamp">The stamp of that template.</param>
/// <param name="Generation">The generation of the RedisCluster at the failure.</param>
/// <param name="Attempts">How often the template has failed.</param>
/// <param name="At">When it failed; null for a wrong version, which no retry can mend.</param>
/// <param name="Cause">What the status reports until the retry.</param>
public sealed record FailedUpdate(string Stamp, long Generation, int Attempts, DateTimeOffset? At, Refusal Cause)
{
    public static readonly Annotation<FailedUpdate> Annotation =
        new("slotwise.dev/failed-update", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    const string Permanent = "permanent";

    const int Backoff = 4;

    static readonly TimeSpan FirstRetry = TimeSpan.FromMinutes(5);
    static readonly TimeSpan LongestRetry = TimeSpan.FromDays(1);

    /// <summary>Each retry costs the shard a replica and a full copy, so the delay grows.</summary>
    public static TimeSpan DelayAfter(int attempts) => TimeSpan.FromSeconds(
        Math.Min(FirstRetry.TotalSeconds * Math.Pow(Backoff, attempts - 1), LongestRetry.TotalSeconds));

    /// <summary>Without a replica, each retry would take the shard down again.</summary>
    public static bool IsRetriedInTime(ClusterView view) => view.Spec.ReplicasPerShard > 0;

    /// <summary>The failures of the template that the spec asks for, on any shard.</summary>
    public static IEnumerable<FailedUpdate> AllOf(ClusterView view) =>
        from shard in RollState.Of(view).Shards
        let failure = Annotation.Read(shard.Set)
        where failure is not null && failure.Stamp == shard.Stamp
        select failure;

    /// <summary>The failure for which no pod may get the wanted template now; null if there is none.</summary>
    public static FailedUpdate? Of(ClusterView view) => view.GetOrDerive(nameof(FailedUpdate), view =>
        InvalidSpec.Of(view).Count > 0 ? null : AllOf(view).FirstOrDefault(one => one.Holds(view)));

    public override string ToString() =>
        $"{Stamp} {Generation} {Attempts} {(At is null ? Permanent : Codecs.RoundedTime.Format(At))} "
        + $"{Cause.Reason} {Cause.Message}";

    bool Holds(ClusterView view) =>
        At is null || !IsRetriedInTime(view) || view.Observation.At - At < DelayAfter(Attempts);

    static FailedUpdate? Parse(string text) =>
        text.Split(' ', 6) is [var stamp, var number, var count, var time, var reason, var message]
        && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var generation)
        && Codecs.Count.Parse(count) is { } attempts
        && Codecs.RoundedTime.Parse(time) is var at
        && (at is not null || time == Permanent)
            ? new(stamp, generation, attempts, at, new(reason, message))
            : null;
}
