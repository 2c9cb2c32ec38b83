using System.Diagnostics;
using Slotwise.Entities.Tests;

namespace Slotwise.Operator.Tests.Install;

/// <summary>build/test-all.sh, beside a Makefile whose targets only note that they ran.</summary>
public sealed class TestAllTests : IDisposable
{
    readonly string _root = Directory.CreateTempSubdirectory("slotwise-test-").FullName;

    [Fact]
    public async Task It_runs_every_suite_and_then_only_what_has_not_passed()
    {
        Directory.CreateDirectory($"{_root}/build");
        File.Copy($"{Repository.Root}/build/test-all.sh", $"{_root}/build/test-all.sh");
        await File.WriteAllTextAsync($"{_root}/Makefile", ".DEFAULT:\n\t@echo $@ >> ran; [ $@ != \"$$BROKEN\" ]\n");
        var suites = from line in Repository.Read("Makefile").Split("### Single suites")[1].Split("###")[0].Split('\n')
                     where line.Contains(" ## ", StringComparison.Ordinal)
                     select line.Split(':')[0];

        var all = await RunAsync(broken: "mutants", exitCode: 1);

        Assert.Empty(suites.Except(all));
        Assert.Equal(["mutants"], await RunAsync(broken: "", exitCode: 0));
        Assert.Equal(all, await RunAsync(broken: "", exitCode: 0));
    }

    public void Dispose() => Directory.Delete(_root, recursive: true);

    async Task<string[]> RunAsync(string broken, int exitCode)
    {
        File.Delete($"{_root}/ran");
        var start = new ProcessStartInfo("env", [$"BROKEN={broken}", "bash", $"{_root}/build/test-all.sh"])
        {
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == exitCode, output);
        return await File.ReadAllLinesAsync($"{_root}/ran");
    }
}
