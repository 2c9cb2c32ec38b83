using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Kubernetes.Configuration;

public interface ICredentialSource
{
    /// <exception cref="KubernetesConfigurationException">The file cannot be read, or the plugin failed.</exception>
    ValueTask<Credential> GetAsync(CancellationToken cancellationToken);

    /// <summary>Called after a 401, so the next call gets a newer credential. False if there can be none.</summary>
    bool Renew(Credential refused);
}

/// <summary>The value of the Authorization header, and a client certificate with its private key.</summary>
public sealed record Credential(string? Authorization, X509Certificate2? Certificate)
{
    public static readonly Credential None = new(null, null);

    /// <summary>The CA certificates that are sent after <see cref="Certificate"/>.</summary>
    public X509Certificate2Collection? Intermediates { get; init; }

    /// <summary>Omits the secrets.</summary>
    public override string ToString() => $"credential with{(Authorization is null ? "out" : "")} header, with{(Certificate is null ? "out" : "")} certificate";
}

/// <summary>A fixed token, password or certificate from the kubeconfig, which cannot be renewed.</summary>
sealed class StaticCredentials(Credential credential) : ICredentialSource
{
    public ValueTask<Credential> GetAsync(CancellationToken cancellationToken) => ValueTask.FromResult(credential);

    public bool Renew(Credential refused) => false;
}
