namespace Slotwise.Tools.Status;

/// <summary>Which RedisCluster a command is about, and how it gets there.</summary>
sealed class ClusterArgument(bool isOptional = false)
{
    readonly KubernetesOptions _kubernetes = new();
    readonly LoginOptions _login = new();

    readonly Argument<string> _name = new("NAME")
    {
        Description = "The name of the RedisCluster",
        Arity = isOptional ? ArgumentArity.ZeroOrOne : ArgumentArity.ExactlyOne,
    };

    readonly Option<string?> _namespace = new("--namespace", "-n")
    {
        Description = "Its namespace. Default: that of the kubeconfig's context, or default",
        HelpName = "NAMESPACE",
    };

    public void AddTo(Command command)
    {
        command.Add(_name);
        command.Add(_namespace);
        _login.AddTo(command);
        _kubernetes.AddTo(command);
    }

    public bool IsNamed(ParseResult result) => result.GetValue(_name) is not null;

    public Task<string> ListAsync(ParseResult result, bool allNamespaces, CancellationToken cancellationToken)
    {
        var configuration = _kubernetes.Load(result);
        return ClusterList.ReadAsync(configuration, allNamespaces ? null : result.GetValue(_namespace) ?? configuration.Namespace, cancellationToken);
    }

    /// <summary>Asks nobody yet.</summary>
    public async Task<ClusterReader> OpenAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (tls, login) = (await _login.FindTlsAsync(result, cancellationToken), await _login.FindAsync(result, cancellationToken));
        return new ClusterReader(_kubernetes.Load(result), result.GetRequiredValue(_name), result.GetValue(_namespace)) { Tls = tls, Login = login };
    }
}
