// Carries out the requests of ../Application.cs with StackExchange.Redis.
using StackExchange.Redis;
using StackExchange.Redis.Availability;

if (args is ["defaults"])
{
    await Defaults.WriteAsync();
}

if (args is ["start"])
{
    await Start.WriteAsync();
    return;
}

// With these, the retry policy repeats a script or a message whose reply was lost.
const CommandFlags Repeatable = CommandFlags.CommandRetryWriteChecked;

await using var redis = await Connection.OpenAsync();
var database = redis.GetDatabase().WithRetry();
var script = Environment.GetEnvironmentVariable("SCRIPT")!;
while (Console.ReadLine() is { } request)
{
    try
    {
        Console.WriteLine($"= {await CarryOutAsync(request.Split(' '))}");
    }
    catch (Exception error) when (error is RedisException or TimeoutException)
    {
        Console.WriteLine($"! {error.GetType().Name}: {error.Message.ReplaceLineEndings(" ")}");
    }
}

async Task<object?> CarryOutAsync(string[] words) => words switch
{
    ["set", var key, var value] => await database.StringSetAsync(key, value),
    ["get", var key] => await database.StringGetAsync(key),
    ["replica", var key] => await database.StringGetAsync(key, CommandFlags.PreferReplica),
    ["mset", var first, var second, var value] => await database.StringSetAsync([new(first, value), new(second, value)]),
    ["mget", var first, var second] => string.Join(' ', await database.StringGetAsync([first, second])),
    ["script", var first, var second] => await database.ScriptEvaluateAsync(script, [first, second], flags: Repeatable),
    ["incr", var key] => await database.StringIncrementAsync(key),
    ["transaction", var key] => await CountWatchedAsync(key),
    ["publish", var channel, var message] => await database.PublishAsync(RedisChannel.Sharded(channel), message, Repeatable),
    ["subscribe", var channel] => await SubscribeAsync(channel),
    _ => throw new ArgumentException($"{words[0]} is no request"),
};

async Task<object?> CountWatchedAsync(string key)
{
    var transaction = database.CreateTransaction();
    transaction.AddCondition(Condition.KeyExists(key));
    var count = transaction.StringIncrementAsync(key);
    return await transaction.ExecuteAsync() ? await count : null;
}

async Task<object?> SubscribeAsync(string channel)
{
    await redis.GetSubscriber().SubscribeAsync(RedisChannel.Sharded(channel), (_, message) => Console.WriteLine($"> {channel} {message}"));
    return null;
}
