using System.Net;
using Slotwise.Reconcilers.Steps;
using Slotwise.Tools.Live;

namespace Slotwise.Tools.Restart;

/// <summary>Starts a restart and reports its progress. If it stops early, it says that the request remains.</summary>
/// <param name="observe">Reads the cluster afresh, and queries its servers.</param>
/// <param name="report">Shows a line of progress.</param>
sealed class RestartRun(
    IKubernetesApi api,
    RestartGoal goal,
    Func<CancellationToken, Task<ClusterView>> observe,
    Action<string> report,
    TimeProvider time)
{
    static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>The longest wait for the next pod: enough to provision a node and copy a large shard.</summary>
    static readonly TimeSpan PodTimeout = TimeSpan.FromMinutes(30);

    /// <summary>How long a stall must last, as that of an earlier update clears when this one begins.</summary>
    static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(20);

    readonly NamespacedName _cluster = NamespacedName.Of(goal.Cluster);

    string PendingAdvice =>
        $"The restart is still requested: see slotwise status {_cluster.Name} -n {_cluster.Namespace}"
        + (goal.IsRolling ? ". To hold it, set spec.update.paused to true" : "");

    /// <returns>A success message, once every pod has a successor that is ready.</returns>
    public async Task<string> RunAsync(CancellationToken token)
    {
        await (goal.IsRolling ? AnnotateAsync(token) : EvictAsync(goal.Pods[0], token));
        report(goal.IsRolling
            ? $"Restarting the {Plural.Of(goal.Pods.Count, "pod")} of {_cluster}."
            : $"Restarting {goal.Pods[0].Name}.");
        try
        {
            return await AwaitSuccessAsync(token);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            report($"Interrupted. {PendingAdvice}.");
            throw;
        }
        catch (Exception error) when (ErrorText.TryDescribe(error) is { } line)
        {
            throw new UserErrorException($"{line}. {PendingAdvice}", error);
        }
    }

    async Task AnnotateAsync(CancellationToken token)
    {
        try
        {
            var request = RedisClusterAnnotations.Restart.To($"{time.GetUtcNow().UtcDateTime:O}");
            await ObjectReference.Of(goal.Cluster).AnnotateAsync<RedisCluster>(api, request, token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden)
        {
            throw new UserErrorException(
                $"you may not annotate {_cluster.Name} ({error.Message}): ask for a role that allows patch on "
                    + "redisclusters",
                error);
        }
    }

    /// <summary>An eviction respects the shard's disruption budget, and a master's preStop hook hands over.</summary>
    async Task EvictAsync(PodObservation pod, CancellationToken token)
    {
        try
        {
            await api.EvictAsync(_cluster.Namespace, pod.Name, new() { PreconditionUid = pod.Uid }, token);
        }
        catch (KubernetesApiException error) when (error.IsForbidden || error.Code == HttpStatusCode.TooManyRequests)
        {
            var remedy = error.IsForbidden
                ? "ask for a role that allows create on pods/eviction"
                : "try again when the other pods of its shard are ready";
            throw new UserErrorException($"{pod.Name} was not restarted ({error.Message}): {remedy}", error);
        }
    }

    async Task<string> AwaitSuccessAsync(CancellationToken token)
    {
        var poller = new OperatorPoller(observe, report, time)
        {
            ReactionTimeout = TimeSpan.FromSeconds(45),
            QuietFor = StallTimeout,
        };
        HashSet<string> restarted = [];
        var (lastRestart, lastUnstalled) = (TimeSpan.Zero, TimeSpan.Zero);
        while (poller.Elapsed - lastRestart < PodTimeout)
        {
            var view = await poller.PollAsync(Interval, token);
            foreach (var pod in goal.FindRestarted(view).Where(pod => restarted.Add(pod.Name)))
            {
                report($"{pod.Name} is ready again ({restarted.Count}/{goal.Pods.Count}).");
                lastRestart = poller.Elapsed;
                poller.QuietFor = lastRestart + StallTimeout;
            }

            if (goal.IsReached(view))
            {
                return $"Restarted {Plural.Of(goal.Pods.Count, "pod")} in {poller.Elapsed.TotalSeconds:0} s.";
            }

            var stall = goal.FindStall(view);
            lastUnstalled = stall is null ? poller.Elapsed : lastUnstalled;
            if (poller.Elapsed - lastUnstalled > StallTimeout)
            {
                throw new UserErrorException($"the restart is stalled: {stall}");
            }

            if (!poller.ReportProgress(view, isRequestOpen: true))
            {
                throw new UserErrorException("no operator reacts: check that it runs");
            }
        }

        throw new UserErrorException($"no pod has become ready for {PodTimeout.TotalMinutes} minutes");
    }
}
