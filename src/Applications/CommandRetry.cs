using Polly;
using Polly.Retry;

namespace Slotwise.Applications;

/// <summary>
/// Retries a command with exponential backoff from 5 ms to 100 ms. All commands share one pipeline, because thousands
/// of them fail together during a failover.
/// </summary>
static class CommandRetry
{
    static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(5);
    static readonly TimeSpan LongestDelay = TimeSpan.FromMilliseconds(100);

    static readonly ResiliencePipeline<Result> Pipeline = new ResiliencePipelineBuilder<Result>()
        .AddRetry(new RetryStrategyOptions<Result>
        {
            ShouldHandle = retry => new(
                retry.Outcome.Result is { MayRepeat: true } result && Delay(retry.AttemptNumber) < result.TimeLeft),
            MaxRetryAttempts = int.MaxValue,
            DelayGenerator = retry => new(Delay(retry.AttemptNumber)),
        })
        .Build();

    /// <param name="first">The attempt that has already failed. The pipeline counts it as its first.</param>
    /// <param name="timeLeft">The time until the caller's timeout, which no delay exceeds.</param>
    /// <returns>The last attempt, which may have failed too.</returns>
    public static async Task<Attempt> RunAsync(
        Attempt first,
        Func<Task<Attempt>> repeat,
        bool isIdempotent,
        Func<TimeSpan> timeLeft,
        CancellationToken cancellationToken)
    {
        var attempts = 0;
        var last = await Pipeline.ExecuteAsync(
            async _ =>
            {
                var attempt = ++attempts == 1 ? first : await repeat();
                return new Result(attempt, attempt.IsTransient && (isIdempotent || !attempt.IsUncertain), timeLeft());
            },
            cancellationToken);
        return last.Attempt;
    }

    static TimeSpan Delay(int retries) => Backoff.Delay(FirstDelay, LongestDelay, retries);

    sealed record Result(Attempt Attempt, bool MayRepeat, TimeSpan TimeLeft);
}
