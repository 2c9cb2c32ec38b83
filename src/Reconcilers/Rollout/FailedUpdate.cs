using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Rollout;

/// <summary>A pod template whose canary has failed: <c>STAMP ATTEMPTS RETRY REASON MESSAGE</c>.</summary>
/// <param name="Stamp">The stamp of that template.</param>
/// <param name="Attempts">How often it has failed.</param>
/// <param name="RetryAt">When it gets another canary; null for never.</param>
/// <param name="Cause">What the status reports until then.</param>
public sealed record FailedUpdate(string Stamp, int Attempts, DateTimeOffset? RetryAt, Refusal Cause)
{
    public static readonly Annotation<FailedUpdate> Annotation =
        new("slotwise.dev/failed-update", Carrier.StatefulSet, Lasts.WhileNeeded, Codecs.Of(Parse));

    const string Never = "never";

    /// <summary>The failures of the template that the spec asks for, on any shard.</summary>
    public static IEnumerable<FailedUpdate> AllOf(ClusterView view) =>
        from shard in RollState.Of(view).Shards
        let failure = Annotation.Read(shard.Set)
        where failure is not null && failure.Stamp == shard.Stamp
        select failure;

    /// <summary>The failure for which no pod may get the wanted template now; null if there is none.</summary>
    public static FailedUpdate? Of(ClusterView view) => view.GetOrDerive(nameof(FailedUpdate), view =>
        InvalidSpec.Of(view).Count > 0
            ? null
            : AllOf(view).FirstOrDefault(failure => failure.RetryAt is null || failure.RetryAt > view.Observation.At));

    public override string ToString() =>
        $"{Stamp} {Attempts} {(RetryAt is null ? Never : Codecs.RoundedTime.Format(RetryAt))} "
        + $"{Cause.Reason} {Cause.Message}";

    static FailedUpdate? Parse(string text) =>
        text.Split(' ', 5) is [var stamp, var count, var time, var reason, var message]
        && Codecs.Count.Parse(count) is { } attempts
        && Codecs.RoundedTime.Parse(time) is var retryAt
        && (retryAt is not null || time == Never)
            ? new(stamp, attempts, retryAt, new(reason, message))
            : null;
}
