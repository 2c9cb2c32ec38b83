using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Restores;

/// <summary>
/// Finds the execution state of a RedisRestore. A restore never waits for another to finish, because the user requested
/// it for the keys as they were before the other one changed them.
/// </summary>
/// <param name="secret">The cluster's credentials Secret.</param>
public sealed class RestoreRunFinder(RedisCluster cluster, V1Secret secret, JobObservation jobs, DateTimeOffset now)
{
    readonly RestoreRun? _current = WriteRecord.Read(secret)?.Restore;

    /// <summary>
    /// Returns a RedisRestore's execution state: the one that its cluster has recorded, or a finished one if it needs
    /// no Job, as when it is rejected; null while it is pending.
    /// </summary>
    public RestoreRun? Find(RequestedRestore request) =>
        _current?.IsOf(request.Resource) == true ? _current
        : (request.FindEarlyResult(cluster, secret, jobs) ?? RefuseSecond(request)) is { } result
            ? RestoreRun.Begin(request.Resource, cluster, now) with { Stage = RestoreStage.Ended, Result = result }
        : null;

    JobReport? RefuseSecond(RequestedRestore request)
    {
        if (_current is not { Stage: < RestoreStage.Ending } run
            || jobs.Restores!.FirstOrDefault(one => one.IsUnfinished && run.IsOf(one.Resource)) is not { } first)
        {
            return null;
        }

        var givesWay = run.Stage == RestoreStage.AwaitingApproval && !run.IsApprovedBy(first.Resource);
        return givesWay && request.Spec.DryRun != true ? null : new JobReport(
            "AnotherRestore",
            $"spec.cluster: RedisRestore {run.Name} is running on {request.Spec.Cluster}: wait until it finishes or "
            + "delete it, and create this restore again");
    }
}
