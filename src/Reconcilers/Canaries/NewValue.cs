using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>
/// A user-supplied value that running servers should get, and that is not yet in their startup files. The rule that
/// owns the value sets it on no server and writes it to no file until <see cref="IsProven"/> is true.
/// </summary>
/// <param name="Field">The value's path in the spec, such as <c>spec.config.hz</c>.</param>
/// <param name="Fingerprint">A string that changes whenever the value does.</param>
/// <param name="Servers">The servers that should have the value.</param>
/// <param name="Lacking">The servers that do not have the value yet.</param>
/// <param name="SetOn">Creates the step that sets the value on one server.</param>
public sealed record NewValue(
    string Field,
    string Fingerprint,
    IReadOnlyList<Member> Servers,
    IReadOnlyList<Member> Lacking,
    Func<Member, IStep> SetOn)
{
    /// <summary>
    /// How long the canary must run with the value. A server runs each of its periodic jobs at least once a second, and
    /// counts its uptime in whole seconds.
    /// </summary>
    public TimeSpan ObservationPeriod { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Detects harm that is visible only on the canary's peers. Returns a phrase to follow the canary's name, or null.
    /// </summary>
    public Func<Member, string?> FindHarm { get; init; } = _ => null;

    /// <summary>Why this setting may not even be tested on one server; null unless it is known to be fatal.</summary>
    public Refusal? Objection { get; init; }

    /// <summary>Whether this new setting may be tested on a server now. While false, past results are kept.</summary>
    public bool IsDue { get; init; } = true;

    /// <summary>Whether the Ready condition is False while this new setting is tested, as users wait for it.</summary>
    public bool BlocksReady { get; init; } = true;

    /// <summary>Returns the server's version. A value may crash only some versions, so each is tested.</summary>
    public static string VersionOf(Member member) => $"{ServerVersion.Of(member.Server.Info)}";

    /// <summary>Returns the canary test record of exactly this value; null if it was never tested.</summary>
    public CanaryTest? FindTest(ClusterView view) => CanaryAnnotation.Of(view).Find(Field, Fingerprint);

    /// <summary>
    /// Returns a refusal if the value has failed its canary test or is known to be fatal; otherwise null.
    /// </summary>
    public Refusal? Refuse(ClusterView view) =>
        FindTest(view)?.Failure is { } failure && failure.StillApplies(view.Observation)
            ? new Refusal(failure.Reason, failure.Message)
            : IsProven(view) ? null : Objection;

    /// <summary>Whether the value may be set on all servers and written to their startup files.</summary>
    public bool IsProven(ClusterView view)
    {
        if (FindTest(view) is { } test)
        {
            return test is { PassedOn.Count: > 0, Run: null, Failure: null }
                && Servers.All(server => test.PassedOn.Contains(VersionOf(server)));
        }

        // Without a test record, the value counts as proven if all servers already run with it. A single server is not
        // enough: it may be a canary whose test record is not in the cache yet.
        return Lacking.Count == 0 && Servers.Count > (view.ConfigMap is null ? 0 : 1);
    }
}
