namespace Slotwise.Redis;

public sealed record RedisConnectionOptions
{
    public static readonly RedisConnectionOptions Default = new();

    /// <summary>For TCP; 300 ms. TLS, HELLO and authentication have the time of a command.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>For a command or batch whose caller sets no time-out; 1 s.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>What CLIENT LIST shows of a connection that logs in; null for nothing.</summary>
    public string? Name { get; init; }

    /// <summary>Whether connections of Slotwise's own users exempt themselves from <c>maxmemory-clients</c>.</summary>
    public bool IsSpared { get; init; }

    public RespLimits Limits { get; init; } = RespLimits.Default;

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;
}
