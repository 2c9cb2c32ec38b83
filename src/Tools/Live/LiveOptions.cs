using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Tools.Live;

/// <summary>The namespace and kubeconfig options that locate a command's cluster.</summary>
sealed class LiveOptions
{
    readonly KubernetesOptions _kubernetes = new();

    readonly Option<string?> _namespace = new("--namespace", "-n")
    {
        Description = "The cluster's namespace [default: that of the kubeconfig's context]",
        HelpName = "NAMESPACE",
    };

    public void AddTo(Command command)
    {
        command.Add(_namespace);
        _kubernetes.AddTo(command);
    }

    /// <summary>Returns the kubeconfig options that the user gave, as kubectl arguments.</summary>
    public IEnumerable<string> GivenForKubectl(ParseResult result) => _kubernetes.Given(result);

    /// <summary>Creates the reader for the named cluster, without sending a request.</summary>
    public LiveCluster Open(ParseResult result, string name, string? namespaceOfFile = null)
    {
        var (configuration, cluster) = Locate(result, name, namespaceOfFile);
        return new LiveCluster(configuration, cluster);
    }

    /// <summary>
    /// Loads the kubeconfig and determines the cluster's namespace, without sending a request. The namespace may also
    /// come from a manifest file.
    /// </summary>
    /// <exception cref="UserErrorException">The name is empty, or the file and the command line disagree.</exception>
    public (KubernetesConfiguration Configuration, NamespacedName Cluster) Locate(ParseResult result, string name, string? namespaceOfFile = null)
    {
        var given = result.GetValue(_namespace) is { Length: > 0 } ns ? ns : null;
        if (given is not null && namespaceOfFile is not null && given != namespaceOfFile)
        {
            throw new UserErrorException($"--namespace {given}: the file says namespace {namespaceOfFile}: leave out one of them");
        }

        if (name.Length == 0)
        {
            throw new UserErrorException("NAME is empty: give the name of a RedisCluster (slotwise status lists them)");
        }

        var configuration = _kubernetes.Load(result);
        return (configuration, new NamespacedName(given ?? namespaceOfFile ?? configuration.Namespace, name));
    }
}
