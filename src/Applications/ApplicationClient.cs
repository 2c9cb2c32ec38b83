using System.Diagnostics;

namespace Slotwise.Applications;

/// <summary>
/// Sends commands to a cluster through StackExchange.Redis. A command's first argument is its key or shard channel. A
/// command that no server has executed is retried until <see cref="ApplicationClientOptions.Timeout"/>. One that may
/// have been executed is retried only if <see cref="RedisCallOptions.IsIdempotent"/> is set.
/// </summary>
public sealed class ApplicationClient : IAsyncDisposable
{
    const int MaxBatchSize = 1000;

    readonly MembershipWatch _watch;
    readonly TimeSpan _timeout;
    long _redirects;

    ApplicationClient(MembershipWatch watch, TimeSpan timeout)
    {
        _watch = watch;
        _timeout = timeout;
    }

    /// <summary>How often a server answered MOVED or ASK.</summary>
    public long Redirects => Interlocked.Read(ref _redirects);

    /// <summary>Masters known to serve slots, at the addresses that they announce.</summary>
    public IReadOnlyList<RedisEndpoint> Masters => [.. _watch.Membership.Masters.Select(master => master.Endpoint)];

    /// <exception cref="RedisException">No server can be used.</exception>
    public static async Task<ApplicationClient> ConnectAsync(
        IReadOnlyList<RedisEndpoint> seeds,
        RedisCredentials? credentials = null,
        ApplicationClientOptions? options = null,
        CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfZero(seeds.Count);
        options ??= ApplicationClientOptions.Default;
        var dialer = new Dialer(credentials, options);
        var watch = new MembershipWatch(await dialer.DiscoverAsync(seeds, cancellationToken), seeds, dialer, options);
        await watch.StartAsync(cancellationToken);
        return new ApplicationClient(watch, options.Timeout);
    }

    /// <summary>Returns the announced address of a slot's master; null if none is known.</summary>
    public RedisEndpoint? MasterOf(int slot) => _watch.Membership.MasterOf(slot)?.Endpoint;

    public async Task<RespValue> ExecuteAsync(RedisCommand command, CancellationToken cancellationToken = default) =>
        (await ExecuteWithServerAsync(command, RedisCallOptions.Default, cancellationToken)).Reply;

    /// <summary>Returns one reply per command, which may be an error. The commands may run in any order.</summary>
    public async Task<IReadOnlyList<RespValue>> ExecuteAsync(
        IReadOnlyList<RedisCommand> commands, CancellationToken cancellationToken = default)
    {
        List<RespValue> replies = [];
        foreach (var some in commands.Chunk(MaxBatchSize))
        {
            replies.AddRange(await Task.WhenAll(some.Select(command => ReplyOrErrorAsync(command, cancellationToken))));
        }

        return replies;
    }

    /// <summary>Executes a command, and also returns the announced address of the server that replied.</summary>
    public async Task<(RespValue Reply, RedisEndpoint Server)> ExecuteWithServerAsync(
        RedisCommand command, RedisCallOptions options, CancellationToken cancellationToken = default)
    {
        var start = Stopwatch.GetTimestamp();
        cancellationToken.ThrowIfCancellationRequested();

        // The first attempt runs outside the retry pipeline, which would allocate for every command.
        var attempt = await AttemptAsync(command, options).WaitAsync(cancellationToken);
        if (attempt.IsTransient)
        {
            attempt = await RetryAsync(attempt, command, options, start, cancellationToken);
        }

        return attempt.Failure is null ? (attempt.Reply, attempt.Server.Endpoint) : throw attempt.Failure;
    }

    /// <summary>
    /// Subscribes to a shard channel, replacing any earlier handler. When the topology changes, the subscription may be
    /// dropped silently, and messages may arrive twice.
    /// </summary>
    public Task<bool> TrySubscribeAsync(string channel, Action<ReadOnlyMemory<byte>> receive) =>
        _watch.UseAsync(multiplexer => multiplexer.TrySubscribeAsync(channel, receive));

    public ValueTask DisposeAsync() => _watch.DisposeAsync();

    async Task<RespValue> ReplyOrErrorAsync(RedisCommand command, CancellationToken cancellationToken)
    {
        try
        {
            return await ExecuteAsync(command, cancellationToken);
        }
        catch (RedisServerException refusal)
        {
            return RespValue.Error(refusal.Message);
        }
    }

    /// <summary>Retries go to the master, as the replica may be what has failed.</summary>
    Task<Attempt> RetryAsync(
        Attempt first, RedisCommand command, RedisCallOptions options, long start, CancellationToken cancellationToken)
    {
        var masterOptions = options with { ReadFrom = ReadFrom.Master };
        return CommandRetry.RunAsync(
            first,
            () => AttemptAsync(command, masterOptions).WaitAsync(cancellationToken),
            options.IsIdempotent,
            () => _timeout - Stopwatch.GetElapsedTime(start),
            cancellationToken);
    }

    async Task<Attempt> AttemptAsync(RedisCommand command, RedisCallOptions options)
    {
        var attempt = await _watch.UseAsync(multiplexer => multiplexer.SendAsync(command, options.ReadFrom));
        Interlocked.Add(ref _redirects, attempt.Redirects);

        // A partitioned master does not know that it was replaced. Its stale values would look like lost writes.
        if (options is { IsIdempotent: true, ReadFrom: ReadFrom.Master }
            && attempt is { Failure: null, FollowedAsk: false }
            && !_watch.Membership.OwnsSlots(attempt.Server))
        {
            var failure = new RedisConnectionException(attempt.Server.Endpoint, "is not a master");
            attempt = attempt with { Failure = failure };
        }

        if (attempt.IsTransient)
        {
            _watch.RequestRefresh();
        }

        return attempt;
    }
}
