using System.Text.RegularExpressions;
using Slotwise.EndToEnd.Clusters;

namespace Slotwise.EndToEnd.Scaling;

/// <summary>
/// One fault strikes one party in the middle of a slot move. The move must finish by itself, with all keys. CASES
/// selects cases by a regular expression, such as <c>8.8/job/source-</c>.
/// </summary>
public sealed class MoveFaultTests(KubernetesFixture kubernetes) : EndToEndTest(kubernetes)
{
    static readonly Regex Selected = new(Environment.GetEnvironmentVariable("CASES") ?? "");

    [Fact]
    [Trait("Suite", "Cluster")]
    public Task A_scale_out_finishes_after_its_target_was_cut_off() =>
        RunAsync([new MoveCase("redis:7.0", UsesJobs: false, Party.Target, Fault.Cut)]);

    [Theory]
    [Trait("Suite", "Matrix")]
    [InlineData("redis:7.0", false)]
    [InlineData("redis:8.8", false)]
    [InlineData("redis:8.8", true)]
    [InlineData("docker.io/valkey/valkey:9.1", false)]
    [InlineData("docker.io/valkey/valkey:9.1", true)]
    public Task A_move_finishes_after_any_single_fault(string image, bool usesJobs) =>
        RunAsync([.. MoveCase.All(image, usesJobs).Where(one => Selected.IsMatch($"{one}"))]);

    /// <summary>The cases share a cluster, which grows and shrinks in turn. A failed case gets no successor there.</summary>
    async Task RunAsync(IReadOnlyList<MoveCase> cases)
    {
        Kubernetes.SkipUnlessLocal("servers that can be killed, frozen and cut off");
        var output = TestContext.Current.TestOutputHelper!;
        List<MoveCase> failed = [];
        for (var remaining = new Queue<MoveCase>(cases); remaining.TryPeek(out var current);)
        {
            await using var ns = await TestNamespace.CreateAsync(Kubernetes, "move-faults", hasOperator: false);
            var cluster = await ShakenCluster.CreateAsync(ns, current.Image);
            try
            {
                while (remaining.TryDequeue(out current))
                {
                    output.WriteLine($"passed {current}: {await cluster.RunAsync(current)}");
                }
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                failed.Add(current!);
                output.WriteLine($"FAILED {current}: {cluster.Story}: {failure}\n{await ns.DescribeAsync()}");
            }
        }

        Assert.Empty(failed);
    }
}
