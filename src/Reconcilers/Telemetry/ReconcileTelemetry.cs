using System.Diagnostics;
using System.Diagnostics.Metrics;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>Times and traces a reconcile. Its outcome is "failed" unless <see cref="SetOutcome"/> is called.</summary>
sealed class ReconcileTelemetry(NamespacedName cluster, TimeProvider time) : IDisposable
{
    const string Failed = "failed";

    static readonly ActivitySource Traces = new("Slotwise.Passes");

    static readonly Histogram<double> Durations = new Meter("Slotwise.Passes").CreateHistogram(
        "slotwise.pass.duration",
        "s",
        "Time of a reconcile of a RedisCluster.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.005, 0.025, 0.1, 0.5, 1, 2, 5, 15, 60] });

    readonly long _started = time.GetTimestamp();

    readonly Activity? _span = Traces.StartActivity("pass")
        ?.SetTag("k8s.namespace.name", cluster.Namespace)
        .SetTag("rediscluster", cluster.Name);

    string _outcome = Failed;

    /// <summary>Starts the trace span for the observation phase; null if tracing is off.</summary>
    public static Activity? StartObserving() => Traces.StartActivity("observe");

    public void SetOutcome(Plan plan, IReadOnlyList<StepOutcome> outcomes)
    {
        bool Any(StepResult result) => outcomes.Any(outcome => outcome.Result == result);
        _outcome = Any(StepResult.Failed) ? Failed
            : Any(StepResult.Done) ? "changed"
            : Any(StepResult.Refused) || plan.Refusals.Count > 0 ? "refused"
            : plan.IsSettled ? "settled"
            : "waiting";
        _span?.SetTag("waits", plan.Waits.Select(wait => wait.Reason).Distinct().ToArray())
            .SetTag("refusals", plan.Refusals.Select(refusal => refusal.Reason).Distinct().ToArray());
    }

    public void Dispose()
    {
        var outcome = new KeyValuePair<string, object?>("outcome", _outcome);
        Durations.Record(time.GetElapsedTime(_started).TotalSeconds, outcome);
        _span?.SetTag(outcome.Key, outcome.Value)
            .SetStatus(_outcome == Failed ? ActivityStatusCode.Error : ActivityStatusCode.Unset)
            .Dispose();
    }
}
