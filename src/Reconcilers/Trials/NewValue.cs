using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Trials;

/// <summary>
/// A value of the user that running servers should get, and that is not yet in the files from which they start. The
/// rule that owns the value gives it to no server and puts it into no file before <see cref="IsProven"/> says so.
/// </summary>
/// <param name="Field">Where the value stands in the spec, such as <c>spec.config.hz</c>.</param>
/// <param name="Fingerprint">Changes with the value.</param>
/// <param name="Servers">The servers that are to have the value.</param>
/// <param name="Lacking">The servers that do not have it.</param>
/// <param name="GiveTo">The step that gives the value to one server.</param>
public sealed record NewValue(
    string Field,
    string Fingerprint,
    IReadOnlyList<Member> Servers,
    IReadOnlyList<Member> Lacking,
    Func<Member, IStep> GiveTo)
{
    /// <summary>
    /// How long the first server has to work with the value. A server runs each of its periodic jobs at least once a
    /// second, and counts its uptime in whole seconds.
    /// </summary>
    public TimeSpan Watch { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Harm that only other servers show, in words that follow the server's name; null for none.</summary>
    public Func<Member, string?> FindHarm { get; init; } = _ => null;

    /// <summary>Why no server may even try the value; null unless the value is known to be fatal.</summary>
    public Refusal? Objection { get; init; }

    /// <summary>False while the value has to wait for something else. What is noted about the value stays.</summary>
    public bool IsDue { get; init; } = true;

    /// <summary>Whether the cluster is not Ready before servers have the value: users wait for that.</summary>
    public bool HoldsReady { get; init; } = true;

    /// <summary>Versions differ in what ends them, so each has a trial of its own.</summary>
    public static string VersionOf(Member member) => $"{ServerVersion.Of(member.Server.Info)}";

    /// <summary>What is noted about this very value; null if it was never tried.</summary>
    public Trial? FindTrial(ClusterView view) => TrialNotes.Of(view).Find(Field, Fingerprint);

    /// <summary>Why servers do not get the value; null if nothing speaks against it.</summary>
    public Refusal? Refuse(ClusterView view) =>
        FindTrial(view)?.Failure is { } failure && failure.Stands(view.Observation)
            ? new Refusal(failure.Reason, failure.Message)
            : IsProven(view) ? null : Objection;

    /// <summary>Whether all servers, and the files from which they start, may have the value.</summary>
    public bool IsProven(ClusterView view)
    {
        if (FindTrial(view) is { } trial)
        {
            return trial is { PassedOn.Count: > 0, Run: null, Failure: null }
                && Servers.All(server => trial.PassedOn.Contains(VersionOf(server)));
        }

        // All servers run with the value already. A single one may be in a trial whose note the cache lacks.
        return Lacking.Count == 0 && Servers.Count > (view.ConfigMap is null ? 0 : 1);
    }
}
