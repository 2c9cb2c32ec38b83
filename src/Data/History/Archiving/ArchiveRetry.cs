using Polly;
using Polly.Retry;

namespace Slotwise.Data.History.Archiving;

/// <summary>Repeats blocking work of an archiver until it succeeds, as an archiver outlasts every outage.</summary>
sealed class ArchiveRetry(IPorts ports, TimeSpan delay, CancellationToken token)
{
    readonly ResiliencePipeline<bool> _pipeline = new ResiliencePipelineBuilder<bool>()
        .AddRetry(new RetryStrategyOptions<bool>
        {
            ShouldHandle = new PredicateBuilder<bool>()
                .HandleResult(hasSucceeded => !hasSucceeded && !token.IsCancellationRequested),
            MaxRetryAttempts = int.MaxValue,

            // The ports own the clock, so they do the waiting.
            Delay = TimeSpan.Zero,
            OnRetry = _ =>
            {
                ports.Rest(delay, token);
                return ValueTask.CompletedTask;
            },
        })
        .Build();

    /// <param name="attempt">Returns whether it has succeeded.</param>
    /// <returns>False if the token was cancelled first. A cancellation throws nothing.</returns>
    public bool Run(Func<bool> attempt) => _pipeline.Execute(() => !token.IsCancellationRequested && attempt());
}
