using Polly;
using Polly.Retry;

namespace Slotwise.Data;

/// <summary>Runs file processing on dedicated threads. It blocks, which keeps the parsers simple and fast.</summary>
static class Workers
{
    /// <summary>How many files are read at a time. Each reader holds a few megabytes.</summary>
    public const int MaxReaders = 3;

    const int MaxAttempts = 4;

    /// <summary>Processes items in parallel. The first failure cancels the others, and is rethrown.</summary>
    public static async Task<TResult[]> RunAsync<T, TResult>(
        IReadOnlyList<T> items, int parallelism, Func<T, CancellationToken, TResult> work, CancellationToken token)
    {
        var results = new TResult[items.Count];
        await Parallel.ForAsync(
            0,
            items.Count,
            new ParallelOptions { MaxDegreeOfParallelism = Math.Max(parallelism, 1), CancellationToken = token },
            (index, stop) => new(Start(() => results[index] = work(items[index], stop))));
        return results;
    }

    public static Task Start(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>Retries work that a failover or a store outage has interrupted.</summary>
    public static Task RetryAsync(Func<Task> work, TransferProgress progress, CancellationToken token)
    {
        return RetryAsync<bool>(WorkAsync, progress, token);

        async Task<bool> WorkAsync()
        {
            await work();
            return true;
        }
    }

    /// <summary>Retries work that a failover or a store outage has interrupted.</summary>
    public static Task<T> RetryAsync<T>(Func<Task<T>> work, TransferProgress progress, CancellationToken token) =>
        CreateRetry(progress, TimeProvider.System).ExecuteAsync(_ => new ValueTask<T>(work()), token).AsTask();

    /// <summary>
    /// Creates the retry policy for transient failures of a transfer. It waits 1, 4 and 9 seconds, and shows each
    /// failure in the progress text.
    /// </summary>
    public static ResiliencePipeline CreateRetry(TransferProgress progress, TimeProvider time) =>
        new ResiliencePipelineBuilder { TimeProvider = time }
            .AddRetry(new RetryStrategyOptions
            {
                ShouldHandle = new PredicateBuilder().Handle<TransferException>(error => error.IsTransient),
                MaxRetryAttempts = MaxAttempts - 1,
                DelayGenerator = retry => new(TimeSpan.FromSeconds(Math.Pow(retry.AttemptNumber + 1, 2))),
                OnRetry = retry =>
                {
                    progress.Begin($"trying again, after: {retry.Outcome.Exception!.Message}");
                    return ValueTask.CompletedTask;
                },
            })
            .Build();
}
