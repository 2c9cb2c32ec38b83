using System.Security.Cryptography.X509Certificates;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>A token file that the kubelet rotates. It is reloaded every minute, and immediately after a 401.</summary>
sealed class TokenFileCredentials(string path, X509Certificate2? certificate, TimeProvider time) : ICredentialSource
{
    static readonly TimeSpan ReadAgainAfter = TimeSpan.FromMinutes(1);

    readonly Lock _lock = new();
    Credential? _current;
    long _readAt;

    public ValueTask<Credential> GetAsync(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            if (_current is null || time.GetElapsedTime(_readAt) >= ReadAgainAfter)
            {
                _current = Read(_current);
                _readAt = time.GetTimestamp();
            }

            return ValueTask.FromResult(_current);
        }
    }

    public bool Renew(Credential refused)
    {
        lock (_lock)
        {
            if (ReferenceEquals(_current, refused))
            {
                _current = null;
            }

            return true;
        }
    }

    // The file may be unreadable while it is being replaced. The last token is still valid then.
    Credential Read(Credential? last)
    {
        try
        {
            return File.ReadAllText(path).Trim() is { Length: > 0 } token
                ? new Credential($"Bearer {token}", certificate)
                : last ?? throw new KubernetesConfigurationException($"token file {path} is empty");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return last ?? throw new KubernetesConfigurationException($"token file {path} cannot be read: {exception.Message}", exception);
        }
    }
}
