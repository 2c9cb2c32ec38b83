namespace Slotwise.Reconcilers.Steps;

/// <summary>
/// The steps that were refused in the last pass. A refusal stands until the user changes something, and meanwhile other
/// events can cause a pass every second. So a refusal is announced only once, and a server is not asked again in every
/// pass. If this memory is lost, a step is tried once more.
/// </summary>
sealed class RefusedSteps(TimeProvider time)
{
    /// <summary>
    /// After this time a server is asked again: nothing tells the operator that it would accept the step by now.
    /// </summary>
    static readonly TimeSpan AskAgainAfter = TimeSpan.FromMinutes(1);

    readonly Lock _lock = new();
    readonly SortedDictionary<NamespacedName, IReadOnlyList<Attempt>> _last = [];

    /// <summary>
    /// The steps of a plan that are not worth another try yet, with their last outcomes. Steps that the API server
    /// refused are tried in every pass: permissions and policies change without notice, and a failover may wait for a
    /// note.
    /// </summary>
    public IReadOnlyList<(IStep Step, StepOutcome Outcome)> StillRefused(
        RedisCluster cluster,
        IReadOnlyList<IStep> steps) =>
    [
        .. from step in steps
           let refusal = Find(cluster, step)
           where refusal is { Outcome.MayChange: false }
               && (step.Servers.Count > 0 || refusal.Outcome.StandsFor is not null)
               && refusal.Request == RequestOf(cluster)
               && time.GetElapsedTime(refusal.At) < (refusal.Outcome.StandsFor ?? AskAgainAfter)
           select (step, refusal.Outcome),
    ];

    /// <summary>Remembers the refusals of a pass, and returns those that are new.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="standing">What <see cref="StillRefused"/> returned, so was not tried in this pass.</param>
    /// <param name="outcomes">The outcomes of the steps that were tried.</param>
    public IReadOnlyList<StepOutcome> Remember(
        RedisCluster cluster,
        IReadOnlyList<(IStep Step, StepOutcome Outcome)> standing,
        IReadOnlyList<(IStep Step, StepOutcome Outcome)> outcomes)
    {
        var refused = outcomes.Where(tried => tried.Outcome.Result == StepResult.Refused).ToList();
        var news = refused
            .Where(tried => Find(cluster, tried.Step)?.Outcome.Message != tried.Outcome.Message)
            .Select(tried => tried.Outcome)
            .ToList();
        var request = refused.Count == 0 ? "" : RequestOf(cluster);
        var now = time.GetTimestamp();
        IReadOnlyList<Attempt> last =
        [
            .. standing.Select(known => Find(cluster, known.Step)!),
            .. refused.Select(tried => new Attempt(tried.Step.Description, tried.Outcome, request, now)),
        ];
        lock (_lock)
        {
            _last[NamespacedName.Of(cluster)] = last;
        }

        return news;
    }

    /// <summary>Forgets a cluster that was deleted.</summary>
    public void Forget(NamespacedName cluster)
    {
        lock (_lock)
        {
            _last.Remove(cluster);
        }
    }

    /// <summary>
    /// What a user changes to have refused steps tried again at once: the spec, or any annotation if the cause was
    /// elsewhere.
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
