using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Planning;

/// <summary>
/// Combines the steps of all rules into one reconcile's plan. Each Redis server is reserved by the first step that
/// needs it, with two exceptions. Several slot moves may share a target. And servers that finish an interrupted slot
/// move may also start new ones later in that reconcile, as finishing can be refused until the user decides.
/// </summary>
/// <param name="maxMoves">How many slot moves may be finished, and how many started, at a time.</param>
sealed class PlanBuilder(int maxMoves)
{
    readonly List<IStep> _steps = [];
    readonly List<Wait> _waits = [];
    readonly List<Refusal> _refusals = [];
    readonly SortedSet<string> _busyPods = new(StringComparer.Ordinal);
    readonly SortedSet<string> _podsFinishingMoves = new(StringComparer.Ordinal);
    bool _isChangingServers;

    /// <summary>
    /// Why the rules that disrupt a working cluster must not run now; null if they may. An interrupted slot move does
    /// not block them, as moving slots is their purpose.
    /// </summary>
    public Wait? Blocker
    {
        get
        {
            if (_waits.Find(wait => !wait.IsLocal) is { } wait)
            {
                return wait;
            }

            return _steps.Find(step => step.Servers.Count > 0 && !step.MovesSlots) is { } repair
                ? new Wait("Healing", repair.Description, TimeSpan.FromSeconds(1))
                : null;
        }
    }

    public void Add(RuleResult result)
    {
        foreach (var step in result.Steps)
        {
            TryAdd(step);
        }

        _waits.AddRange(result.Waits);
        _refusals.AddRange(result.Refusals);
    }

    /// <summary>
    /// Adds the result of a rule that disrupts a working cluster. Only the first such rule with steps on Redis servers
    /// gets to run them. Steps on Kubernetes objects are always added, so a write that is always rejected blocks no
    /// other rule.
    /// </summary>
    public void AddChanging(RuleResult result)
    {
        var stepsBefore = _steps.Count;
        Add(_isChangingServers
            ? result with { Steps = [.. result.Steps.Where(step => step.Servers.Count == 0)] }
            : result);
        _isChangingServers |= _steps.Skip(stepsBefore).Any(step => step.Servers.Count > 0);
    }

    public Plan Build() => new([.. _steps], [.. _waits], [.. _refusals]);

    void TryAdd(IStep step)
    {
        var pods = step.Servers.Select(server => server.PodUid).ToList();
        var isLater = step.Stage == Stages.Reshaping;
        var shared = step.Shared is { } one && _steps.Exists(other => other.Shared == one) ? one.PodUid : null;
        if (_busyPods.Overlaps(pods.Where(pod => pod != shared)) || (!isLater && _podsFinishingMoves.Overlaps(pods)))
        {
            return;
        }

        if (step.MovesSlots && _steps.Count(other => other.MovesSlots && other.Stage == step.Stage) >= maxMoves)
        {
            return;
        }

        if (step.StartsElection && _steps.Exists(other => other.StartsElection))
        {
            return;
        }

        _steps.Add(step);
        (step.MovesSlots && !isLater ? _podsFinishingMoves : _busyPods).UnionWith(pods);
    }
}
