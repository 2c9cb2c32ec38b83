namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>Something that is wrong with a cluster, or soon will be.</summary>
/// <param name="Urgency">How soon somebody should act.</param>
/// <param name="Check">The check that found it, as docs/cli.md names it.</param>
/// <param name="Problem">What is wrong, and what follows from it.</param>
/// <param name="Remedy">What to do.</param>
public sealed record Finding(Urgency Urgency, string Check, string Problem, string Remedy)
{
    /// <summary>Part of a key's name, so it stays out of bundles.</summary>
    public string? HashTag { get; init; }

    /// <summary>A key's name or a pattern, escaped. It stays out of bundles too.</summary>
    public string? Key { get; init; }

    /// <summary>The command line of the remedy, which may repeat <see cref="Key"/>.</summary>
    public string? Command { get; init; }

    public Finding WithoutKeys() => this with { HashTag = null, Key = null, Command = Key is null ? Command : null };
}

/// <summary>The most urgent comes first.</summary>
public enum Urgency
{
    /// <summary>Clients fail now, or keys are hidden or about to be lost.</summary>
    Critical,

    /// <summary>The cluster serves, but something is wrong or soon will be.</summary>
    Warning,

    /// <summary>Nothing is known to be wrong: a risk that the spec accepts, a past event, or work under way.</summary>
    Note,
}
