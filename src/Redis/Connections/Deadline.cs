namespace Slotwise.Redis;

/// <summary>Combines a timeout with the caller's token, and reports which of them caused a cancellation.</summary>
sealed class Deadline : IDisposable
{
    /// <summary>
    /// The most times that an expired timeout is extended because the socket is ready. A server might never stop
    /// sending.
    /// </summary>
    const int MaxExtensions = 5;

    static readonly TimeSpan Extension = TimeSpan.FromMilliseconds(100);

    readonly TimeSpan _timeout;
    readonly CancellationToken _caller;
    readonly CancellationTokenSource _source;
    readonly ITimer _timer;
    int _extensions;

    public Deadline(TimeSpan timeout, TimeProvider timeProvider, CancellationToken caller)
    {
        _timeout = timeout;
        _caller = caller;
        _source = CancellationTokenSource.CreateLinkedTokenSource(caller);
        _timer = timeProvider.CreateTimer(static deadline => ((Deadline)deadline!).Expire(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(timeout, Timeout.InfiniteTimeSpan);
    }

    public CancellationToken Token => _source.Token;

    /// <summary>
    /// Checks whether the socket is already ready when the timeout expires. Then this process was slow (garbage
    /// collection or CPU starvation), not the server, so the deadline is extended briefly.
    /// </summary>
    public Func<bool>? IsSocketReady { get; set; }

    /// <summary>Maps a cancellation to an exception. Set <paramref name="wasSent"/> if commands may have run.</summary>
    public Exception ToException(
        OperationCanceledException cancellation, RedisEndpoint endpoint, string what, bool wasSent,
        bool isUnreachable = false, bool duringHandshake = false) =>
        _caller.IsCancellationRequested
            ? new OperationCanceledException(cancellation.Message, cancellation, _caller)
            : new RedisTimeoutException(endpoint, string.Create(CultureInfo.InvariantCulture, $"{what} within {_timeout.TotalSeconds:0.###} s"), cancellation)
            {
                MayHaveExecuted = wasSent,
                IsUnreachable = isUnreachable,
                DuringHandshake = duringHandshake,
            };

    public void Dispose()
    {
        _timer.Dispose();
        _source.Dispose();
    }

    void Expire()
    {
        if (_extensions++ < MaxExtensions && IsSocketReady?.Invoke() == true)
        {
            _timer.Change(Extension, Timeout.InfiniteTimeSpan);
            return;
        }

        try
        {
            _source.Cancel();
        }
        catch (ObjectDisposedException)
        {
            // The timed operation has just completed and disposed this deadline, so there is nothing to cancel.
        }
    }
}
