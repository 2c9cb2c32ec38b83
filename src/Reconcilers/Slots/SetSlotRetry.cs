using Polly;
using Polly.Retry;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Retries CLUSTER SETSLOT MIGRATING on a promoted replica for a few seconds. The server rejects the command until it
/// has learned of the target's promotion. <see cref="OpenSlots"/> repairs what is left after the last attempt.
/// </summary>
public static class SetSlotRetry
{
    static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Repeats an attempt to mark slots MIGRATING until it succeeds or a few seconds have passed.</summary>
    /// <param name="attempt">Returns false if it should be repeated.</param>
    public static async Task RunAsync(Func<Task<bool>> attempt, TimeProvider time)
    {
        var began = time.GetTimestamp();
        var pipeline = new ResiliencePipelineBuilder<bool> { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions<bool>
            {
                MaxRetryAttempts = int.MaxValue,
                Delay = Interval,
                ShouldHandle = arguments => ValueTask.FromResult(
                    arguments.Outcome is { Exception: null, Result: false }
                    && time.GetElapsedTime(began) + Interval < Timeout),
            })
            .Build();

        // By default Polly continues on the thread pool, which would leave the simulation's scheduler.
        var context = ResilienceContextPool.Shared.Get(continueOnCapturedContext: true);
        try
        {
            await pipeline.ExecuteAsync(async _ => await attempt(), context);
        }
        finally
        {
            ResilienceContextPool.Shared.Return(context);
        }
    }
}
