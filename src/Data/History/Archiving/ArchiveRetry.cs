using Polly;
using Polly.Retry;

namespace Slotwise.Data.History.Archiving;

/// <summary>Retries blocking work until it succeeds, because an archiver must survive any outage.</summary>
sealed class ArchiveRetry(IPlatform platform, TimeSpan delay, CancellationToken token)
{
    readonly ResiliencePipeline<bool> _pipeline = new ResiliencePipelineBuilder<bool>()
        .AddRetry(new RetryStrategyOptions<bool>
        {
            ShouldHandle = new PredicateBuilder<bool>()
                .HandleResult(hasSucceeded => !hasSucceeded && !token.IsCancellationRequested),
            MaxRetryAttempts = int.MaxValue,

            // The delay goes through IPlatform, so that a simulation controls the clock.
            Delay = TimeSpan.Zero,
            OnRetry = _ =>
            {
                platform.Wait(delay, token);
                return ValueTask.CompletedTask;
            },
        })
        .Build();

    /// <param name="attempt">Returns whether it succeeded.</param>
    /// <returns>False if the token was cancelled first. Cancellation does not throw.</returns>
    public bool Run(Func<bool> attempt) => _pipeline.Execute(() => !token.IsCancellationRequested && attempt());
}
