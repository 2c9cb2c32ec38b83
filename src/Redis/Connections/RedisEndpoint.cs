namespace Slotwise.Redis;

/// <summary>A server's address. The host is a name, or an IPv4 or IPv6 address without brackets.</summary>
public readonly record struct RedisEndpoint(string Host, int Port)
{
    /// <summary>Null for a plain connection.</summary>
    public RedisTls? Tls { get; init; }

    public override string ToString() => Host.Contains(':', StringComparison.Ordinal)
        ? string.Create(CultureInfo.InvariantCulture, $"[{Host}]:{Port}")
        : string.Create(CultureInfo.InvariantCulture, $"{Host}:{Port}");
}

public sealed record RedisCredentials(string User, string Password)
{
    /// <summary>Omits the password.</summary>
    public override string ToString() => $"user {User}";
}
