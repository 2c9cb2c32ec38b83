namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// Remembers the steps that were refused in the last reconcile. A refusal lasts until the user changes something, while
/// other events can trigger a reconcile every second. So each refusal is reported only once, and the step is not
/// retried in every reconcile. After an operator restart, the step is simply tried once more.
/// </summary>
sealed class RefusedSteps(TimeProvider time)
{
    /// <summary>The retry interval for a refused step, as no event signals that a server would now accept it.</summary>
    static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, IReadOnlyList<Attempt>> _last = [];

    /// <summary>
    /// Returns the planned steps whose retry is not due yet, with their last outcomes. Steps that the API server
    /// refused are retried in every reconcile: permissions and policies change without notice, and a failover may be
    /// waiting for an annotation.
    /// </summary>
    public IReadOnlyList<(IStep Step, StepOutcome Outcome)> StillRefused(
        RedisCluster cluster,
        IReadOnlyList<IStep> steps) =>
    [
        .. from step in steps
           let refusal = Find(cluster, step)
           where refusal is { Outcome.RetriesEveryReconcile: false }
               && (step.Servers.Count > 0 || refusal.Outcome.RetryAfter is not null)
               && refusal.Request == RequestOf(cluster)
               && time.GetElapsedTime(refusal.At) < (refusal.Outcome.RetryAfter ?? RetryInterval)
           select (step, refusal.Outcome),
    ];

    /// <summary>Stores the steps that were refused in a reconcile, and returns the refusals that are new.</summary>
    /// <param name="stillRefused">The steps that were skipped because <see cref="StillRefused"/> returned them.</param>
    /// <param name="outcomes">The outcomes of the steps that were executed.</param>
    public IReadOnlyList<StepOutcome> Remember(
        RedisCluster cluster,
        IReadOnlyList<(IStep Step, StepOutcome Outcome)> stillRefused,
        IReadOnlyList<(IStep Step, StepOutcome Outcome)> outcomes)
    {
        var refused = outcomes.Where(tried => tried.Outcome.Result == StepResult.Refused).ToList();
        var newRefusals = refused
            .Where(tried => Find(cluster, tried.Step)?.Outcome.Message != tried.Outcome.Message)
            .Select(tried => tried.Outcome)
            .ToList();
        var request = refused.Count == 0 ? "" : RequestOf(cluster);
        var now = time.GetTimestamp();
        IReadOnlyList<Attempt> last =
        [
            .. stillRefused.Select(known => Find(cluster, known.Step)!),
            .. refused.Select(tried => new Attempt(tried.Step.Description, tried.Outcome, request, now)),
        ];
        lock (_lock)
        {
            _last[NamespacedName.Of(cluster)] = last;
        }

        return newRefusals;
    }

    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _last.Remove(cluster);
        }
    }

    /// <summary>
    /// Returns the cluster's generation and annotations as one string. When it changes, refused steps are retried at
    /// once, so a user who has fixed a cause outside the spec can force a retry with any annotation.
    /// </summary>
    static string RequestOf(RedisCluster cluster)
    {
        var annotations = cluster.Metadata.Annotations?.Select(annotation => $"{annotation.Key}={annotation.Value}");
        return string.Join('\n', [$"{cluster.Metadata.Generation}", .. annotations ?? []]);
    }

    Attempt? Find(RedisCluster cluster, IStep step)
    {
        lock (_lock)
        {
            return _last.GetValueOrDefault(NamespacedName.Of(cluster))?
                .FirstOrDefault(refusal => refusal.Step == step.Description);
        }
    }

    sealed record Attempt(string Step, StepOutcome Outcome, string Request, long At);
}
