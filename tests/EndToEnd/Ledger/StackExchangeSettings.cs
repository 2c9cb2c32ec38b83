using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using Slotwise.EndToEnd.Clusters;
using StackExchange.Redis;

namespace Slotwise.EndToEnd.Ledger;

/// <summary>How StackExchange.Redis gets to a cluster. With TLS it verifies the root and the name of every server.</summary>
static class StackExchangeSettings
{
    public static async Task<ConfigurationOptions> ForAsync(TestCluster cluster)
    {
        var hosts = cluster.IsSecured ? await cluster.HostsAsync() : await cluster.AddressesAsync();
        var settings = ConfigurationOptions.Parse(string.Join(',', hosts.Select(host => $"{host}:{cluster.Port}")));
        if (cluster.Password is not null)
        {
            (settings.User, settings.Password) = (cluster.IsSecured ? TestCluster.DotNetApplication : "default", cluster.UsersPassword);
        }

        settings.Ssl = cluster.IsSecured;
        settings.SslClientAuthenticationOptions = host => Strict(cluster, host);
        return settings;
    }

    public static SslClientAuthenticationOptions Strict(TestCluster cluster, string host)
    {
        var policy = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        policy.CustomTrustStore.ImportFromPemFile($"{cluster.TlsFolder}/ca.crt");
        return new SslClientAuthenticationOptions
        {
            TargetHost = host,
            CertificateChainPolicy = policy,
            ClientCertificates = [X509Certificate2.CreateFromPemFile($"{cluster.TlsFolder}/tls.crt", $"{cluster.TlsFolder}/tls.key")],
        };
    }
}
