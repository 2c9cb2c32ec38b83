using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Slotwise.Kubernetes.Models;
using Slotwise.Kubernetes.Queues;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Telemetry;

/// <summary>Collects metrics for Prometheus, and exports metrics and traces by OTLP if an endpoint is set.</summary>
sealed class OperatorTelemetry : IDisposable
{
    const string Sources = "Slotwise.*";
    const string Endpoint = "OTEL_EXPORTER_OTLP_ENDPOINT";
    const string MetricsEndpoint = "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT";
    const string TracesEndpoint = "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT";

    /// <summary>
    /// The most series of a metric about the operator itself. The largest has about 20 Redis commands times 4 results.
    /// </summary>
    const int MaxSeries = 128;

    /// <summary>The timeout for the final export, so that an unreachable collector cannot delay shutdown.</summary>
    const int FlushMilliseconds = 1000;

    readonly Meter _meter = new("Slotwise.Operator");
    readonly TracerProvider? _traces;

    public OperatorTelemetry(bool isScraped, TimeProvider time)
    {
        var (sendsMetrics, sendsTraces) = ReadExporters();
        Clusters = new ClusterMetrics(time);
        _meter.CreateObservableGauge("slotwise.build.info", () => new Measurement<int>(1, new KeyValuePair<string, object?>("version", ProgramVersion.Text)), null, "Always 1.");
        _meter.CreateObservableGauge(
            "slotwise.leader", () => Queue is null ? 0 : 1, null, "1 while this process manages the clusters.");
        _meter.CreateObservableGauge("slotwise.workqueue.depth", () => Queue?.Depth ?? 0, null, "Clusters that wait for a worker.");
        _meter.CreateObservableGauge(
            "slotwise.workqueue.longest_running",
            () => Queue?.LongestRunning.TotalSeconds ?? 0,
            "s",
            "Age of the oldest reconcile that still runs.");
        _meter.CreateObservableGauge("process.resident_memory", () => Environment.WorkingSet, "By", "Resident memory.");
        _meter.CreateObservableCounter("process.cpu", () => Environment.CpuUsage.TotalTime.TotalSeconds, "s", "Processor time, user and system.");

        var metrics = Sdk.CreateMeterProviderBuilder()
            .ConfigureResource(Describe)
            .AddMeter(Sources)
            .AddView(instrument => new MetricStreamConfiguration
            {
                CardinalityLimit = Clusters.CardinalityLimitFor(instrument) ?? MaxSeries,
            });
        if (isScraped)
        {
            metrics.AddPrometheusExporter(prometheus =>
            {
                prometheus.ScopeInfoEnabled = false;
                prometheus.TargetInfoEnabled = false;
                prometheus.ScrapeResponseCacheDurationMilliseconds = 0;
            });
        }

        Metrics = (sendsMetrics ? metrics.AddOtlpExporter() : metrics).Build();
        _traces = sendsTraces ? Sdk.CreateTracerProviderBuilder().ConfigureResource(Describe).AddSource(Sources).AddOtlpExporter().Build() : null;
    }

    public MeterProvider Metrics { get; }

    public ClusterMetrics Clusters { get; }

    /// <summary>The reconcile queue while this process is the leader; otherwise null.</summary>
    public WorkQueue<NamespacedName>? Queue { get; set; }

    /// <summary>Whether a scraper or a collector would read the telemetry.</summary>
    /// <exception cref="UserErrorException">An endpoint is not a URL.</exception>
    public static bool HasReader(bool isScraped) => ReadExporters() is not (false, false) || isScraped;

    public void Dispose()
    {
        _traces?.Shutdown(FlushMilliseconds);
        Metrics.Shutdown(FlushMilliseconds);
        _traces?.Dispose();
        Metrics.Dispose();
        Clusters.Dispose();
        _meter.Dispose();
    }

    static (bool Metrics, bool Traces) ReadExporters()
    {
        var (both, metrics, traces) = (IsSet(Endpoint), IsSet(MetricsEndpoint), IsSet(TracesEndpoint));
        return (both || metrics, both || traces);
    }

    /// <summary>Whether a valid endpoint is set. The SDK would ignore an invalid one and send to localhost.</summary>
    static bool IsSet(string variable) => Environment.GetEnvironmentVariable(variable) switch
    {
        null or "" => false,
        var text when Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" => true,
        var text => throw new UserErrorException($"{variable}={text}: must be a URL that starts with http:// or https://, such as http://collector:4317"),
    };

    /// <summary>Sets the resource attributes, which OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES override.</summary>
    static void Describe(ResourceBuilder resource) =>
        resource.AddService("slotwise", serviceVersion: ProgramVersion.Text, serviceInstanceId: Environment.MachineName).AddEnvironmentVariableDetector();
}
