namespace Slotwise.Gateway;

/// <summary>A connection as the gateway's own user. The login proves that the server is in this cluster.</summary>
/// <param name="Connection">The connection.</param>
/// <param name="Identity">The certificate that the server has accepted; null for none.</param>
sealed record ServerLogin(RedisConnection Connection, LoadedTls.Identity? Identity)
{
    public static readonly RedisConnectionOptions Timeouts = new()
    {
        // Long enough for TCP to resend one lost SYN, which takes a second.
        ConnectTimeout = TimeSpan.FromSeconds(1.5),
        CommandTimeout = TimeSpan.FromSeconds(3),
        IsEvictionExempt = true,
    };

    /// <summary>Logs in to a pod's server as the gateway's own user, trying each client certificate in turn.</summary>
    /// <exception cref="RedisConnectionException">The first certificate's error, if all have failed.</exception>
    public static async Task<ServerLogin> OpenAsync(LoadedSettings settings, string pod, string ip, CancellationToken cancellationToken)
    {
        RedisConnectionException? first = null;
        foreach (var identity in settings.Tls?.Identities ?? [null])
        {
            var endpoint = new RedisEndpoint(ip, settings.ServerPort) { Tls = settings.Tls?.ForLogin(settings.HostOf(pod), identity) };
            try
            {
                return new ServerLogin(await RedisConnection.ConnectAsync(endpoint, settings.Credentials, Timeouts, cancellationToken), identity);
            }
            catch (RedisConnectionException error) when (error is not (RedisTimeoutException or RedisAuthenticationException or { IsRefused: true }))
            {
                first ??= error;
            }
        }

        throw first!;
    }
}
