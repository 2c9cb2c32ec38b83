namespace Slotwise.Gateway;

/// <summary>A call that runs once at a time, and whose result all who waited for it share.</summary>
/// <param name="call">The call.</param>
/// <param name="pause">The least time from one start to the next.</param>
sealed class SharedCall<T>(Func<Task<T>> call, TimeSpan pause = default)
{
    readonly Lock _lock = new();
    Task _last = Task.CompletedTask;
    Task _paused = Task.CompletedTask;
    Task<T>? _next;

    /// <summary>The result of a call that starts after now, never of one that is under way.</summary>
    public Task<T> NextAsync()
    {
        lock (_lock)
        {
            _last = _next ??= RunAfterAsync(_last);
            return _next;
        }
    }

    /// <summary>Ends when all calls that were asked for so far have ended.</summary>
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
