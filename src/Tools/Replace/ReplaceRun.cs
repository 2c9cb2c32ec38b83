using Slotwise.Reconcilers.Steps;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Replace;

/// <summary>Requests a replacement and waits. If the run stops early, it says that the request remains.</summary>
/// <param name="observe">Reads the cluster afresh, and queries its servers.</param>
/// <param name="report">Shows a line of progress.</param>
public sealed class ReplaceRun(
    IKubernetesApi api,
    ReplaceGoal goal,
    Func<CancellationToken, Task<ClusterView>> observe,
    Action<string> report,
    TimeProvider time)
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>How long <c>slotwise replace</c> waits: enough to provision a node and copy a large shard.</summary>
    static readonly TimeSpan CompletionTimeout = TimeSpan.FromMinutes(30);

    string PendingRequestAdvice =>
        $"The operator goes on: see slotwise status {goal.Cluster.Name} -n {goal.Cluster.Namespace}. If it has not "
        + $"begun, withdraw the request with kubectl annotate pod {goal.Pod.Name} -n {goal.Cluster.Namespace} "
        + $"{PodAnnotations.Replace}-";

    /// <returns>A success message, once the new server has the shard's keys.</returns>
    public async Task<string> RunAsync(CancellationToken token)
    {
        await RequestAsync(goal.Pod, token);
        report($"Asked the operator to replace {goal.Pod.Name}"
            + (goal.Claim is null ? "." : $", and to delete PVC {goal.Claim.Metadata.Name}."));
        try
        {
            return await AwaitSuccessAsync(token);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            report($"Interrupted. {PendingRequestAdvice}");
            throw;
        }
        catch (Exception error)
            when (error is UserErrorException or KubernetesUnreachableException or KubernetesApiException)
        {
            throw new UserErrorException($"{error.Message}. {PendingRequestAdvice}", error);
        }
    }

    async Task RequestAsync(PodObservation pod, CancellationToken token)
    {
        try
        {
            await ObjectReference.Of(pod.Pod).AnnotateAsync<V1Pod>(api, PodAnnotations.Replace.To(true), token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            throw new UserErrorException(
                $"you may not annotate {pod.Name} ({error.Message}): ask for a role that allows patch on pods", error);
        }
    }

    async Task<string> AwaitSuccessAsync(CancellationToken token)
    {
        var asked = goal.Pod.Uid;
        var poller = new OperatorPoller(observe, report, time) { ReactionTimeout = TimeSpan.FromSeconds(45) };
        while (poller.Elapsed < CompletionTimeout)
        {
            var view = await poller.PollAsync(Interval, token);
            if (goal.FindSuccess(view) is { } success)
            {
                return success;
            }

            if (goal.FindPending(view) is { } pod && pod.Uid != asked)
            {
                await RequestAsync(pod, token);
                asked = pod.Uid;
            }

            if (!poller.ReportProgress(view, isRequestOpen: true))
            {
                throw new UserErrorException("no operator reacts: check that it runs, and is as new as this command");
            }
        }

        throw new UserErrorException($"timed out after {CompletionTimeout.TotalMinutes} minutes");
    }
}
