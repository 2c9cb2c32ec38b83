using System.Diagnostics;
using System.Diagnostics.Metrics;
using System.Globalization;
using System.Net;

namespace Slotwise.Kubernetes.Client;

/// <summary>Records the metrics and the trace span of one API request, until its response begins.</summary>
sealed class RequestTelemetry : IDisposable
{
    static readonly Meter Meter = new("Slotwise.Kubernetes.Api");
    static readonly ActivitySource Traces = new("Slotwise.Kubernetes.Api");

    static readonly Counter<long> Requests = Meter.CreateCounter<long>("slotwise.api.requests", "{request}", "Requests to the Kubernetes API server.");

    static readonly Histogram<double> Durations = Meter.CreateHistogram(
        "slotwise.api.request.duration",
        "s",
        "Time until the Kubernetes API server began to answer.",
        advice: new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.005, 0.025, 0.1, 0.25, 1, 2.5, 10, 30] });

    readonly TimeProvider _time;
    readonly long _started;
    readonly string _verb;
    readonly Activity? _span;

    /// <param name="method">The request's method.</param>
    /// <param name="uri">Its path and query below the server's address.</param>
    /// <param name="time">The clock.</param>
    public RequestTelemetry(HttpMethod method, string uri, TimeProvider time)
    {
        _time = time;
        _started = time.GetTimestamp();
        _verb = VerbOf(method, uri);

        // Trace only inside a running activity. An informer can outlive the reconcile that started it, and lease
        // renewals would start a trace every two seconds.
        _span = Activity.Current is { IsStopped: false } ? Traces.StartActivity($"api {_verb}", ActivityKind.Client)?.SetTag("url.path", uri.Split('?')[0]) : null;
    }

    /// <summary>The API request's HTTP status; null until a response arrives.</summary>
    public HttpStatusCode? Code { get; set; }

    public void Dispose()
    {
        var result = ((int?)Code)?.ToString(CultureInfo.InvariantCulture) ?? "unreachable";
        Requests.Add(1, new("verb", _verb), new("result", result));
        Durations.Record(_time.GetElapsedTime(_started).TotalSeconds, new KeyValuePair<string, object?>("verb", _verb));
        _span?.SetTag("http.response.status_code", (int?)Code)
            .SetStatus(Code is null or >= HttpStatusCode.BadRequest ? ActivityStatusCode.Error : ActivityStatusCode.Unset)
            .Dispose();
    }

    /// <summary>Returns the RBAC verb of a request.</summary>
    static string VerbOf(HttpMethod method, string uri) => method.Method switch
    {
        "GET" when uri.Contains("?watch=1", StringComparison.Ordinal) => "watch",
        "GET" => IsCollection(uri.Split('?')[0]) ? "list" : "get",
        "POST" => "create",
        "PUT" => "update",
        _ => method.Method.ToLowerInvariant(),
    };

    static bool IsCollection(string path) => path.Split('/') is ["", "api", _, _] or ["", "api", _, "namespaces", _, _] or ["", "apis", _, _, _] or ["", "apis", _, _, "namespaces", _, _];
}
