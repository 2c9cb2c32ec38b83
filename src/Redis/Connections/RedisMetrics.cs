using System.Diagnostics.Metrics;

namespace Slotwise.Redis;

/// <summary>Counts requests to servers by verb and result. It costs nothing without a metrics listener.</summary>
static class RedisMetrics
{
    static readonly Counter<long> Requests = new Meter("Slotwise.Redis").CreateCounter<long>(
        "slotwise.redis.requests", "{request}", "Commands sent to Redis servers, and connections opened to them.");

    public static void RecordReplies(IReadOnlyList<RedisCommand> commands, IReadOnlyList<RespValue> replies)
    {
        for (var i = 0; Requests.Enabled && i < commands.Count; i++)
        {
            Count(VerbOf(commands[i]), replies[i].IsError ? "error" : "ok");
        }
    }

    public static void RecordFailure(IReadOnlyList<RedisCommand> commands, RedisConnectionException failure)
    {
        for (var i = 0; Requests.Enabled && i < commands.Count; i++)
        {
            Count(VerbOf(commands[i]), ResultOf(failure));
        }
    }

    public static void RecordConnect(RedisConnectionException? failure) =>
        Count("connect", failure is null ? "ok" : ResultOf(failure));

    static string VerbOf(RedisCommand command) => command.ArgumentText(0).ToLowerInvariant();

    static string ResultOf(RedisConnectionException failure) => failure switch
    {
        RedisTimeoutException => "timeout",
        RedisAuthenticationException => "error",
        _ => "unreachable",
    };

    static void Count(string verb, string result) => Requests.Add(1, new("verb", verb), new("result", result));
}
