namespace Slotwise.Tools.Doctor.Diagnosis;

/// <summary>A current or imminent problem, with its remedy. docs/cli.md lists the check names.</summary>
public sealed record Finding(Urgency Urgency, string Check, string Problem, string Remedy)
{
    /// <summary>The hash tag that the finding is about. It is part of a key name, so support bundles omit it.</summary>
    public string? HashTag { get; init; }

    /// <summary>The escaped key name or pattern that the finding is about. Support bundles omit it.</summary>
    public string? Key { get; init; }

    /// <summary>A command with which to investigate or fix the problem. It may contain <see cref="Key"/>.</summary>
    public string? Command { get; init; }

    public Finding WithoutKeys() => this with { HashTag = null, Key = null, Command = Key is null ? Command : null };
}

/// <summary>The severity of a finding, from most to least urgent.</summary>
public enum Urgency
{
    /// <summary>Clients fail now, or keys are hidden or about to be lost.</summary>
    Critical,

    /// <summary>The cluster serves, but something is wrong or soon will be.</summary>
    Warning,

    /// <summary>Nothing is known to be wrong: a risk that the spec accepts, a past event, or work under way.</summary>
    Note,
}
