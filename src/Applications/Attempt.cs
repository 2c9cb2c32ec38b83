namespace Slotwise.Applications;

/// <summary>The result of sending a command through StackExchange.Redis once.</summary>
/// <param name="Server">The last member to which it was sent.</param>
sealed record Attempt(ListedMember Server, RespValue Reply, RedisException? Failure)
{
    public int Redirects { get; init; }

    /// <summary>Whether an ASK redirection led to a server that is still importing the slot.</summary>
    public bool FollowedAsk { get; init; }

    /// <summary>Whether the failure is transient, so that a retry may succeed.</summary>
    public bool IsTransient => Failure is RedisConnectionException
        or RedisServerException { Code: "MOVED" or "TRYAGAIN" or "CLUSTERDOWN" or "LOADING" or "MASTERDOWN" };

    public bool IsUncertain => Failure is RedisConnectionException { MayHaveExecuted: true };
}
