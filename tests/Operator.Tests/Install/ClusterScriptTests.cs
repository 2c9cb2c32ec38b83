using System.Diagnostics;
using Slotwise.Entities.Tests;

namespace Slotwise.Operator.Tests.Install;

/// <summary><c>make demo</c>, <c>make cluster</c> and <c>make cluster-down</c> refuse bad input in one line, before they install, start or remove anything.</summary>
[Trait("Needs", "Linux")]
public sealed class ClusterScriptTests
{
    [Theory]
    [InlineData("cluster.sh up", "NODES", "0", "cluster: NODES=0: must be 1 to 15")]
    [InlineData("cluster.sh up", "NODES", "x", "cluster: NODES=x: must be 1 to 15")]
    [InlineData("cluster.sh up", "NAME", "a/b", "cluster: NAME=a/b: use up to 40 small letters, digits and dashes")]
    [InlineData("cluster.sh down", "NAME", "../none", "cluster: NAME=../none: use up to 40 small letters, digits and dashes")]
    [InlineData("on-cluster.sh true", "NODES", "99", "cluster: NODES=99: must be 1 to 15")]
    [InlineData("on-cluster.sh true", "PORT", "99999", "error: PORT=99999: must be 1 to 65535")]
    [InlineData("on-cluster.sh true", "KUBECONFIG", "/nonexistent", "error: KUBECONFIG=/nonexistent: there is no such file, or it cannot be read; correct it, or unset it for a cluster on this machine")]
    [InlineData("on-cluster.sh true", "KUBECONFIG", "/", "error: KUBECONFIG=/: there is no such file, or it cannot be read; correct it, or unset it for a cluster on this machine")]
    public async Task Bad_input_is_refused(string command, string name, string value, string message)
    {
        var start = new ProcessStartInfo("bash", $"build/{command}") { WorkingDirectory = Repository.Root, RedirectStandardError = true };
        foreach (var setting in (string[])["NODES", "NAME", "ADDRESSES", "PORT", "KUBECONFIG", "IMAGE"])
        {
            start.Environment.Remove(setting);
        }

        start.Environment[name] = value;
        using var process = Process.Start(start)!;
        var errors = await process.StandardError.ReadToEndAsync(TestContext.Current.CancellationToken);
        await process.WaitForExitAsync(TestContext.Current.CancellationToken);

        Assert.Equal(message, errors.TrimEnd());
        Assert.NotEqual(0, process.ExitCode);
    }
}
