using Slotwise.Reconcilers.State;

namespace Slotwise.Reconcilers.Restores;

/// <summary>Which run a RedisRestore has. Restores never queue: the second was ordered for other keys.</summary>
/// <param name="secret">That with the cluster's credentials.</param>
public sealed class RestoreTurns(RedisCluster cluster, V1Secret secret, JobObservation jobs, DateTimeOffset now)
{
    readonly RestoreRun? _current = WriteRecord.Read(secret)?.Restore;

    /// <summary>The cluster's run, or one that has ended without a Job. Null while the order waits.</summary>
    public RestoreRun? Find(RestoreOrder order) =>
        _current?.IsOf(order.Resource) == true ? _current
        : (order.FindEarlyEnd(cluster, secret, jobs) ?? RefuseSecond(order)) is { } result
            ? RestoreRun.Begin(order.Resource, cluster, now) with { Stage = RestoreStage.Ended, Result = result }
        : null;

    JobReport? RefuseSecond(RestoreOrder order)
    {
        if (_current is not { Stage: < RestoreStage.Ending } run
            || jobs.Restores!.FirstOrDefault(one => one.IsOpen && run.IsOf(one.Resource)) is not { } first)
        {
            return null;
        }

        var givesWay = run.Stage == RestoreStage.AwaitingApproval && !run.IsApprovedBy(first.Resource);
        return givesWay && order.Spec.DryRun != true ? null : new JobReport(
            "AnotherRestore",
            $"spec.cluster: RedisRestore {run.Name} is at work on {order.Spec.Cluster}: wait for its end or delete it, "
            + "and order this restore again");
    }
}
