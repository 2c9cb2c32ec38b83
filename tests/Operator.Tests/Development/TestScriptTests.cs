using Slotwise.Entities.Tests;

namespace Slotwise.Operator.Tests.Development;

/// <summary>build/test.sh, with two suites whose programs only note that they ran.</summary>
[Trait("Needs", "Linux")]
public sealed class TestScriptTests
{
    const string Program = """
        while [ "$1" != -result-xml ]; do shift; done
        name=$(basename "$2" .xml) result=Pass
        echo "$name" >> dist/ran
        [ "$name" = First ] || eval "${SECOND:-}"
        [ $result != Skip ] || printf '  Second [SKIP]\n    %s\n' "$reason"
        echo "<test name=\"Slotwise.$name\" result=\"$result\" time=\"${#name}.5\" time-rtf=\"0\" />" > "$2"
        [ $result != Fail ]
        """;

    [Theory]
    [InlineData("true", "First Second Second")]
    [InlineData("touch new-file", "First Second First Second")]
    [InlineData("echo >> build/versions.txt", "First Second First Second")]
    public async Task A_pass_counts_only_for_the_tree_that_it_ran_on(string change, string expected)
    {
        using var checkout = await CreateAsync();

        var result = await checkout.RunAsync(
            $"! SECOND=result=Fail build/test.sh test-all && {change} && build/test.sh test-all");

        Assert.True(result.ExitCode == 0, result.ToString());
        Assert.EndsWith("2 passed, 0 failed\n", result.Output);
        Assert.Equal(expected, checkout.Read("dist/ran").Trim().Replace('\n', ' '));
    }

    [Fact]
    public async Task A_whole_run_leaves_every_time_and_the_next_starts_anew()
    {
        using var checkout = await CreateAsync();

        var result = await checkout.RunAsync("build/test.sh test-all && build/test.sh test-all");

        Assert.Equal("First\nSecond\nFirst\nSecond\n", checkout.Read("dist/ran"));
        Assert.Equal("6.50\tPass\tSecond\n5.50\tPass\tFirst\n", checkout.Read("dist/tests/test-all/times.tsv"));
        Assert.Contains("6.5 s  Second\n    5.5 s  First", result.Output);
    }

    [Theory]
    [InlineData("result=Skip reason=lazy", 1, "FAILED Second: a test was skipped unexpectedly")]
    [InlineData("result=Skip reason=build/cluster.sh", 1, "FAILED Second: a test was skipped unexpectedly")]
    [InlineData("result=Skip reason=\"the kernel has no IPv6\"", 0, "Second: 0 passed, 0 failed, 1 skipped")]
    [InlineData("result=NotRun", 1, "FAILED Second: ran no test")]
    [InlineData("exit 134", 1, "FAILED Second: ended with exit code 134")]
    [InlineData("touch edited", 1, "FAILED Second: the files changed while it ran")]
    public async Task Only_what_ran_and_passed_is_a_pass(string second, int exitCode, string words)
    {
        using var checkout = await CreateAsync();

        var result = await checkout.RunAsync($"SECOND='{second}' build/test.sh test-all");

        Assert.Contains(words, result.Output);
        Assert.Equal(exitCode, result.ExitCode);
    }

    [Fact]
    public async Task A_suite_that_hangs_is_ended()
    {
        using var checkout = await CreateAsync();

        var result = await checkout.RunAsync("BOUND=1 SECOND='exec sleep 600' build/test.sh test-all");

        Assert.Contains("FAILED Second: did not end within 1 s", result.Output);
    }

    [Fact]
    public void The_scheduled_workflow_runs_every_single_suite()
    {
        var suites = from line in Repository.Read("Makefile").Split("### Single suites")[1].Split("###")[0].Split('\n')
                     where line.Contains(" ## ", StringComparison.Ordinal)
                     select line.Split(':')[0];
        var scheduled = from line in Repository.Read(".github/workflows/scheduled.yml").Split('\n')
                        where line.Contains("- make ", StringComparison.Ordinal)
                        from word in line.Split(' ')
                        select word;

        Assert.NotEmpty(suites);
        Assert.Empty(suites.Except(scheduled));
    }

    static async Task<ScratchCheckout> CreateAsync()
    {
        var checkout = await ScratchCheckout.CreateAsync();
        await checkout.WriteAsync("tests/Some/bin/Release/net11.0/Slotwise.Some", Program);
        await checkout.WriteAsync(
            "build/test/plans.sh",
            """
            describe_check() { tests Some "${BOUND:-60}"; }
            plan_test_all() { lane First Second; }
            """);
        return checkout;
    }
}
