using Slotwise.EndToEnd.Backups;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Entities.Tests;

namespace Slotwise.EndToEnd.Releases;

/// <summary>A test of what <c>make rehearsal</c> has published.</summary>
public abstract class ReleaseTest(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    protected static string Version => Variable("VERSION");

    protected static string Registry => Variable("REGISTRY");

    protected static string Files => Path.Combine(Repository.Root, $"dist/release-{Version}");

    protected static string Variable(string name) =>
        Environment.GetEnvironmentVariable(name) ?? throw new InvalidOperationException("run make rehearsal");

    protected static string[] ChartOf(string registry) =>
        [$"oci://{registry}/charts/slotwise", "--version", Version, "--plain-http"];

    /// <summary>Runs commands in a new folder; they must succeed.</summary>
    protected async Task<string> ShellAsync(string commands)
    {
        var result = await TryShellAsync(commands);
        Assert.True(result.ExitCode == 0, $"{result}");
        return result.Output.Trim();
    }

    private protected Task<CommandResult> TryShellAsync(string commands) => Command.RunAsync(
        "bash", ["-eo", "pipefail", "-c", $"cd $(mktemp -d -p {Kubernetes.Directory})\n{commands}"], "",
        new Dictionary<string, string> { ["FILES"] = Files, ["ROOT"] = Repository.Root });

    /// <summary>A namespace in a Kubernetes that has never heard of Slotwise.</summary>
    private protected async Task<Install.Release> StartEmptyAsync(string name)
    {
        var definitions = Path.Combine(Install.Release.Chart, "crds");
        await Kubernetes.KubectlAsync("delete", "--ignore-not-found", "-f", definitions);
        return new Install.Release(Kubernetes, await CreateEmptyNamespaceAsync(name));
    }
}
