using System.Net;
using Microsoft.Extensions.Options;
using Polly;
using Polly.Retry;
using Slotwise.Entities;
using Slotwise.Kubernetes.Api;
using Slotwise.Kubernetes.Client;
using Slotwise.Kubernetes.Models;
using Slotwise.Reconcilers.State;
using Slotwise.Tools.CommandLine;

namespace Slotwise.Operator.Hosting;

/// <summary>
/// Waits until the API server serves RedisClusters, and finds out where the operator runs. An operator that is
/// installed just before its CRD therefore does not crash-loop.
/// </summary>
sealed class ApiDiscovery(
    IOptions<OperatorOptions> options, KubernetesApi kubernetes, OperatorHealth health, OperatorLog log,
    TimeProvider time)
{
    readonly OperatorOptions _options = options.Value;

    public async Task<OperatorEnvironment> WaitForApiAsync(CancellationToken cancellationToken)
    {
        var retry = new RetryStrategyOptions
        {
            MaxRetryAttempts = int.MaxValue,
            BackoffType = DelayBackoffType.Exponential,
            Delay = TimeSpan.FromSeconds(1),
            MaxDelay = TimeSpan.FromSeconds(30),
            ShouldHandle = attempt => ValueTask.FromResult(ReasonToWait(attempt.Outcome.Exception) is not null),
            OnRetry = attempt =>
            {
                var reason = ReasonToWait(attempt.Outcome.Exception)!;
                health.SetNotReady(reason);
                log.Waiting(reason, attempt.RetryDelay.TotalSeconds);
                return ValueTask.CompletedTask;
            },
        };
        var pipeline = new ResiliencePipelineBuilder { TimeProvider = time }.AddRetry(retry).Build();
        return await pipeline.ExecuteAsync(DiscoverAsync, cancellationToken);
    }

    /// <summary>Describes a transient startup error, such as a missing CRD; null if waiting would not help.</summary>
    static string? ReasonToWait(Exception? error) => error switch
    {
        KubernetesApiException refusal when ErrorText.IsKindUnknown(refusal) => ErrorText.NotInstalled,
        KubernetesApiException { Code: >= HttpStatusCode.InternalServerError or HttpStatusCode.TooManyRequests }
            or KubernetesUnreachableException => error.Message,
        _ => null,
    };

    async ValueTask<OperatorEnvironment> DiscoverAsync(CancellationToken cancellationToken)
    {
        var ns = _options.Namespaces.Count == 0 ? null : _options.Namespaces[0];
        await kubernetes.ListAsync<RedisCluster>(ns, new ListOptions { Limit = 1 }, cancellationToken);
        var isOpenShift = await kubernetes.HasGroupAsync("security.openshift.io", cancellationToken);
        var isInPod = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST") is { Length: > 0 };
        return new OperatorEnvironment(_options.Kubernetes.Namespace, isOpenShift)
        {
            Pod = isInPod ? await FindOwnPodAsync(cancellationToken) : null,
        };
    }

    async Task<V1Pod?> FindOwnPodAsync(CancellationToken token)
    {
        try
        {
            return await kubernetes.GetAsync<V1Pod>(_options.Kubernetes.Namespace, Environment.MachineName, token);
        }
        catch (KubernetesApiException error) when (error.IsNotFound || error.IsForbidden)
        {
            return null;
        }
    }
}
