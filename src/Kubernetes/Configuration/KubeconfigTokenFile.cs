namespace Slotwise.Kubernetes.Configuration;

/// <summary>A user's <c>tokenFile</c>, with the user's client certificate.</summary>
/// <param name="fallback">Its header, if it has one, is sent while the file cannot be read.</param>
sealed class KubeconfigTokenFile(TokenFileCredentials file, Credential fallback) : ICredentialSource
{
    Credential? _last;

    public async ValueTask<Credential> GetAsync(CancellationToken cancellationToken)
    {
        try
        {
            var token = await file.GetAsync(cancellationToken);
            _last = token;
            return token with { Intermediates = fallback.Intermediates };
        }
        catch (KubernetesConfigurationException) when (fallback.Authorization is not null)
        {
            return fallback;
        }
    }

    public bool Renew(Credential refused) =>
        _last is not { } last || last.Authorization != refused.Authorization || file.Renew(last);
}
