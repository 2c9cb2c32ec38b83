using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Configuration;

/// <summary>
/// Sets directives on running servers and reads them back. The first server tells their defaults, which of them
/// servers take only when they start, and how servers report the values. The user reads a refusal in its own words.
/// </summary>
/// <param name="Changes">The directives.</param>
/// <param name="Map">The ConfigMap, on which is noted what is learnt.</param>
/// <param name="Notes">What is known so far.</param>
public sealed record ConfigureServers(
    IReadOnlyList<DirectiveChange> Changes,
    ObjectReference Map,
    DirectiveNotes Notes) : IStep
{
    /// <summary>How a server refuses a directive that it takes only when it starts.</summary>
    static readonly string[] StartOnly = ["can't set immutable config", "can't set protected config"];

    /// <summary>None, so that a value that is refused in every pass keeps no other step from its servers.</summary>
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

        var notes = AddDefaults(before);
        if (notes != Notes
            && await NoteAsync(context, notes, "record the defaults of settings", cancellationToken) is { } notNoted)
        {
            return notNoted;
        }

        var changes = Changes.ToList();
        while (changes.Count > 0 && await SetAsync(context, first, changes, cancellationToken) is { } refusal)
        {
            // A busy server, or one that has been replaced, says nothing about the values.
            if (!refusal.StartsWith("ERR", StringComparison.Ordinal))
            {
                return StepOutcome.Failed(refusal);
            }

            if (changes.Find(change => IsStartOnly(change, refusal)) is not { } startOnly)
            {
                return StepOutcome.Refused(
                    $"spec.config: {first} refuses {Words(changes)}: {refusal}; "
                    + "nothing is changed: correct or remove it",
                    "BadConfig");
            }

            changes.Remove(startOnly);
            notes = notes.WithFixed(startOnly.Name);
        }

        var readings = changes.Count == 0 ? before : await ReadAsync(context, first, cancellationToken) ?? before;
        notes = AddReadings(notes, changes, readings);
        if (notes.ToString() != Notes.ToString()
            && await NoteAsync(context, notes, "record how servers take settings", cancellationToken) is { } failure)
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
        var startOnly = Changes.Where(change => DirectiveOutlook.IsStartOnly(change.Name, version)).ToList();
        foreach (var change in Changes.Except(startOnly))
        {
            cluster.Configure(change.Servers, [new(change.Name, change.Value)]);
        }

        var notes = startOnly.Aggregate(Notes, (known, change) => known.WithFixed(change.Name));
        new ChangeDirectiveNotes(Map, notes, Description).Project(cluster);
    }

    /// <summary>A directive that servers take only when they start shows as the reason for new pods.</summary>
    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        from change in Changes
        where !DirectiveOutlook.IsStartOnly(change.Name, ServerVersion.Of(FirstServer(view).Server.Info))
        let lacking = ConfigState.Of(view).Lacking(change.Name, change.Value)
        let servers = lacking is [var only] ? only.Pod.Name : $"{lacking.Count} running servers"
        let topic = $"set {change.Name} {ConfigSyntax.Write(change.Name, change.Value)}"
        let reason = view.Spec.Config.Keys.Contains(change.Name, StringComparer.OrdinalIgnoreCase) ? "spec.config"
            : ConfigState.Of(view).Wanted.ContainsKey(change.Name) ? "the operator's value for this spec"
            : "the server's default applies again"
        select this.Configures(reason, $"{topic} on {servers}") with { Topic = topic };

    /// <summary>The server that is asked first, and speaks for all.</summary>
    public Member FirstServer(ClusterView view) => view.Members.First(one => one.Pod.Name == Changes[0].Servers[0].Pod);

    /// <summary>The default of a directive can be read only before it is set for the first time.</summary>
    DirectiveNotes AddDefaults(IReadOnlyDictionary<string, string> readings)
    {
        var notes = Notes;
        foreach (var (name, value, isNew, _) in Changes)
        {
            if (isNew
                && !Notes.Defaults.ContainsKey(name)
                && readings.TryGetValue(name, out var reading)
                && !DirectiveText.IsSame(name, value, reading))
            {
                notes = notes.WithDefault(name, reading);
            }
        }

        return notes;
    }

    static DirectiveNotes AddReadings(
        DirectiveNotes notes,
        IReadOnlyList<DirectiveChange> changes,
        IReadOnlyDictionary<string, string> readings)
    {
        foreach (var (name, value, _, _) in changes)
        {
            if (readings.TryGetValue(name, out var reading) && !DirectiveText.IsSame(name, value, reading))
            {
                notes = notes.WithReading(name, value, reading);
            }
        }

        return notes;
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

    /// <summary>Null when the server took all and reports them like the first one, else what is wrong.</summary>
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
                return $"{server} does not take {Words(changes)}, which another server took: {refusal}";
            }

            var (replies, doubt) = await context.ExecuteAsync(server, _ => null, [Get(changes)], cancellationToken);
            if (replies is null)
            {
                return doubt;
            }

            var readings = Get(changes).Read(replies[0]);
            return changes.FirstOrDefault(change => !IsTaken(change, readings, expected)) is var (name, value, _, _)
                ? $"{server} reports {name} as {readings.GetValueOrDefault(name)} after it was set to {value}"
                : null;
        }
        catch (RedisException e)
        {
            return e.Message;
        }
    }

    static bool IsTaken(
        DirectiveChange change,
        IReadOnlyDictionary<string, string> readings,
        IReadOnlyDictionary<string, string> expected)
    {
        var reading = readings.GetValueOrDefault(change.Name);
        return reading == expected.GetValueOrDefault(change.Name)
            || (reading is not null && DirectiveText.IsSame(change.Name, change.Value, reading));
    }

    /// <summary>Null when the server took all, else why it took none.</summary>
    static async Task<string?> SetAsync(
        StepContext context,
        ServerReference server,
        IReadOnlyList<DirectiveChange> changes,
        CancellationToken cancellationToken)
    {
        var values = changes.Select(change => KeyValuePair.Create(change.Name, change.Value));
        var set = ServerCommands.ConfigSet(values);
        var (replies, doubt) = await context.ExecuteAsync(server, _ => null, [set], cancellationToken);
        return replies is null ? doubt : replies[0].IsError ? replies[0].ErrorText : null;
    }

    async Task<IReadOnlyDictionary<string, string>?> ReadAsync(
        StepContext context,
        ServerReference server,
        CancellationToken cancellationToken)
    {
        var (replies, _) = await context.ExecuteAsync(server, _ => null, [Get(Changes)], cancellationToken);
        return replies is null ? null : Get(Changes).Read(replies[0]);
    }

    /// <summary>Null when it is noted, else why not.</summary>
    async Task<StepOutcome?> NoteAsync(
        StepContext context,
        DirectiveNotes notes,
        string purpose,
        CancellationToken cancellationToken)
    {
        var outcome = await new ChangeDirectiveNotes(Map, notes, purpose)
            .ExecuteAsync(context.Kubernetes, cancellationToken);
        return outcome.Result == StepResult.Done ? null : outcome;
    }

    static bool IsStartOnly(DirectiveChange change, string refusal) =>
        StartOnly.Any(words => refusal.Contains(words, StringComparison.OrdinalIgnoreCase))
        && refusal.Contains($"'{change.Name}'", StringComparison.Ordinal);

    static RedisCommand<IReadOnlyDictionary<string, string>> Get(IReadOnlyList<DirectiveChange> changes) =>
        ServerCommands.ConfigGet([.. changes.Select(change => change.Name)]);

    static string Names(IReadOnlyList<DirectiveChange> changes) =>
        string.Join(", ", changes.Select(change => change.Name));

    static string Words(IReadOnlyList<DirectiveChange> changes) =>
        string.Join(", ", changes.Select(change => $"{change.Name} {ConfigSyntax.Write(change.Name, change.Value)}"));
}
