using System.Net;
using Polly;
using Polly.Retry;

namespace Slotwise.Kubernetes.Client;

/// <summary>
/// Retries a request up to three times with exponential backoff, and honours Retry-After. A request that timed out is
/// not retried, because its caller has already waited long enough.
/// </summary>
static class RequestRetry
{
    /// <summary>A longer Retry-After is left to the caller's own backoff.</summary>
    static readonly TimeSpan MaxRetryAfter = TimeSpan.FromSeconds(15);

    public static ResiliencePipeline Create(TimeProvider time) => new ResiliencePipelineBuilder { TimeProvider = time }
        .AddRetry(new RetryStrategyOptions
        {
            MaxRetryAttempts = 3,
            BackoffType = DelayBackoffType.Exponential,
            Delay = TimeSpan.FromMilliseconds(200),
            UseJitter = true,
            ShouldHandle = arguments => ValueTask.FromResult(IsTransient(arguments.Outcome.Exception)),
            DelayGenerator = arguments => ValueTask.FromResult((arguments.Outcome.Exception as KubernetesApiException)?.RetryAfter),
        })
        .Build();

    static bool IsTransient(Exception? exception) => exception switch
    {
        KubernetesApiException { IsExpired: true } => false,
        KubernetesApiException refusal => !(refusal.RetryAfter > MaxRetryAfter)
            && refusal.Code is HttpStatusCode.TooManyRequests
                or (>= HttpStatusCode.InternalServerError and not HttpStatusCode.NotImplemented),
        KubernetesUnreachableException unreachable => unreachable.InnerException is HttpRequestException or IOException,
        _ => false,
    };
}
