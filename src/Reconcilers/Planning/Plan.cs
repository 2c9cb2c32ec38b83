using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Planning;

/// <summary>What one reconcile has decided. It is a plain value, so it can be shown before it is executed.</summary>
/// <param name="Steps">What can be done now, in the order of the rules.</param>
/// <param name="Waits">What has to happen first, and when to requeue.</param>
/// <param name="Refusals">What will not be done until the user decides or changes something.</param>
public sealed record Plan(IReadOnlyList<IStep> Steps, IReadOnlyList<Wait> Waits, IReadOnlyList<Refusal> Refusals)
{
    public static readonly Plan Empty = new([], [], []);

    /// <summary>
    /// The part of the plan that creates and repairs, or applies settings, users, certificates and sizes. It excludes
    /// disruptive changes such as rolling updates and new slot moves. Null if the plan has no other part.
    /// </summary>
    public Plan? Healing { get; init; }

    /// <summary>How often features need a reconcile even while nothing is to be done, as to sample a value.</summary>
    public IReadOnlyList<TimeSpan> Polls { get; init; } = [];

    /// <summary>Whether the cluster is in the desired state.</summary>
    public bool IsSettled => Steps.Count == 0 && Waits.Count == 0 && Refusals.Count == 0;
}

/// <summary>Something that the operator waits for.</summary>
/// <param name="Reason">The CamelCase reason for status conditions.</param>
/// <param name="Message">A human-readable description of what the operator waits for.</param>
/// <param name="RequeueAfter">The requeue delay, unless a watch triggers a reconcile earlier.</param>
public sealed record Wait(string Reason, string Message, TimeSpan RequeueAfter)
{
    /// <summary>
    /// Whether the wait concerns only one shard, slot or pod, so that the rest of the cluster may be changed meanwhile.
    /// Any other wait blocks all rules that disrupt a working cluster.
    /// </summary>
    public bool IsLocal { get; init; }

    /// <summary>Whether the wait keeps the Ready condition false: the cluster serves, but not as specified.</summary>
    public bool BlocksReady { get; init; }

    /// <summary>
    /// The pod whose start is awaited. While it starts normally, the status summarizes the wait instead of quoting its
    /// message.
    /// </summary>
    public (int Shard, int Ordinal)? Pod { get; init; }

    /// <summary>The wait whose message this one quotes.</summary>
    public Wait? Cause { get; init; }
}

/// <summary>Something that only the user can decide or repair.</summary>
/// <param name="Reason">The CamelCase reason for status conditions.</param>
/// <param name="Message">What is wrong and what to do about it.</param>
public sealed record Refusal(string Reason, string Message)
{
    /// <summary>
    /// Whether some keys are unavailable to clients. The cluster is then not Ready, even if all slots are served.
    /// </summary>
    public bool HidesKeys { get; init; }
}

/// <summary>
/// The result of a rule: steps that can succeed now, waits and refusals, or nothing. A wait blocks only what depends on
/// it, and never keeps another rule from healing.
/// </summary>
public sealed record RuleResult(IReadOnlyList<IStep> Steps, IReadOnlyList<Wait> Waits, IReadOnlyList<Refusal> Refusals)
{
    public static readonly RuleResult Nothing = new([], [], []);

    public static RuleResult Of(IReadOnlyList<IStep> steps) => new(steps, [], []);

    public static RuleResult Of(Wait wait) => new([], [wait], []);

    public static RuleResult Of(IReadOnlyList<Refusal> refusals) => new([], [], refusals);

    public static RuleResult Refuse(string reason, string message) => Of([new Refusal(reason, message)]);

    /// <summary>Combines the results for individual shards or servers.</summary>
    public static RuleResult Join(IEnumerable<RuleResult> results)
    {
        var all = results.Where(result => result is not { Steps: [], Waits: [], Refusals: [] }).ToList();
        return new RuleResult(
            [.. all.SelectMany(result => result.Steps)],
            [.. all.SelectMany(result => result.Waits)],
            [.. all.SelectMany(result => result.Refusals)]);
    }
}
