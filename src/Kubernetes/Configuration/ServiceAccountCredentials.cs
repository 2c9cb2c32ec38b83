using k8s.Authentication;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// The pod's service account token, which the library reloads every minute. The library would also cache a rejected
/// token that long, so a 401 replaces its provider.
/// </summary>
sealed class ServiceAccountCredentials(ITokenProvider provider, Func<ITokenProvider> reopen) : ICredentialSource
{
    volatile ITokenProvider _provider = provider;
    volatile Credential? _last;

    /// <summary>Falls back to the last token while the file is unreadable or empty.</summary>
    public async ValueTask<Credential> GetAsync(CancellationToken cancellationToken)
    {
        try
        {
            var header = await _provider.GetAuthenticationHeaderAsync(cancellationToken);
            return string.IsNullOrEmpty(header.Parameter)
                ? _last ?? throw new KubernetesConfigurationException("the token of the pod's service account is empty")
                : _last = new Credential(header.ToString(), Certificate: null);
        }
        catch (Exception error) when (error.GetBaseException() is IOException or UnauthorizedAccessException)
        {
            return _last ?? throw new KubernetesConfigurationException(
                $"the token of the pod's service account cannot be read: {error.GetBaseException().Message}", error);
        }
    }

    public bool Renew(Credential refused)
    {
        _provider = reopen();
        return true;
    }
}
