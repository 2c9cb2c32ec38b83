using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Planning;

/// <summary>What one pass decided. It is a plain value, so it can be shown before it is carried out.</summary>
/// <param name="Steps">What can be done now, in the order of the rules.</param>
/// <param name="Waits">What has to happen first, and when to look again.</param>
/// <param name="Refusals">What will not be done until the user decides or changes something.</param>
public sealed record Plan(IReadOnlyList<IStep> Steps, IReadOnlyList<Wait> Waits, IReadOnlyList<Refusal> Refusals)
{
    public static readonly Plan Empty = new([], [], []);

    /// <summary>
    /// The part of the plan that comes from the healing rules, which also apply settings, users, certificates and
    /// sizes; null if that is all of it.
    /// </summary>
    public Plan? Healing { get; init; }

    /// <summary>Whether the cluster is in the desired state.</summary>
    public bool IsSettled => Steps.Count == 0 && Waits.Count == 0 && Refusals.Count == 0;
}

/// <summary>Something that the operator waits for.</summary>
/// <param name="Reason">One CamelCase word, for conditions.</param>
/// <param name="Message">What the operator waits for, for people.</param>
/// <param name="LookAgain">When the next pass runs if no watch reports a change before.</param>
public sealed record Wait(string Reason, string Message, TimeSpan LookAgain)
{
    /// <summary>
    /// Whether only one shard, slot or pod is concerned, so that the rest of the cluster may be changed meanwhile. Any
    /// other wait holds back all rules that disturb a working cluster.
    /// </summary>
    public bool IsLocal { get; init; }

    /// <summary>Whether the cluster is not Ready meanwhile: it serves, but not as the spec says.</summary>
    public bool HoldsReady { get; init; }

    /// <summary>The pod whose start ends the wait. While that start is usual, the status shows only a phase.</summary>
    public (int Shard, int Ordinal)? Pod { get; init; }

    /// <summary>The wait whose message this one quotes.</summary>
    public Wait? Cause { get; init; }
}

/// <summary>Something that only the user can decide or repair.</summary>
/// <param name="Reason">One CamelCase word, for conditions.</param>
/// <param name="Message">What is wrong and what to do about it.</param>
public sealed record Refusal(string Reason, string Message)
{
    /// <summary>
    /// Whether clients miss some of their keys. The cluster is not ready then, even if all slots are served.
    /// </summary>
    public bool HidesKeys { get; init; }
}

/// <summary>
/// What a rule answers: steps that can succeed now, waits and refusals, or nothing. A wait stops only what depends on
/// it. It never keeps another rule from healing.
/// </summary>
public sealed record RuleResult(IReadOnlyList<IStep> Steps, IReadOnlyList<Wait> Waits, IReadOnlyList<Refusal> Refusals)
{
    public static readonly RuleResult Nothing = new([], [], []);

    public static RuleResult Of(IReadOnlyList<IStep> steps) => new(steps, [], []);

    public static RuleResult Of(Wait wait) => new([], [wait], []);

    public static RuleResult Of(IReadOnlyList<Refusal> refusals) => new([], [], refusals);

    public static RuleResult Refuse(string reason, string message) => Of([new Refusal(reason, message)]);

    /// <summary>Combines the answers for single shards or nodes.</summary>
    public static RuleResult Join(IEnumerable<RuleResult> results)
    {
        var all = results.Where(result => result is not { Steps: [], Waits: [], Refusals: [] }).ToList();
        return new RuleResult(
            [.. all.SelectMany(result => result.Steps)],
            [.. all.SelectMany(result => result.Waits)],
            [.. all.SelectMany(result => result.Refusals)]);
    }
}
