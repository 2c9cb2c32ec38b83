using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using k8s.Authentication;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>Logs in with the pod's service account. The cluster's own API server is never behind a proxy.</summary>
static class InCluster
{
    /// <summary>Reads the service account of this process with the library. Returns null outside a pod.</summary>
    public static k8s.KubernetesClientConfiguration? LoadServiceAccount()
    {
        try
        {
            if (!k8s.KubernetesClientConfiguration.IsInCluster())
            {
                return null;
            }

            var account = k8s.KubernetesClientConfiguration.InClusterConfig();

            // The library does not validate the address.
            account.Host = new Uri(account.Host).AbsoluteUri;
            return account;
        }
        catch (Exception error) when (error is FormatException or OverflowException or ArgumentException)
        {
            var host = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_HOST");
            var port = Environment.GetEnvironmentVariable("KUBERNETES_SERVICE_PORT");
            throw new KubernetesConfigurationException(
                $"KUBERNETES_SERVICE_HOST \"{host}\" and KUBERNETES_SERVICE_PORT \"{port}\" are not an address", error);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new KubernetesConfigurationException(
                $"the pod's service account cannot be read: {error.Message}; check its volume", error);
        }
    }

    public static bool TryRead(
        ConfigurationSources sources, [NotNullWhen(true)] out KubernetesConfiguration? configuration)
    {
        configuration = sources.LoadServiceAccount() is not { } account ? null : new KubernetesConfiguration
        {
            Server = new Uri(account.Host),
            Source = "the pod's service account",
            IsInCluster = true,
            CertificateAuthorities = account.SslCaCerts,
            Credentials = new ServiceAccountCredentials(
                account.TokenProvider,
                reopen: () => new TokenFileAuth(Path.Combine(sources.ServiceAccountDirectory, "token"))),
        };
        return configuration is not null;
    }
}
