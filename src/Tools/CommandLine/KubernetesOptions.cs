using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Tools.CommandLine;

/// <summary>Where the API server is: options that every command which talks to it has.</summary>
sealed class KubernetesOptions
{
    readonly Option<string?> _kubeconfig = new("--kubeconfig")
    {
        Description = "The kubeconfig file [default: KUBECONFIG, ~/.kube/config, the pod's service account]",
        HelpName = "FILE",
    };

    readonly Option<string?> _context = new("--context")
    {
        Description = "The context of the kubeconfig [default: its current one]",
        HelpName = "NAME",
    };

    public void AddTo(Command command)
    {
        command.Add(_kubeconfig);
        command.Add(_context);
    }

    /// <summary>Those that were given, for a command line of kubectl.</summary>
    public IEnumerable<string> Given(ParseResult result) =>
        new[] { _kubeconfig, _context }.SelectMany(option => result.GetValue(option) is { } value ? new[] { option.Name, value } : []);

    public KubernetesConfiguration Load(ParseResult result) =>
        KubernetesConfiguration.Load(result.GetValue(_kubeconfig), result.GetValue(_context), TimeProvider.System);
}
