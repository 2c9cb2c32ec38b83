using k8s.Authentication;

namespace Slotwise.Kubernetes.Configuration;

/// <summary>
/// The token of the pod's service account, which the library reads again every minute. The library would also keep a
/// refused token that long, so a 401 replaces its provider.
/// </summary>
sealed class ServiceAccountCredentials(ITokenProvider provider, Func<ITokenProvider> reopen) : ICredentialSource
{
    volatile ITokenProvider _provider = provider;
    volatile Credential? _last;

    /// <summary>While the file is unreadable or empty, the last token still applies.</summary>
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
