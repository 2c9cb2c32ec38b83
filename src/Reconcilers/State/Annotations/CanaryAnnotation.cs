using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The ConfigMap annotation that tracks canary tests: one for each field whose new value is not yet in the files from
/// which servers start. At most one test runs at a time, so a server's crash has only one possible cause.
/// </summary>
public sealed record CanaryAnnotation(IReadOnlyList<CanaryTest> Tests)
{
    const string DirectivePrefix = "spec.config.";

    public static readonly Annotation<CanaryAnnotation> Annotation =
        new("slotwise.dev/trials", StoredOn.ConfigMap, Lasts.WhileNeeded, new(Parse, annotation => annotation.Text));

    /// <summary>The canary test that is running; null if none is.</summary>
    public CanaryTest? Running => Tests.FirstOrDefault(test => test.Run is not null);

    /// <summary>
    /// The Redis directives whose new value is being tried on one server first. That server may have them set although
    /// no spec or configuration file does.
    /// </summary>
    public IEnumerable<string> Directives =>
        from test in Tests
        where test.Field.StartsWith(DirectivePrefix, StringComparison.Ordinal)
        select test.Field[DirectivePrefix.Length..];

    /// <summary>The JSON to store in the ConfigMap annotation; null if no new value is tested on one server.</summary>
    public string? Text =>
        Tests.Count == 0 ? null : JsonSerializer.Serialize(Tests, CanaryJson.Default.IReadOnlyListCanaryTest);

    public static string FieldOf(string directive) => DirectivePrefix + directive;

    public static CanaryAnnotation Of(ClusterView view) =>
        view.GetOrCompute(nameof(CanaryAnnotation), view => Of(view.ConfigMap));

    /// <summary>Reads the annotation of a ConfigMap; empty if it is missing or invalid.</summary>
    public static CanaryAnnotation Of(V1ConfigMap? map) => Annotation.Read(map) ?? new([]);

    static CanaryAnnotation Parse(string text)
    {
        try
        {
            var tests = JsonSerializer.Deserialize(text, CanaryJson.Default.IReadOnlyListCanaryTest) ?? [];
            return new CanaryAnnotation([.. tests.OfType<CanaryTest>()]);
        }
        catch (JsonException)
        {
            return new CanaryAnnotation([]);
        }
    }

    /// <summary>Returns the canary test of exactly this value; null if the value was never tested.</summary>
    public CanaryTest? Find(string field, string fingerprint) =>
        Tests.FirstOrDefault(test => test.Field == field && test.Fingerprint == fingerprint);

    /// <summary>Returns a copy in which this test replaces any other test of the same field.</summary>
    public CanaryAnnotation With(CanaryTest test) => new([.. Tests.Where(other => other.Field != test.Field), test]);
}

/// <summary>The state of the canary test of one new value.</summary>
/// <param name="Field">The path of the field in the spec.</param>
/// <param name="Fingerprint">Identifies the value under test.</param>
/// <param name="PassedOn">The server versions on which the value has passed the test.</param>
/// <param name="Run">The canary server that is testing the value now; null if there is none.</param>
/// <param name="Failure">Why no other server gets the value; null if the test has not failed.</param>
/// <param name="UnappliedSince">Since when attempts to apply the value to a canary have had no effect.</param>
public sealed record CanaryTest(
    string Field,
    string Fingerprint,
    IReadOnlyList<string> PassedOn,
    CanaryTestRun? Run = null,
    CanaryTestFailure? Failure = null,
    [property: JsonPropertyName("untakenSince")] DateTimeOffset? UnappliedSince = null);

/// <summary>The canary server that tests a value, with its state from before it got the value.</summary>
/// <param name="RunId">The server's run_id, which every restart changes.</param>
/// <param name="Restarts">The restart count of the server's container.</param>
/// <param name="WasInSync">Whether the server was an in-sync replica.</param>
/// <param name="Since">When the test began.</param>
/// <param name="NodeReadySince">Since when the pod's node had been Ready.</param>
/// <param name="HealthyFromUptime">
/// The server's uptime, in seconds, since which it has been healthy with the value; null while it is not. Uptime is
/// used because the operator's clock may jump, and the next operator has another clock.
/// </param>
/// <param name="IsUnresponsive">Whether the server became unresponsive before it was seen with the value.</param>
/// <param name="Lapses">How often the server has become unhealthy since it was seen with the value.</param>
public sealed record CanaryTestRun(
    string Pod,
    string PodUid,
    [property: JsonPropertyName("process")] string RunId,
    int Restarts,
    bool WasInSync,
    DateTimeOffset Since,
    [property: JsonPropertyName("hostReadySince")] DateTimeOffset? NodeReadySince = null,
    [property: JsonPropertyName("watchedFrom")] long? HealthyFromUptime = null,
    [property: JsonPropertyName("isUnanswered")] bool IsUnresponsive = false,
    int Lapses = 0);

/// <summary>A failed canary test: the value harmed the server, or the server rejected the value.</summary>
/// <param name="Reason">One CamelCase word, for conditions.</param>
/// <param name="Message">What happened, and what to do about it.</param>
/// <param name="RefusedBy">The uid of the pod whose server rejected the value; null if the value did harm.</param>
/// <param name="Generation">The generation of the RedisCluster at the rejection.</param>
public sealed record CanaryTestFailure(string Reason, string Message, string? RefusedBy = null, long? Generation = null)
{
    /// <summary>
    /// Whether a value that failed its test on one server is still withheld from the others. A harmful value is never
    /// retried. A rejected one is retried, at no cost, after any spec change or when the rejecting pod is gone, as its
    /// replacement may run a version that accepts it.
    /// </summary>
    public bool StillApplies(ClusterObservation observation) => RefusedBy is null
        || (Generation == observation.Cluster.Metadata.Generation && observation.Pods.Any(pod => pod.Uid == RefusedBy));
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(IReadOnlyList<CanaryTest>))]
sealed partial class CanaryJson : JsonSerializerContext;
