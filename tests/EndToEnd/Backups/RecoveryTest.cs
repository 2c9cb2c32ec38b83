using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;
using Slotwise.Redis;

namespace Slotwise.EndToEnd.Backups;

/// <summary>A user who types what messages print.</summary>
public abstract class RecoveryTest(KubernetesFixture kubernetes) : BackupTest(kubernetes)
{
    internal static async Task<string> SendAsync(TestCluster cluster, params string[] command) =>
        (await cluster.CliAsync(["-c", "-h", (await cluster.AddressesAsync())[0], .. command])).Output.Trim();

    /// <summary>The first group of the pattern, in a text that a terminal may have wrapped.</summary>
    internal static string Find(string pattern, object text)
    {
        var match = Regex.Match(Regex.Replace($"{text}", @"\s+", " "), pattern);
        Assert.True(match.Success, $"{pattern} is not in: {text}");
        return match.Groups[1].Value;
    }

    /// <summary>Runs a line in a shell without a terminal.</summary>
    /// <returns>All that it has printed.</returns>
    internal static async Task<string> TypeAsync(string line, int exitCode = 0)
    {
        var path = $"{Path.GetDirectoryName(KubernetesFixture.Program)}:{Environment.GetEnvironmentVariable("PATH")}";
        var result = await Command.RunAsync(
            "bash", ["-c", line], "", new Dictionary<string, string> { ["PATH"] = path }, bound: 2 * Patience);
        Assert.True(result.ExitCode == exitCode, $"{result}");
        return result.Errors + result.Output;
    }

    /// <returns>A second that has all writes so far, once it is in the store.</returns>
    internal static async Task<string> AwaitSecondAsync()
    {
        var second = HistoryTime.Format(DateTimeOffset.UtcNow.AddSeconds(1.2));

        // The manual's promise.
        await Task.Delay(TimeSpan.FromSeconds(1.2 + 10));
        return second;
    }
}
