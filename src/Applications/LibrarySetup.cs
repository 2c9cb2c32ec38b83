using Polly;
using Polly.Retry;

namespace Slotwise.Applications;

/// <summary>Configures and connects StackExchange.Redis.</summary>
static class LibrarySetup
{
    static readonly TimeSpan InitialTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>
    /// Disables commands that the library does not need, as HELLO and ECHO suffice. An application's user is often
    /// denied the others, and a server with a full disk rejects PING.
    /// </summary>
    static readonly Library.CommandMap Commands =
        Library.CommandMap.Create(["CLIENT", "CONFIG", "INFO", "PING", "SENTINEL", "TIME"], available: false);

    /// <summary>
    /// The command map for a user who may not send ECHO. The library then probes with TIME, which
    /// <see cref="RestrictedUserStream"/> can answer.
    /// </summary>
    static readonly Library.CommandMap CommandsWithoutEcho =
        Library.CommandMap.Create(["CLIENT", "CONFIG", "INFO", "PING", "SENTINEL", "ECHO"], available: false);

    /// <summary>
    /// Connects to the cluster. The library waits its full timeout for a member that is down, so the timeout starts
    /// short, and grows only if no member has responded. The other members are connected later.
    /// </summary>
    public static async Task<Connection> ConnectAsync(
        Membership membership, Dialer dialer, RedisConnectionOptions options, CancellationToken cancellationToken)
    {
        var longestDial = options.ConnectTimeout + (3 * options.CommandTimeout);
        var wait = InitialTimeout;
        var pipeline = new ResiliencePipelineBuilder<Connection?>()
            .AddRetry(new RetryStrategyOptions<Connection?>
            {
                ShouldHandle = new PredicateBuilder<Connection?>()
                    .HandleResult(connection => connection is null && wait < longestDial),
                MaxRetryAttempts = int.MaxValue,
                Delay = TimeSpan.Zero,
                OnRetry = _ =>
                {
                    wait *= 4;
                    return ValueTask.CompletedTask;
                },
            })
            .Build();
        return await pipeline.ExecuteAsync(_ => TryConnectAsync(), cancellationToken)
            ?? throw new RedisTimeoutException(membership.Members[0].Endpoint, "not connected");

        // Returns null if this attempt's timeout was too short to connect. Throws if every server failed to connect.
        async ValueTask<Connection?> TryConnectAsync()
        {
            var tunnel = new MemberTunnel(membership, dialer);
            var settings = Settings(membership, tunnel, wait, options.CommandTimeout);
            settings.CommandMap = dialer.MayEcho ? Commands : CommandsWithoutEcho;
            var redis = await Library.ConnectionMultiplexer.ConnectAsync(settings);
            var routesBySlot = redis.HashSlot("any key") >= 0;
            if (redis.IsConnected && (routesBySlot || !membership.HasSlots || membership.Members.Count == 1))
            {
                settings.ConnectTimeout = (int)longestDial.TotalMilliseconds;
                return new Connection(redis, tunnel);
            }

            await redis.DisposeAsync();
            tunnel.Close();
            return tunnel.Failure is { } failure ? throw failure : null;
        }
    }

    static Library.ConfigurationOptions Settings(
        Membership membership, MemberTunnel tunnel, TimeSpan connectTimeout, TimeSpan commandTimeout) => new()
        {
            EndPoints = [.. membership.Members.Select(member => member.Address)],
            Tunnel = tunnel,
            Protocol = Library.RedisProtocol.Resp3,
            AllowAdmin = true,
            TieBreaker = "",
            ConfigurationChannel = "",
            SharedSubscriptionConnection = false,
            IncludeDetailInExceptions = false,
            AbortOnConnectFail = false,
            ConnectRetry = 1,
            ConnectTimeout = (int)connectTimeout.TotalMilliseconds,
            AsyncTimeout = (int)commandTimeout.TotalMilliseconds,
            SyncTimeout = (int)commandTimeout.TotalMilliseconds,

            // With the defaults, the library's delays would add to the downtime after a failover.
            BacklogPolicy = Library.BacklogPolicy.FailFast,
            HeartbeatInterval = TimeSpan.FromMilliseconds(100),
            ReconnectRetryPolicy = new Library.LinearRetry(100),
        };

    public sealed record Connection(Library.ConnectionMultiplexer Redis, MemberTunnel Tunnel);
}
