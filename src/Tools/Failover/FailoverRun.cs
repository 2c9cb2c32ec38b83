using Slotwise.Reconcilers.Failover;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Failover;

/// <summary>
/// Asks the operator to make a replica the master, and waits. On a timeout or Ctrl-C, it withdraws the request or, if
/// it is too late for that, finds out whether the roles have changed.
/// </summary>
/// <param name="observe">Reads the cluster afresh, and queries its servers.</param>
/// <param name="report">Shows a line of progress.</param>
public sealed class FailoverRun(
    IKubernetesApi api,
    FailoverGoal goal,
    Func<CancellationToken, Task<ClusterView>> observe,
    Action<string> report,
    TimeProvider time)
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(0.5);

    /// <summary>How long the master may still change after the operator has taken the request off the pod.</summary>
    static readonly TimeSpan AttemptTimeout = 2 * HandoverLimits.Timeout;

    /// <summary>
    /// After a timeout or Ctrl-C, how long to try to find out whether the master has changed. It is below the 28 s
    /// after which Ctrl-C terminates the process.
    /// </summary>
    static readonly TimeSpan OutcomeTimeout = TimeSpan.FromSeconds(24);

    string Cluster => $"{goal.Cluster.Name} -n {goal.Cluster.Namespace}";

    /// <returns>A success message, once the servers confirm the new roles.</returns>
    public async Task<string> RunAsync(CancellationToken token)
    {
        token.ThrowIfCancellationRequested();
        var isRequested = false;
        try
        {
            // Timestamp the request by the Redis server's clock: the user's machine is more often wrong than a node.
            var now = goal.Candidate.Server.Info.ClockMilliseconds is { } clock
                ? DateTimeOffset.FromUnixTimeMilliseconds(clock)
                : time.GetUtcNow();
            await new HandoverRequest(goal.Candidate.Pod, now).WriteAsync(api, token);
            isRequested = true;
            report($"Asked the operator to have {goal.Candidate} take over from {goal.Master}.");
            return await AwaitSuccessAsync(token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden && !isRequested)
        {
            throw new UserErrorException(
                $"you may not annotate {goal.Candidate} ({error.Message}): ask for a role that allows patch on pods",
                error);
        }
        catch (Exception error) when (IsExpected(error))
        {
            var (isSuccess, outcome) = await WithdrawAsync();
            if (!isSuccess && token.IsCancellationRequested)
            {
                report($"Interrupted: {outcome}.");
                throw;
            }

            return isSuccess ? outcome : throw new UserErrorException($"{error.Message}; {outcome}", error);
        }
    }

    static bool IsExpected(Exception error) => error
        is UserErrorException or OperationCanceledException or KubernetesUnreachableException or KubernetesApiException;

    async Task<string> AwaitSuccessAsync(CancellationToken token)
    {
        var poller = new OperatorPoller(observe, report, time)
        {
            ReactionTimeout = TimeSpan.FromSeconds(30),
            QuietFor = TimeSpan.FromSeconds(2),
        };
        while (true)
        {
            var view = await poller.PollAsync(Interval, token);
            var isOpen = goal.FindRequest(view) is not null;
            if (!isOpen && goal.FindSuccess(view) is { } success)
            {
                return success;
            }

            if (poller.Elapsed > HandoverRequest.Lifetime)
            {
                throw new UserErrorException($"timed out after {HandoverRequest.Lifetime.TotalMinutes} minutes");
            }

            if (!poller.ReportProgress(view, isOpen))
            {
                throw new UserErrorException(isOpen
                    ? "no operator reacts: check that it runs, is as new as this command, and that spec.paused is false"
                    : "the servers have not confirmed the failover");
            }
        }
    }

    async Task<(bool IsSuccess, string Outcome)> WithdrawAsync()
    {
        report($"Withdrawing the request, and waiting up to {OutcomeTimeout.TotalSeconds} s for the outcome.");
        using var limit = new CancellationTokenSource(OutcomeTimeout, time);
        try
        {
            for (var started = time.GetTimestamp(); ; await Task.Delay(Interval, time, limit.Token))
            {
                var view = await observe(limit.Token);
                var request = goal.FindRequest(view);
                if (request is not null && !await request.TryRemoveAsync(api, limit.Token))
                {
                    continue;
                }

                if (goal.FindSuccess(view) is { } success)
                {
                    return (true, success);
                }

                if (request is not null)
                {
                    return (false, $"the request is withdrawn, and {goal.DescribeRoles(view)}");
                }

                if (time.GetElapsedTime(started) > AttemptTimeout)
                {
                    return (false, $"no request is left to withdraw, and for now {goal.DescribeRoles(view)}: "
                        + $"see kubectl events --for rediscluster.redis.slotwise.dev/{Cluster}");
                }
            }
        }
        catch (Exception error) when (IsExpected(error))
        {
            return (false, $"it is unknown whether {goal.Candidate} takes over, as the request could not be withdrawn. "
                + $"It expires after {HandoverRequest.Lifetime.TotalMinutes} minutes: see slotwise status {Cluster}");
        }
    }
}
