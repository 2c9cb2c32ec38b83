using Slotwise.Tools.Live;

namespace Slotwise.Tools.Status;

/// <summary>The NAME argument and the options that select a RedisCluster and log in to it.</summary>
sealed class ClusterArgument(bool isOptional = false)
{
    readonly LiveOptions _where = new();
    readonly LoginOptions _login = new();

    readonly Argument<string> _name = new("NAME")
    {
        Description = "The name of the RedisCluster",
        Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
    };

    public LiveOptions Where => _where;

    public string NameIn(ParseResult result) => _where.Locate(result, result.GetRequiredValue(_name)).Cluster.Name;

    public void AddTo(Command command)
    {
        command.Add(_name);
        _login.AddTo(command);
        _where.AddTo(command);
    }

    public string GivenName(ParseResult result) => result.GetRequiredValue(_name);

    public bool IsNamed(ParseResult result) => result.GetValue(_name) is not null;

    public Task<string> ListAsync(ParseResult result, bool allNamespaces, bool isJson, CancellationToken token)
    {
        var (configuration, any) = _where.Locate(result, name: "*");
        return ClusterList.ReadAsync(configuration, allNamespaces ? null : any.Namespace, isJson, token);
    }

    /// <summary>
    /// Creates the cluster reader. For a user of <c>spec.users</c> given without a password, reads its Secret.
    /// </summary>
    public async Task<ClusterReader> OpenAsUserAsync(ParseResult result, CancellationToken token)
    {
        if (_login.FindUserWithoutPassword(result) is not { } user)
        {
            return await OpenAsync(result, token);
        }

        var tls = await _login.FindTlsAsync(result, token);
        var live = _where.Open(result, result.GetRequiredValue(_name));
        var secrets = new ClusterSecrets(live.Api.Client, await live.ReadResourceAsync(token), tls);
        return new ClusterReader(live) { Tls = tls, Login = await secrets.ReadLoginAsync(user, token) };
    }

    /// <summary>Creates the cluster reader, without sending a request.</summary>
    public async Task<ClusterReader> OpenAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var tls = await _login.FindTlsAsync(result, cancellationToken);
        var login = await _login.FindAsync(result, cancellationToken);
        return new ClusterReader(_where.Open(result, result.GetRequiredValue(_name))) { Tls = tls, Login = login };
    }
}
