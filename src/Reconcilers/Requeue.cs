using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers;

/// <summary>Decides when a cluster is reconciled again, unless a watch event comes first.</summary>
static class Requeue
{
    /// <summary>The requeue delay after changing servers. It is short, as the next step needs the result.</summary>
    static readonly TimeSpan AfterChange = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// The requeue delay after only writing Kubernetes objects, where a watch event normally triggers the next
    /// reconcile. With a stale cache, a shorter delay would repeat the write 100 times a second to a slow API server.
    /// </summary>
    static readonly TimeSpan AfterWrite = TimeSpan.FromSeconds(1);

    /// <summary>The requeue delay after a failed step: prompt for users, but easy on a struggling server.</summary>
    public static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(1);

    /// <summary>The requeue delay for a settled cluster, as changes in Redis raise no Kubernetes event.</summary>
    public static readonly TimeSpan Settled = TimeSpan.FromSeconds(60);

    /// <summary>Returns the shortest delay that the plan, a step's outcome or a pending write asks for.</summary>
    /// <param name="retries">The delays of the writes outside the plan, such as of the status; zero for none.</param>
    public static TimeSpan After(
        NamespacedName key,
        Plan plan,
        IEnumerable<(IStep Step, StepOutcome Outcome)> outcomes,
        params TimeSpan[] retries)
    {
        // Add jitter by key, or a thousand clusters that were listed together would always reconcile together.
        var longest = plan.IsSettled ? Settled + (Settled / 10 * (ClusterPorts.Bus(key) % 100 / 100.0)) : Settled;
        IEnumerable<TimeSpan> delays =
        [
            longest,
            .. plan.Polls,
            .. plan.Waits.Select(wait => wait.RequeueAfter),
            .. outcomes.Select(one => After(one.Step, one.Outcome)),
            .. retries.Where(retry => retry > TimeSpan.Zero),
        ];
        return delays.Min();
    }

    static TimeSpan After(IStep step, StepOutcome outcome) => outcome.Result switch
    {
        StepResult.Done => step.Servers.Count > 0 ? AfterChange : AfterWrite,
        StepResult.Refused => outcome.RetryAfter ?? Settled,
        _ => AfterFailure,
    };
}
