using System.Diagnostics;

namespace Slotwise.Bench.OnCluster;

/// <summary>The redis-cli of this machine, which reaches pods by their addresses.</summary>
static class RedisCli
{
    /// <returns>What it printed.</returns>
    /// <exception cref="InvalidOperationException">It failed; with what it printed.</exception>
    public static async Task<string> RunAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken)
    {
        using var cli = Process.Start(new ProcessStartInfo("redis-cli", [.. Security.CliArguments, .. arguments]) { RedirectStandardOutput = true })
            ?? throw new InvalidOperationException("redis-cli did not start");
        var output = await cli.StandardOutput.ReadToEndAsync(cancellationToken);
        await cli.WaitForExitAsync(cancellationToken);
        if (cli.ExitCode != 0)
        {
            throw new InvalidOperationException($"redis-cli {string.Join(' ', arguments)} failed:\n{output}");
        }

        return output;
    }
}
