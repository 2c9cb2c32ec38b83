using System.Collections.Concurrent;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Restores.Writing;

/// <summary>Detects masters that evict keys during an import, across all of its attempts.</summary>
sealed class EvictionWatch
{
    const string Evicted = "evicted_keys";

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    readonly ConcurrentDictionary<string, string?> _baselineByRunId = [];

    public async Task<bool> HasEvictedAsync(Server master, CancellationToken token) =>
        _baselineByRunId.GetOrAdd($"{master.Info.RunId}", master.Info[Evicted])
            != (await master.QueryAsync(ServerCommands.Info("stats"), token))[Evicted];

    /// <summary>
    /// Runs an import, and aborts it as soon as a master evicts a key. The memory check before the import is only an
    /// estimate.
    /// </summary>
    public async Task<T> GuardAsync<T>(
        IReadOnlyList<Server> masters, Func<CancellationToken, Task<T>> start, CancellationToken token)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        var work = start(stop.Token);
        try
        {
            for (var isDone = false; !isDone;)
            {
                isDone = await Task.WhenAny(work, Task.Delay(PollInterval, CancellationToken.None)) == work;
                var answers = await Task.WhenAll(masters.Select(master => HasEvictedAsync(master, token)));
                if (Array.IndexOf(answers, true) is >= 0 and var index)
                {
                    throw MemoryFit.DoesNotFit($"{masters[index]} has evicted keys");
                }
            }

            return await work;
        }
        finally
        {
            await stop.CancelAsync();
            await Task.WhenAny(work);
        }
    }
}
