using Slotwise.Simulation.Features;
using Slotwise.Testing;

namespace Slotwise.Simulation.Runs.Tests;

public sealed class SurveyTests
{
    /// <summary>make test takes it from the commit, so that each commit runs other worlds.</summary>
    static readonly ulong Offset = (ulong)Sample.Seed;

    /// <summary>As many as fit into the time of a test run; `make simulate` runs more, and crashes at every write.</summary>
    [Theory]
    [InlineData(0UL, 8)]
    [InlineData(TlsWalk.FirstSeed, 2)]
    [InlineData(ExposureWalk.FirstSeed, 2)]
    [InlineData(AddressWalk.FirstSeed + 60, 2)]
    [InlineData(FeatureWalk.FirstSeed, FeatureWalk.Round)]
    [InlineData(FeatureWalk.FirstSeed + 80, 4 * FeatureWalk.Round, Traits = ["Suite", "Long"])]
    [InlineData(CloudWalk.FirstSeed, 14, Traits = ["Suite", "Long"])]
    [InlineData(8UL, 52, Traits = ["Suite", "Long"])]
    [InlineData(TlsWalk.FirstSeed + 2, 3, Traits = ["Suite", "Long"])]
    [InlineData(ExposureWalk.FirstSeed + 2, 13, Traits = ["Suite", "Long"])]
    [InlineData(AddressWalk.FirstSeed + 62, 13, Traits = ["Suite", "Long"])]
    [InlineData(FenceWalk.FirstSeed, 20, Traits = ["Suite", "Long"])]
    public void No_law_is_broken(ulong first, int seeds)
    {
        var survey = Survey.Of(first + Offset, seeds, enumeratesCrashes: false);

        Assert.True(survey.Failures.Count == 0, string.Join('\n', survey.Failures.OrderBy(failure => failure.Scenario.Seed).Take(3).Select(failure => FailureText.Write(failure, Shrinker.Shrink(failure)))));
        Assert.Equal(seeds, survey.Runs);
    }

    [Fact]
    public void A_shard_starts_empty_while_its_force_deleted_master_still_runs_on_a_node_that_was_cut_off()
    {
        var result = SimulatedRun.Of(ScenarioText.Read("""
            seed 1103181
            cluster 1 shards 1 replicas memory redis:7.0 2000ms
            clients 0 keys 105ms
            at 96.745 cut-host 1 14.396s
            at 98.285 delete-pod 0-0 force
            at 102.689 lose-volume 0r
            """));

        Assert.Null(result.Violation);
    }

    [Theory]
    [InlineData("")]
    [InlineData("""
        at 12 change-password password-1
        at 13 patch-resource {"spec":{"auth":{"enabled":true,"passwordSecret":{"name":"application"},"gracePeriod":"5s"},"users":[{"name":"reader","passwordSecrets":[{"name":"application"}],"rules":"~* +@read"}]}}
        at 30 change-password password-2
        at 50 patch-resource {"spec":{"auth":{"passwordSecret":null},"users":[]}}
        """)]
    [Trait("Suite", "Long")]
    public void The_operator_dies_at_every_write_of_a_scenario(string incidents)
    {
        var survey = Survey.Of([ScenarioText.Read($"seed 5\ncluster 1 shards 1 replicas memory redis:7.0 5000ms\nclients 4 keys 300ms\n{incidents}")]);

        Assert.Empty(survey.Missed);
        Assert.InRange(survey.Hit.Count, 30, 200);
        Assert.True(survey.Failures.Count == 0, string.Join('\n', survey.Failures.Take(3).Select(failure => FailureText.Write(failure, Shrinker.Shrink(failure)))));
    }
}
