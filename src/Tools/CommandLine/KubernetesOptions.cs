using Slotwise.Kubernetes.Configuration;

namespace Slotwise.Tools.CommandLine;

/// <summary>The kubeconfig options of every command that uses the API server.</summary>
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

    /// <summary>Returns the user's <c>--kubeconfig</c> and <c>--context</c> as kubectl arguments.</summary>
    public IEnumerable<string> Given(ParseResult result) =>
        new[] { _kubeconfig, _context }.SelectMany(option => result.GetValue(option) is { } value ? new[] { option.Name, value } : []);

    /// <summary>Loads the kubeconfig, and records the options that selected it for suggested commands.</summary>
    public KubernetesConfiguration Load(ParseResult result)
    {
        CommandHints.GivenOptions = [.. Given(result)];
        return KubernetesConfiguration.Load(
            result.GetValue(_kubeconfig), result.GetValue(_context), TimeProvider.System);
    }
}
