using System.Collections.Concurrent;
using StackExchange.Redis.Profiling;

namespace Slotwise.Applications;

/// <summary>
/// A ConnectionMultiplexer for one set of servers and masters. A topology change needs a new one, because the library
/// binds a hostname to its first address, keeps dialing addresses that are gone, and rereads the slots only after
/// waiting for every server.
/// </summary>
sealed class Multiplexer
{
    static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The current command's profiling session, the only way to learn which server replied.</summary>
    static readonly ThreadLocal<ProfilingSession?> Profile = new();

    readonly Library.ConnectionMultiplexer _redis;
    readonly MemberTunnel _tunnel;

    /// <summary>The order for topology queries: the latest redirect target first, the latest to fail last.</summary>
    readonly ConcurrentDictionary<ListedMember, long> _ranks = [];
    long _lastRank;
    int _references = 1;

    public Multiplexer(Membership membership, Library.ConnectionMultiplexer redis, MemberTunnel tunnel)
    {
        Membership = membership;
        _redis = redis;
        _tunnel = tunnel;
        redis.RegisterProfiler(() => Profile.Value);
    }

    public Membership Membership { get; }

    public bool IsFullyConnected => Membership.Members.All(IsConnected);

    public void AddReference() => Interlocked.Increment(ref _references);

    /// <summary>
    /// Releases a reference; the creator holds the first. The connections close only with the last release, so that no
    /// pending reply is lost.
    /// </summary>
    public async ValueTask ReleaseAsync()
    {
        if (Interlocked.Decrement(ref _references) == 0)
        {
            await _redis.CloseAsync(allowCommandsToComplete: false);
            await _redis.DisposeAsync();
            _tunnel.Close();
        }
    }

    public async Task<Attempt> SendAsync(RedisCommand command, ReadFrom from)
    {
        var profile = new ProfilingSession();
        try
        {
            var result = await StartAsync(command, from, profile);
            return ToAttempt(command, profile, LibraryConversions.ReplyOf(result), error: null);
        }
        catch (Exception error) when (LibraryConversions.IsFailure(error))
        {
            return ToAttempt(command, profile, RespValue.Null, error);
        }
    }

    public async Task<bool> TrySubscribeAsync(string name, Action<ReadOnlyMemory<byte>> receive)
    {
        var channel = Library.RedisChannel.Sharded(name);
        var subscriber = _redis.GetSubscriber();
        try
        {
            await subscriber.UnsubscribeAsync(channel);

            // With DemandMaster, the library could not unsubscribe from a master that has become a replica.
            var messages = await subscriber.SubscribeAsync(channel, Library.CommandFlags.PreferMaster);
            messages.OnMessage(message => receive(message.Message));
            return true;
        }
        catch (Exception error) when (LibraryConversions.IsFailure(error))
        {
            return false;
        }
    }

    /// <summary>Queries the members until one reports at least this epoch; null if none does.</summary>
    public async Task<Membership?> RefreshAsync(long epoch, CancellationToken cancellationToken)
    {
        foreach (var member in Membership.Members.OrderBy(_ranks.GetValueOrDefault).Where(IsConnected))
        {
            if (await TryQueryAsync(member, cancellationToken) is { HasSlots: true } seen && seen.Epoch >= epoch)
            {
                return seen;
            }

            RankLast(member);
        }

        return null;
    }

    Task<Library.RedisResult> StartAsync(RedisCommand command, ReadFrom from, ProfilingSession profile)
    {
        var flags = from == ReadFrom.Replica ? Library.CommandFlags.PreferReplica : Library.CommandFlags.DemandMaster;
        Profile.Value = profile;
        try
        {
            return _redis.GetDatabase()
                .ExecuteAsync(command.ArgumentText(0), LibraryConversions.ArgumentsOf(command), flags);
        }
        finally
        {
            Profile.Value = null;
        }
    }

    async Task<Membership?> TryQueryAsync(ListedMember member, CancellationToken cancellationToken)
    {
        try
        {
            // Send a raw command: the library's CLUSTER NODES method would reapply a stale CLUSTER SLOTS reply.
            var server = _redis.GetServer(member.Address);
            await server.ClusterSlotsAsync(Library.CommandFlags.FireAndForget); // see RestrictedUserStream
            var reply = await server.ExecuteAsync("CLUSTER", "NODES").WaitAsync(QueryTimeout, cancellationToken);
            return new Membership(ClusterNodesTable.Parse(LibraryConversions.TextOf(reply)), member.Endpoint);
        }
        catch (Exception error) when (LibraryConversions.IsFailure(error))
        {
            return null;
        }
    }

    Attempt ToAttempt(RedisCommand command, ProfilingSession profile, RespValue reply, Exception? error)
    {
        var hops = profile.FinishProfiling().ToList();
        var redirected = hops.Find(hop => hop.RetransmissionOf is not null);
        var server = Membership.At(redirected?.EndPoint)
            ?? Membership.At(hops.Find(hop => hop.RetransmissionOf is null)?.EndPoint)
            ?? Membership.MasterOf(SlotHash.Of(command.Arguments[1].Span))
            ?? Membership.Members[0];

        // The tunnel connects only to members, so a command that was redirected to another name was never sent there.
        var isStranded = redirected is not null && Membership.At(redirected.EndPoint) is null;
        var failure = error is null ? null
            : isStranded ? LibraryConversions.MovedAwayFrom(server.Endpoint)
            : LibraryConversions.FailureOf(error, command, server.Endpoint);
        var attempt = new Attempt(server, reply, failure)
        {
            Redirects = (redirected is null ? 0 : 1) + (LibraryConversions.IsRedirection(error) ? 1 : 0),
            FollowedAsk = redirected?.RetransmissionReason == Library.RetransmissionReasonType.Ask,
        };
        if (attempt.IsTransient)
        {
            RankLast(server);
        }
        else if (redirected is not null)
        {
            RankFirst(server);
        }

        // Disconnect, or a late MOVED would make the library resend the command after newer writes.
        if (failure is RedisTimeoutException)
        {
            _tunnel.Disconnect(server);
        }

        return attempt;
    }

    bool IsConnected(ListedMember member) => _redis.GetServer(member.Address).IsConnected;

    void RankFirst(ListedMember member) => _ranks[member] = -Interlocked.Increment(ref _lastRank);

    void RankLast(ListedMember member) => _ranks[member] = Interlocked.Increment(ref _lastRank);
}
