namespace Slotwise.Redis;

public sealed record RedisConnectionOptions
{
    public static readonly RedisConnectionOptions Default = new();

    /// <summary>The TCP connect timeout. TLS, HELLO and authentication use the command timeout.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromMilliseconds(300);

    /// <summary>The default timeout of a command or batch.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>The name that CLIENT LIST shows for an authenticated connection; null for none.</summary>
    public string? Name { get; init; }

    /// <summary>Whether connections of Slotwise's own users exempt themselves from <c>maxmemory-clients</c>.</summary>
    public bool IsEvictionExempt { get; init; }

    public RespLimits Limits { get; init; } = RespLimits.Default;

    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;
}
