using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Sets directives on running servers and reads them back. The first server reveals their defaults, which of them are
/// startup-only, and how values are normalized. If it rejects a value, the user sees its error verbatim.
/// </summary>
/// <param name="Map">The ConfigMap on which these findings are recorded.</param>
/// <param name="Learned">The findings so far.</param>
public sealed record ConfigureServers(
    IReadOnlyList<DirectiveChange> Changes,
    ObjectReference Map,
    DirectiveAnnotation Learned) : IStep
{
    /// <summary>The errors with which CONFIG SET rejects a startup-only directive.</summary>
    static readonly string[] StartupOnlyErrors = ["can't set immutable config", "can't set protected config"];

    /// <summary>
    /// Empty: the step needs no server exclusively, so a value that is always rejected blocks no other step.
    /// </summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("configure-servers", Changes.SelectMany(change => change.Servers));

    public string Description => $"set {Names(Changes)} on running servers";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var first = Changes[0].Servers[0];
        if (await ReadAsync(context, first, cancellationToken) is not { } before)
        {
            return StepOutcome.Skipped($"{first} is not the same server any more");
        }

        var learned = AddDefaults(before);
        if (learned != Learned
            && await RecordAsync(context, learned, "record the defaults of settings", cancellationToken)
                is { } recordFailure)
        {
            return recordFailure;
        }

        var changes = Changes.ToList();
        while (changes.Count > 0 && await SetAsync(context, first, changes, cancellationToken) is { } refusal)
        {
            // Only an ERR reply means that CONFIG SET rejects a value. Other failures, such as a busy server, do not.
            if (!refusal.StartsWith("ERR", StringComparison.Ordinal))
            {
                return StepOutcome.Failed(refusal);
            }

            if (changes.Find(change => IsStartupOnly(change, refusal)) is not { } startupOnly)
            {
                return StepOutcome.Refused(
                    $"spec.config: {first} refuses {Format(changes)}: {refusal}; "
                    + $"nothing is changed: {Advise(changes, refusal)}",
                    "BadConfig");
            }

            changes.Remove(startupOnly);
            learned = learned.WithStartupOnly(startupOnly.Name);
        }

        var readings = changes.Count == 0 ? before : await ReadAsync(context, first, cancellationToken) ?? before;
        learned = AddReportedValues(learned, changes, readings);
        if (learned.ToString() != Learned.ToString()
            && await RecordAsync(context, learned, "record how servers take settings", cancellationToken)
                is { } failure)
        {
            return failure;
        }

        return changes.Count == 0
            ? StepOutcome.Done(
                "ConfigFixed",
                $"servers take {Names(Changes)} only when they start: pods are replaced for it")
            : await SetOnOthersAsync(context, first, changes, readings, cancellationToken);
    }

    public void Project(ProjectedCluster cluster)
    {
        var version = cluster.Find(Changes[0].Servers[0].Pod)?.Version;
        var startupOnly = Changes.Where(change => DirectiveForecast.IsStartupOnly(change.Name, version)).ToList();
        foreach (var change in Changes.Except(startupOnly))
        {
            cluster.Configure(change.Servers, [new(change.Name, change.Value)]);
        }

        var learned = startupOnly.Aggregate(Learned, (known, change) => known.WithStartupOnly(change.Name));
        new RecordDirectives(Map, learned, Description).Project(cluster);
    }

    /// <summary>
    /// Describes for a forecast which directives would be set on running servers. A startup-only directive appears as
    /// the reason for new pods instead.
    /// </summary>
    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        from change in Changes
        where !DirectiveForecast.IsStartupOnly(change.Name, ServerVersion.Of(FirstServer(view).Server.Info))
        let lacking = ConfigState.Of(view).ServersLacking(change.Name, change.Value)
        let servers = lacking is [var only] ? only.Pod.Name : $"{lacking.Count} running servers"
        let topic = $"set {change.Name} {ConfigSyntax.Write(change.Name, change.Value)}"
        let reason = view.Spec.Config.Keys.Contains(change.Name, StringComparer.OrdinalIgnoreCase) ? "spec.config"
            : ConfigState.Of(view).Wanted.ContainsKey(change.Name) ? "the operator's value for this spec"
            : "the server's default applies again"
        select this.AsConfigure(reason, $"{topic} on {servers}") with { Topic = topic };

    /// <summary>Returns the server that gets CONFIG SET first. Its replies are assumed to hold for all.</summary>
    public Member FirstServer(ClusterView view) => view.Members.First(one => one.Pod.Name == Changes[0].Servers[0].Pod);

    /// <summary>
    /// Records the current values as defaults, which can be read only before a directive is first set.
    /// </summary>
    DirectiveAnnotation AddDefaults(IReadOnlyDictionary<string, string> readings)
    {
        var learned = Learned;
        foreach (var (name, value, isNew, _) in Changes)
        {
            if (isNew
                && !Learned.Defaults.ContainsKey(name)
                && readings.TryGetValue(name, out var reading)
                && !DirectiveValues.AreEqual(name, value, reading))
            {
                learned = learned.WithDefault(name, reading);
            }
        }

        return learned;
    }

    static DirectiveAnnotation AddReportedValues(
        DirectiveAnnotation learned,
        IReadOnlyList<DirectiveChange> changes,
        IReadOnlyDictionary<string, string> readings)
    {
        foreach (var (name, value, _, _) in changes)
        {
            if (readings.TryGetValue(name, out var reading) && !DirectiveValues.AreEqual(name, value, reading))
            {
                learned = learned.WithReported(name, value, reading);
            }
        }

        return learned;
    }

    async Task<StepOutcome> SetOnOthersAsync(
        StepContext context,
        ServerReference first,
        IReadOnlyList<DirectiveChange> changes,
        IReadOnlyDictionary<string, string> readings,
        CancellationToken cancellationToken)
    {
        var others = Changes.SelectMany(change => change.Servers).Distinct().Where(server => server != first).ToList();
        var refusals = await Task.WhenAll(others.Select(server =>
        {
            List<DirectiveChange> lacking = [.. changes.Where(change => change.Servers.Contains(server))];
            return SetAndCheckAsync(context, server, lacking, readings, cancellationToken);
        }));
        var servers = others.Count == 0 ? "1 running server" : $"{others.Count + 1} running servers";
        return refusals.FirstOrDefault(refusal => refusal is not null) is { } reason
            ? StepOutcome.Failed(reason)
            : StepOutcome.Done("Configured", $"set {Names(changes)} on {servers}");
    }

    /// <summary>
    /// Runs CONFIG SET on a server, and checks that CONFIG GET returns what it did on the first server that got the
    /// values. Returns the error, or null.
    /// </summary>
    static async Task<string?> SetAndCheckAsync(
        StepContext context,
        ServerReference server,
        List<DirectiveChange> changes,
        IReadOnlyDictionary<string, string> expected,
        CancellationToken cancellationToken)
    {
        if (changes.Count == 0)
        {
            return null;
        }

        try
        {
            if (await SetAsync(context, server, changes, cancellationToken) is { } refusal)
            {
                return $"{server} does not take {Format(changes)}, which another server took: {refusal}";
            }

            var answer = await context.ExecuteAsync(server, _ => null, [Get(changes)], cancellationToken);
            if (answer.Replies is not { } replies)
            {
                return answer.Reason;
            }

            var readings = Get(changes).Read(replies[0]);
            return changes.FirstOrDefault(change => !IsApplied(change, readings, expected)) is var (name, value, _, _)
                ? $"{server} reports {name} as {readings.GetValueOrDefault(name)} after it was set to {value}"
                : null;
        }
        catch (RedisException e)
        {
            return e.Message;
        }
    }

    static bool IsApplied(
        DirectiveChange change,
        IReadOnlyDictionary<string, string> readings,
        IReadOnlyDictionary<string, string> expected)
    {
        var reading = readings.GetValueOrDefault(change.Name);
        return reading == expected.GetValueOrDefault(change.Name)
            || (reading is not null && DirectiveValues.AreEqual(change.Name, change.Value, reading));
    }

    /// <summary>Sets all directives in one atomic CONFIG SET. Returns the error, or null on success.</summary>
    static async Task<string?> SetAsync(
        StepContext context,
        ServerReference server,
        IReadOnlyList<DirectiveChange> changes,
        CancellationToken cancellationToken)
    {
        var values = changes.Select(change => KeyValuePair.Create(change.Name, change.Value));
        var set = ServerCommands.ConfigSet(values);
        var answer = await context.ExecuteAsync(server, _ => null, [set], cancellationToken);
        return answer.Replies is not [var reply] ? answer.Reason : reply.IsError ? reply.ErrorText : null;
    }

    async Task<IReadOnlyDictionary<string, string>?> ReadAsync(
        StepContext context,
        ServerReference server,
        CancellationToken cancellationToken)
    {
        var answer = await context.ExecuteAsync(server, _ => null, [Get(Changes)], cancellationToken);
        return answer.Replies is [var reply] ? Get(Changes).Read(reply) : null;
    }

    /// <summary>
    /// Records on the ConfigMap what servers revealed about directives, such as their defaults. Returns the failed
    /// outcome, or null on success.
    /// </summary>
    async Task<StepOutcome?> RecordAsync(
        StepContext context,
        DirectiveAnnotation learned,
        string purpose,
        CancellationToken cancellationToken)
    {
        var outcome = await new RecordDirectives(Map, learned, purpose)
            .ExecuteAsync(context.Kubernetes, cancellationToken);
        return outcome.Result == StepResult.Done ? null : outcome;
    }

    static string Advise(List<DirectiveChange> changes, string refusal) =>
        refusal.Contains("Unknown option", StringComparison.Ordinal)
        && changes.Find(change => refusal.Contains($"'{change.Name}'", StringComparison.Ordinal)) is { } unknown
            ? DirectiveNames.AdviseOnUnknown(unknown.Name)
            : "correct or remove it";

    static bool IsStartupOnly(DirectiveChange change, string refusal) =>
        StartupOnlyErrors.Any(error => refusal.Contains(error, StringComparison.OrdinalIgnoreCase))
        && refusal.Contains($"'{change.Name}'", StringComparison.Ordinal);

    static RedisCommand<IReadOnlyDictionary<string, string>> Get(IReadOnlyList<DirectiveChange> changes) =>
        ServerCommands.ConfigGet([.. changes.Select(change => change.Name)]);

    static string Names(IReadOnlyList<DirectiveChange> changes) =>
        string.Join(", ", changes.Select(change => change.Name));

    static string Format(IReadOnlyList<DirectiveChange> changes) =>
        string.Join(", ", changes.Select(change => $"{change.Name} {DirectiveNames.Show(change.Name, change.Value)}"));
}
