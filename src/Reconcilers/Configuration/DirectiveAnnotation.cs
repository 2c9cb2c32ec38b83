using System.Text.Json;
using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// What the operator has learned from the servers about directives, stored in an annotation on the ConfigMap. There is
/// no built-in list of the directives that CONFIG SET accepts: the operator finds out by trying.
/// </summary>
/// <param name="StartupOnly">Directives that a server accepts only at startup.</param>
/// <param name="Removed">Removed directives with unknown defaults, which only a restart brings back.</param>
/// <param name="Defaults">The values from before the user set each directive, to restore on its removal.</param>
/// <param name="Reported">How CONFIG GET reports values that it spells differently than they were set.</param>
public sealed record DirectiveAnnotation(
    IReadOnlyCollection<string> StartupOnly,
    IReadOnlyCollection<string> Removed,
    IReadOnlyDictionary<string, string> Defaults,
    IReadOnlyDictionary<string, ReportedValue> Reported)
{
    public static readonly Annotation<DirectiveAnnotation> Annotation =
        new("slotwise.dev/directives", StoredOn.ConfigMap, Lasts.WithObject, Codecs.Of(Parse));

    static readonly DirectiveAnnotation None = new(
        [],
        [],
        new SortedDictionary<string, string>(StringComparer.Ordinal),
        new SortedDictionary<string, ReportedValue>(StringComparer.Ordinal));

    /// <summary>Reads the annotation from a ConfigMap. The result is empty if it is missing or malformed.</summary>
    public static DirectiveAnnotation Of(V1ConfigMap? map) => Annotation.Read(map) ?? None;

    static DirectiveAnnotation Parse(string text)
    {
        try
        {
            return JsonNode.Parse(text) is not JsonObject learned ? None : new DirectiveAnnotation(
                ReadNames(learned["fixed"]),
                ReadNames(learned["removed"]),
                ReadEntries(learned["defaults"], value => value!.GetValue<string>()),
                ReadEntries(learned["readings"], ParseReported));
        }
        catch (Exception e)
            when (e is JsonException or InvalidOperationException or NullReferenceException or ArgumentException)
        {
            return None;
        }
    }

    /// <summary>Serializes what is known about directives as the JSON stored in the ConfigMap's annotation.</summary>
    public override string ToString() => new JsonObject
    {
        ["fixed"] = WriteNames(StartupOnly.Order(StringComparer.Ordinal)),
        ["removed"] = WriteNames(Removed.Order(StringComparer.Ordinal)),
        ["defaults"] = new JsonObject(Defaults.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)entry.Value))),
        ["readings"] = new JsonObject(
            Reported.Select(entry => KeyValuePair.Create(entry.Key, (JsonNode?)WriteReported(entry.Value)))),
    }.ToJsonString();

    /// <summary>Adds a directive that a server accepts only at startup.</summary>
    public DirectiveAnnotation WithStartupOnly(string name) =>
        this with { StartupOnly = [.. StartupOnly.Union([name])] };

    /// <summary>Adds directives that the user removed and whose defaults are unknown.</summary>
    public DirectiveAnnotation WithRemoved(IEnumerable<string> names) =>
        this with { Removed = [.. Removed.Union(names)] };

    /// <summary>Adds the value that a directive has before it is set for the first time.</summary>
    public DirectiveAnnotation WithDefault(string name, string value) =>
        this with { Defaults = With(Defaults, name, value) };

    /// <summary>Adds how a server reports a value. Servers of different versions may report it differently.</summary>
    public DirectiveAnnotation WithReported(string name, string value, string reading)
    {
        var known = Reported.GetValueOrDefault(name) is { } recorded && recorded.Value == value
            ? recorded.Reported
            : [];
        return known.Contains(reading, StringComparer.Ordinal)
            ? this
            : this with { Reported = With(Reported, name, new ReportedValue(value, [.. known, reading])) };
    }

    static SortedDictionary<string, T> With<T>(IReadOnlyDictionary<string, T> entries, string name, T value) =>
        new(entries.ToDictionary(), StringComparer.Ordinal) { [name] = value };

    static string[] ReadNames(JsonNode? node) =>
        node is JsonArray names ? [.. names.Select(name => name!.GetValue<string>())] : [];

    static SortedDictionary<string, T> ReadEntries<T>(JsonNode? node, Func<JsonNode?, T> read)
    {
        var found = node as JsonObject ?? [];
        return new(found.ToDictionary(entry => entry.Key, entry => read(entry.Value)), StringComparer.Ordinal);
    }

    static ReportedValue ParseReported(JsonNode? node) => new(
        node!["value"]!.GetValue<string>(),
        [node["reading"]!.GetValue<string>(), .. ReadNames(node["others"])]);

    static JsonArray WriteNames(IEnumerable<string> names) => new([.. names.Select(name => (JsonNode)name)]);

    static JsonObject WriteReported(ReportedValue reading)
    {
        var node = new JsonObject { ["value"] = reading.Value, ["reading"] = reading.Reported[0] };
        if (reading.Reported.Count > 1)
        {
            node["others"] = WriteNames(reading.Reported.Skip(1));
        }

        return node;
    }
}

/// <summary>A value given to CONFIG SET, and the different spellings in which CONFIG GET returns it.</summary>
public sealed record ReportedValue(string Value, IReadOnlyList<string> Reported);

/// <summary>Writes what was learned about directives to the ConfigMap's annotation.</summary>
/// <param name="Learned">The complete new content of the annotation.</param>
/// <param name="Purpose">A human-readable description of what was learned.</param>
public sealed record RecordDirectives(ObjectReference Map, DirectiveAnnotation Learned, string Purpose) : IObjectStep
{
    public StepLabel Label => new("record-settings");

    public string Description => Purpose;

    public async Task<StepOutcome> ExecuteAsync(IKubernetesApi api, CancellationToken cancellationToken)
    {
        try
        {
            await Map.AnnotateAsync<V1ConfigMap>(api, DirectiveAnnotation.Annotation.To(Learned), cancellationToken);
            return new StepOutcome(StepResult.Done, Purpose);
        }
        catch (KubernetesApiException e)
        {
            return LiveObjects.ToOutcome(e, Description);
        }
    }

    public void Project(ProjectedCluster cluster) =>
        cluster.Objects.Annotate<V1ConfigMap>(Map.Name, DirectiveAnnotation.Annotation.To(Learned));

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];
}
