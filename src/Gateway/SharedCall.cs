namespace Slotwise.Gateway;

/// <summary>Runs a call one at a time, and shares each result among all callers that waited for it.</summary>
/// <param name="call">The call.</param>
/// <param name="pause">The minimum time between two starts.</param>
sealed class SharedCall<T>(Func<Task<T>> call, TimeSpan pause = default)
{
    readonly Lock _lock = new();
    Task _last = Task.CompletedTask;
    Task _paused = Task.CompletedTask;
    Task<T>? _next;

    /// <summary>Returns the result of a call that starts after now, never of one in progress.</summary>
    public Task<T> NextAsync()
    {
        lock (_lock)
        {
            _last = _next ??= RunAfterAsync(_last);
            return _next;
        }
    }

    /// <summary>Completes when all calls requested so far have completed.</summary>
    public async Task IdleAsync() => await Volatile.Read(ref _last).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    async Task<T> RunAfterAsync(Task former)
    {
        await former.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        await _paused;
        _paused = Task.Delay(pause);
        lock (_lock)
        {
            _next = null;
        }

        return await call();
    }
}
