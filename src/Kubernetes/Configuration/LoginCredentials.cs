namespace Slotwise.Kubernetes.Configuration;

/// <summary>Caches a login's credential until it expires or is rejected. Concurrent requests share one login.</summary>
sealed class LoginCredentials(Func<Task<(Credential Credential, DateTimeOffset? Expires)>> logInAsync, TimeProvider time) : ICredentialSource
{
    readonly Lock _lock = new();
    Task<(Credential Credential, DateTimeOffset? Expires)>? _login;

    public async ValueTask<Credential> GetAsync(CancellationToken cancellationToken)
    {
        Task<(Credential Credential, DateTimeOffset? Expires)> login;
        lock (_lock)
        {
            if (_login is null || _login.IsFaulted || (_login.IsCompletedSuccessfully && _login.Result.Expires <= time.GetUtcNow()))
            {
                _login = logInAsync();
            }

            login = _login;
        }

        return (await login.WaitAsync(cancellationToken)).Credential;
    }

    public bool Renew(Credential refused)
    {
        lock (_lock)
        {
            if (_login is { IsCompletedSuccessfully: true } && ReferenceEquals(_login.Result.Credential, refused))
            {
                _login = null;
            }

            return true;
        }
    }
}
