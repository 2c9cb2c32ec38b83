using System.Diagnostics.Metrics;

namespace Slotwise.Kubernetes.Queues;

/// <summary>The work queues' metrics. They cost nothing without a listener.</summary>
static class QueueMetrics
{
    static readonly Meter Meter = new("Slotwise.Kubernetes.Queues");

    public static Counter<long> Adds { get; } = Meter.CreateCounter<long>(
        "slotwise.workqueue.adds", "{key}", "Times that a cluster was queued for a reconcile.");

    public static Counter<long> Retries { get; } = Meter.CreateCounter<long>(
        "slotwise.workqueue.retries", "{key}", "Reconciles that were put off after a failure.");

    public static Histogram<double> Waits { get; } = Meter.CreateHistogram(
        "slotwise.workqueue.wait",
        "s",
        "Time that a cluster waited for a worker.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.001, 0.01, 0.1, 1, 10, 60] });
}
