using System.Text.Json;
using System.Text.Json.Serialization;

namespace Slotwise.Reconcilers.State;

/// <summary>
/// The ConfigMap annotation that tracks canary tests: one for each field whose new value is not yet in the files from
/// which servers start. At most one test runs at a time, so a server's crash has only one possible cause.
/// </summary>
public sealed record TrialNotes(IReadOnlyList<Trial> Trials)
{
    const string DirectivePrefix = "spec.config.";

    public static readonly Annotation<TrialNotes> Annotation =
        new("slotwise.dev/trials", Carrier.ConfigMap, Lasts.WhileNeeded, new(Parse, annotation => annotation.Text));

    /// <summary>The canary test that is running; null if none is.</summary>
    public Trial? Running => Trials.FirstOrDefault(trial => trial.Run is not null);

    /// <summary>The directives under test. A server may have them set although no spec or file does.</summary>
    public IEnumerable<string> Directives =>
        from trial in Trials
        where trial.Field.StartsWith(DirectivePrefix, StringComparison.Ordinal)
        select trial.Field[DirectivePrefix.Length..];

    /// <summary>The text of the annotation; null if there are no canary tests.</summary>
    public string? Text =>
        Trials.Count == 0 ? null : JsonSerializer.Serialize(Trials, TrialJson.Default.List);

    public static string FieldOf(string directive) => DirectivePrefix + directive;

    public static TrialNotes Of(ClusterView view) => view.GetOrDerive(nameof(TrialNotes), view => Of(view.ConfigMap));

    /// <summary>Reads the annotation of a ConfigMap; empty if it is missing or invalid.</summary>
    public static TrialNotes Of(V1ConfigMap? map) => Annotation.Read(map) ?? new([]);

    static TrialNotes Parse(string text)
    {
        try
        {
            var trials = JsonSerializer.Deserialize(text, TrialJson.Default.List) ?? [];
            return new TrialNotes([.. trials.OfType<Trial>()]);
        }
        catch (JsonException)
        {
            return new TrialNotes([]);
        }
    }

    /// <summary>Returns the canary test of exactly this value; null if the value was never tested.</summary>
    public Trial? Find(string field, string fingerprint) =>
        Trials.FirstOrDefault(trial => trial.Field == field && trial.Fingerprint == fingerprint);

    /// <summary>Returns a copy in which this test replaces any other test of the same field.</summary>
    public TrialNotes With(Trial trial) => new([.. Trials.Where(other => other.Field != trial.Field), trial]);
}

/// <summary>The state of the canary test of one new value.</summary>
/// <param name="Field">The path of the field in the spec.</param>
/// <param name="Fingerprint">Identifies the value under test.</param>
/// <param name="PassedOn">The server versions on which the value has passed the test.</param>
/// <param name="Run">The canary server that is testing the value now; null if there is none.</param>
/// <param name="Failure">Why no other server gets the value; null if the test has not failed.</param>
/// <param name="UntakenSince">Since when attempts to apply the value to a canary have had no effect.</param>
public sealed record Trial(
    string Field,
    string Fingerprint,
    IReadOnlyList<string> PassedOn,
    TrialRun? Run = null,
    TrialFailure? Failure = null,
    [property: JsonPropertyName("untakenSince")] DateTimeOffset? UntakenSince = null);

/// <summary>The canary server that tests a value, with its state from before it got the value.</summary>
/// <param name="Process">The server's run_id, which every restart changes.</param>
/// <param name="Restarts">The restart count of the server's container.</param>
/// <param name="WasInSync">Whether the server was an in-sync replica.</param>
/// <param name="Since">When the test began.</param>
/// <param name="NodeReadySince">Since when the pod's node had been Ready.</param>
/// <param name="WatchedFrom">
/// The server's uptime, in seconds, since which it has been healthy with the value; null while it is not. Uptime is
/// used because the operator's clock may jump, and the next operator has another clock.
/// </param>
/// <param name="IsUnanswered">Whether the server became unresponsive before it was seen with the value.</param>
/// <param name="Lapses">How often the server has become unhealthy since it was seen with the value.</param>
public sealed record TrialRun(
    string Pod,
    string PodUid,
    [property: JsonPropertyName("process")] string Process,
    int Restarts,
    bool WasInSync,
    DateTimeOffset Since,
    [property: JsonPropertyName("hostReadySince")] DateTimeOffset? NodeReadySince = null,
    [property: JsonPropertyName("watchedFrom")] long? WatchedFrom = null,
    [property: JsonPropertyName("isUnanswered")] bool IsUnanswered = false,
    int Lapses = 0);

/// <summary>A failed canary test: the value harmed the server, or the server rejected the value.</summary>
/// <param name="Reason">One CamelCase word, for conditions.</param>
/// <param name="Message">What happened, and what to do about it.</param>
/// <param name="RefusedBy">The uid of the pod whose server rejected the value; null if the value did harm.</param>
/// <param name="Generation">The generation of the RedisCluster at the rejection.</param>
public sealed record TrialFailure(string Reason, string Message, string? RefusedBy = null, long? Generation = null)
{
    /// <summary>
    /// Whether the failure still applies. A harmful value is never retried. A rejection costs nothing, so the value is
    /// retried after any spec change, or when the pod is gone, as its replacement may run a version that accepts it.
    /// </summary>
    public bool Stands(ClusterObservation observation) => RefusedBy is null
        || (Generation == observation.Cluster.Metadata.Generation && observation.Pods.Any(pod => pod.Uid == RefusedBy));
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(IReadOnlyList<Trial>), TypeInfoPropertyName = "List")]
sealed partial class TrialJson : JsonSerializerContext;
