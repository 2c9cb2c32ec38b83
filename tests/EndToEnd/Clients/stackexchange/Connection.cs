using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using StackExchange.Redis;
using StackExchange.Redis.Availability;
using static System.Environment;

static class Connection
{
    /// <summary>Send commands through <c>GetDatabase().WithRetry()</c>.</summary>
    public static async Task<ConnectionMultiplexer> OpenAsync()
    {
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        trust.CustomTrustStore.ImportFromPemFile("ca.crt");
        var own = X509Certificate2.CreateFromPemFile("tls.crt", "tls.key");
        return await ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions
        {
            EndPoints = { $"{GetEnvironmentVariable("REDIS_HOST")}:{GetEnvironmentVariable("REDIS_PORT")}" },
            User = GetEnvironmentVariable("REDIS_USER"),
            Password = GetEnvironmentVariable("REDIS_PASSWORD"),
            Ssl = true,
            SslClientAuthenticationOptions = host => new SslClientAuthenticationOptions
            {
                TargetHost = host,
                CertificateChainPolicy = trust.Clone(),
                ClientCertificates = [own],
            },
            AbortOnConnectFail = false,
            ConnectTimeout = 2000,
            ReconnectRetryPolicy = new LinearRetry(1000),
            BacklogPolicy = BacklogPolicy.FailFast, // retry at the new master, rather than wait for the old one
            TopologyRefreshSeconds = 5,
            RetryPolicy = new RetryRefusals(new RetryPolicy.Builder
            {
                MaxAttempts = 300,
                RetryDelay = TimeSpan.FromMilliseconds(150),
                JitterMax = TimeSpan.FromMilliseconds(100),
            }),
        });
    }

    /// <summary>After these two errors, the server has changed no key.</summary>
    sealed class RetryRefusals(RetryPolicy.Builder settings) : RetryPolicy(settings)
    {
        public override RetryResult CanRetry(in FaultContext fault) =>
            fault.ErrorKind is RedisErrorKind.NoReplicas or RedisErrorKind.ExecAbort
                ? RetryResult.SameServer
                : base.CanRetry(fault);
    }
}
