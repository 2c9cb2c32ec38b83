using System.Diagnostics.CodeAnalysis;
using Slotwise.Applications;
using Slotwise.Redis;
using Slotwise.Tools.Load;
using StackExchange.Redis;
using StackExchange.Redis.Availability;
using Theirs = StackExchange.Redis;

namespace Slotwise.EndToEnd.Ledger;

/// <summary>StackExchange.Redis under a ledger, as an application uses it: the library repeats reads, and writes that no server carried out.</summary>
sealed class StackExchangeClient : ILedgerClient
{
    /// <summary>The library does not say which server it was.</summary>
    static readonly RedisEndpoint Somewhere = new("cluster", 6379);

    volatile IDatabaseAsync _database;
    long _redirects;

    public StackExchangeClient(ConnectionMultiplexer redis) => Use(redis);

    [MemberNotNull(nameof(_database))]
    public void Use(ConnectionMultiplexer redis)
    {
        _database = redis.GetDatabase().WithRetry(new Patience());
        redis.HashSlotMoved += (_, _) => Interlocked.Increment(ref _redirects);
    }

    public long Redirects => Interlocked.Read(ref _redirects);

    public async Task<LedgerReply> ExecuteAsync(Redis.RedisCommand command, bool isRead, ReadFrom from, CancellationToken cancellationToken)
    {
        try
        {
            return new LedgerReply(await SendAsync(command).WaitAsync(cancellationToken), Server: null);
        }
        catch (Theirs.RedisServerException refusal)
        {
            throw new Redis.RedisServerException(refusal.Message);
        }
        catch (Theirs.RedisConnectionException failure)
        {
            throw new Redis.RedisConnectionException(Somewhere, failure.Message, failure) { MayHaveExecuted = !Patience.WasNotCarriedOut(new FaultContext(failure)) };
        }
        catch (ObjectDisposedException closed)
        {
            throw new Redis.RedisConnectionException(Somewhere, closed.Message, closed) { MayHaveExecuted = true };
        }
        catch (TimeoutException late)
        {
            throw new Redis.RedisTimeoutException(Somewhere, late.Message, late) { MayHaveExecuted = !Patience.WasNotCarriedOut(new FaultContext(late)) };
        }
    }

    public string? ShardOf(int slot) => null;

    async Task<RespValue> SendAsync(Redis.RedisCommand command)
    {
        RedisKey key = command.ArgumentText(1);
        RedisValue Bytes(int index) => command.Arguments[index].ToArray();
        switch (command.Name)
        {
            case "SET":
                var expiry = command.ArgumentText(3) == "PX" ? TimeSpan.FromMilliseconds(double.Parse(command.ArgumentText(4), System.Globalization.CultureInfo.InvariantCulture)) : Expiration.Default;
                await _database.StringSetAsync(key, Bytes(2), expiry);
                return RespValue.Ok;
            case "HSET":
                await _database.HashSetAsync(key, Bytes(2), Bytes(3));
                return RespValue.Ok;
            case "GET":
                return Value(await _database.StringGetAsync(key));
            case "HGET":
                return Value(await _database.HashGetAsync(key, Bytes(2)));
            case "UNLINK":
                await _database.KeyDeleteAsync(key);
                return RespValue.Ok;
            default:
                // those of streams
                var arguments = new List<object> { key };
                for (var i = 2; i < command.Arguments.Length; i++)
                {
                    arguments.Add(command.Arguments[i].ToArray());
                }

                return Convert(await _database.ExecuteAsync(command.Name, arguments));
        }
    }

    static RespValue Value(RedisValue value) => value.IsNull ? RespValue.Null : RespValue.Blob(value!);

    static RespValue Convert(RedisResult result) => result switch
    {
        { IsNull: true } => RespValue.Null,
        { Resp2Type: ResultType.Array } => RespValue.Array([.. ((RedisResult[])result!).Select(Convert)]),
        _ => Value((RedisValue)result),
    };

    /// <summary>Tries again for up to ten seconds, as <c>slotwise load</c> does.</summary>
    sealed class Patience() : RetryPolicy(new Builder
    {
        MaxAttempts = 100,
        RetryDelay = TimeSpan.FromMilliseconds(100),
        JitterMax = TimeSpan.Zero,
        MaxCommandRetryCategory = CommandFlags.CommandRetryReadOnly,
    })
    {
        /// <summary>Also a write that was redirected to a server to which there is no connection yet.</summary>
        public static bool WasNotCarriedOut(in FaultContext fault) =>
            fault.NotApplied || fault.ConnectionFailureType is ConnectionFailureType.UnableToResolvePhysicalConnection or ConnectionFailureType.UnableToConnect;

        public override RetryResult CanRetry(in FaultContext fault) => WasNotCarriedOut(fault) ? RetryResult.SameServer : base.CanRetry(fault);
    }
}
