using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using StackExchange.Redis;
using StackExchange.Redis.Availability;

static class Connection
{
    static readonly string Binding =
        $"{Environment.GetEnvironmentVariable("SERVICE_BINDING_ROOT") ?? "/bindings"}/redis";

    /// <summary>Send commands through <c>GetDatabase().WithRetry()</c>.</summary>
    public static Task<ConnectionMultiplexer> OpenAsync() =>
        ConnectionMultiplexer.ConnectAsync(new ConfigurationOptions
        {
            EndPoints = { $"{Read("host")}:{Read("port")}" },
            User = Read("username"),
            Password = Read("password"),
            Ssl = Read("ssl") == "true",
            SslClientAuthenticationOptions = TlsOptions,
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

    static string Read(string key) => File.ReadAllText($"{Binding}/{key}");

    static SslClientAuthenticationOptions TlsOptions(string host)
    {
        var trust = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            RevocationMode = X509RevocationMode.NoCheck,
        };
        trust.CustomTrustStore.ImportFromPem(Read("ca.crt"));
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            CertificateChainPolicy = trust,
            ClientCertificates = File.Exists($"{Binding}/tls.crt")
                ? [X509Certificate2.CreateFromPem(Read("tls.crt"), Read("tls.key"))]
                : null,
        };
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
