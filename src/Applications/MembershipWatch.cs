using System.Threading.Channels;

namespace Slotwise.Applications;

/// <summary>
/// Keeps the multiplexer in step with the cluster's topology. StackExchange.Redis refreshes its slot map at most every
/// five seconds, but a master exits one second after a handover.
/// </summary>
sealed class MembershipWatch(
    Membership first, IReadOnlyList<RedisEndpoint> seeds, Dialer dialer, ApplicationClientOptions options)
    : IAsyncDisposable
{
    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);
    static readonly TimeSpan SearchInterval = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    readonly Channel<bool> _requests = Channel.CreateBounded<bool>(1);
    readonly CancellationTokenSource _stopping = new();
    readonly Lock _lock = new();
    Multiplexer? _current;
    Task _watching = Task.CompletedTask;
    Task _replacing = Task.CompletedTask;

    /// <summary>The latest topology that a server has reported.</summary>
    public Membership Membership { get; private set; } = first;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await ReplaceAsync(Membership, cancellationToken);
        _watching = Task.WhenAll(RefreshOnRequestAsync(), PollMissingServersAsync());
    }

    public void RequestRefresh() => _requests.Writer.TryWrite(true);

    public async Task<T> UseAsync<T>(Func<Multiplexer, Task<T>> useAsync)
    {
        var multiplexer = Acquire();
        try
        {
            return await useAsync(multiplexer);
        }
        finally
        {
            await multiplexer.ReleaseAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        await _stopping.CancelAsync();
        try
        {
            await _watching;
        }
        catch (OperationCanceledException)
        {
        }

        await _replacing;
        await SwitchToAsync(null);
        _stopping.Dispose();
    }

    async Task RefreshOnRequestAsync()
    {
        await foreach (var _ in _requests.Reader.ReadAllAsync(_stopping.Token))
        {
            var seen = await UseAsync(multiplexer => multiplexer.RefreshAsync(Membership.Epoch, _stopping.Token));
            Membership = seen ?? await TrySearchAsync() ?? Membership;

            // Reconnect in the background, so that this loop still notices a change of master in the meantime.
            if (_replacing.IsCompleted && !Membership.HasSameRolesAs(_current!.Membership))
            {
                _replacing = TryReplaceAsync(Membership);
            }

            await Task.Delay(seen is null ? SearchInterval : PollInterval, _stopping.Token);
        }
    }

    /// <summary>Polls while a server is unreachable, so its replacement is connected before it is promoted.</summary>
    async Task PollMissingServersAsync()
    {
        using var timer = new PeriodicTimer(CheckInterval);
        while (await timer.WaitForNextTickAsync(_stopping.Token))
        {
            if (!await UseAsync(multiplexer => Task.FromResult(multiplexer.IsFullyConnected)))
            {
                RequestRefresh();
            }
        }
    }

    async Task<Membership?> TrySearchAsync()
    {
        try
        {
            var found = await options.FindSeedsAsync(_stopping.Token);
            var seen = await dialer.DiscoverAsync(found.Count > 0 ? found : seeds, _stopping.Token);

            // The original seeds' addresses may belong to another cluster by now, so require a known server.
            var isOurs = found.Count > 0 || seen.SharesServerWith(Membership);
            return seen.HasSlots && isOurs ? seen : null;
        }
        catch (RedisException)
        {
            return null;
        }
    }

    async Task TryReplaceAsync(Membership membership)
    {
        try
        {
            await ReplaceAsync(membership, _stopping.Token);
        }
        catch (Exception error) when (error is RedisException or OperationCanceledException)
        {
            // Reconnecting to the new topology failed. The old connections keep serving, and the next poll retries.
        }
    }

    async Task ReplaceAsync(Membership membership, CancellationToken cancellationToken)
    {
        var (redis, tunnel) =
            await LibrarySetup.ConnectAsync(membership, dialer, options.Connection, cancellationToken);

        redis.ConnectionRestored += (_, _) => RequestRefresh();
        redis.HashSlotMoved += (_, _) => RequestRefresh();
        await SwitchToAsync(new Multiplexer(membership, redis, tunnel));
        RequestRefresh();
    }

    Multiplexer Acquire()
    {
        lock (_lock)
        {
            ObjectDisposedException.ThrowIf(_current is null, this);
            _current.AddReference();
            return _current;
        }
    }

    ValueTask SwitchToAsync(Multiplexer? next)
    {
        Multiplexer? former;
        lock (_lock)
        {
            former = _current;
            _current = next;
        }

        return former?.ReleaseAsync() ?? ValueTask.CompletedTask;
    }
}
