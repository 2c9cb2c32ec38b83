using Slotwise.EndToEnd.Clusters;
using Slotwise.EndToEnd.Machine;

namespace Slotwise.EndToEnd.Slow;

/// <summary>Runs command lines as a user types them.</summary>
public abstract class SlowTest(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    /// <summary>Has a control character, a quote and a space, and lies in shard 0.</summary>
    protected const string LargeKey = @"{b}report\x1b\x27\x20all";

    protected const string Value = "value-of-a-customer";

    private protected TestCluster Cluster { get; set; } = null!;

    protected string Orders => $"orders -n {Cluster.Namespace}";

    /// <summary>What comes before each command line.</summary>
    protected string[] Place { get; set; } = [];

    private protected Task<CommandResult> TryAsync(string line)
    {
        var path = $"PATH={Path.GetDirectoryName(KubernetesFixture.Program)}:$PATH";
        return Command.RunAsync("env", [.. Place, "bash", "-c", $"{path}; {line}"]);
    }

    protected async Task<string> RunAsync(string line, int exitCode = 0)
    {
        var result = await TryAsync(line);
        TestContext.Current.TestOutputHelper!.WriteLine($"$ {line}\n{result.Output}{result.Errors}");
        Assert.True(result.ExitCode == exitCode, $"{result}");
        return (result.Output + result.Errors).TrimEnd();
    }

    /// <summary>Waits for a finding with all of these words, and returns the command line of its remedy.</summary>
    protected async Task<string> FindRemedyAsync(params string[] words) =>
        (await AwaitFindingAsync($"slotwise doctor {Orders}", words)).TrimEnd().Split('\n')[^1].Trim();

    protected async Task<string> AwaitFindingAsync(string line, params string[] words)
    {
        string? finding = null;
        await Eventually.SeenAsync($"a finding has {string.Join(", ", words)}", TimeSpan.FromSeconds(90), async () =>
        {
            var result = await TryAsync(line);
            Assert.DoesNotContain(Value, result.Output);
            Assert.DoesNotContain('\e', result.Output);
            finding = result.Output.Split("\n\n").FirstOrDefault(text => words.All(text.Contains));
            return finding is null ? $"{result}" : null;
        });
        TestContext.Current.TestOutputHelper!.WriteLine(finding!);
        return finding!;
    }

    protected Task WriteLargeKeyAsync() => RunAsync(
        $"slotwise cli {Orders} --escaped -- EVAL \"for i = 1, 150000 do redis.call('HSET', KEYS[1], i, ARGV[1]) end\" "
        + $"1 '{LargeKey}' {Value}{new string('x', 50)}");
}
