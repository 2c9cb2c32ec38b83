using Slotwise.Simulation.Mutants;
using Slotwise.Testing;

namespace Slotwise.Simulation.Runs.Tests;

/// <summary>Law 22 in worlds whose master is full, and flooded with writes while a replica needs a copy.</summary>
public sealed class FullAndBusyTests
{
    const string Restart = """patch-resource {"metadata":{"annotations":{"slotwise.dev/restart":"now"}}}""";

    static readonly ulong Offset = (ulong)Sample.Seed;

    [Theory]
    [InlineData(0, 2)]
    [InlineData(2, 30, Traits = ["Suite", "Long"])]
    public void No_law_is_broken(int first, int seeds)
    {
        foreach (var seed in Enumerable.Range(first, seeds).Select(number => Offset + (ulong)number))
        {
            var result = SimulatedRun.Of(Draw(seed));

            Assert.True(result.Violation is null, result.Violation is null ? "" : FailureText.Write(result, result));
        }
    }

    [Fact]
    public void An_operator_that_overlooks_forks_breaks_the_law()
    {
        var mutant = ForkMutants.All.Single();

        Assert.StartsWith("law 22", SimulatedRun.Of(mutant.Case!, mutant).Violation?.Law);
    }

    internal static Scenario Draw(ulong seed)
    {
        var random = new Random((int)seed);
        var keys = Pick("memory", "volumes");
        var image = Pick("redis:7.0", "redis:8.8", "valkey/valkey:9.1");
        var incident = Pick(Restart, "delete-pod 0r", "evict-pod 0m", "kill-process 0r");
        return ForkMutants.FullAndBusy(
            seed,
            $"1 shards {Pick("1", "2")} replicas {keys} {image}",
            rate: (int)Math.Pow(10, 3 + (2 * random.NextDouble())),
            $"at {25 + random.Next(10)} {incident}");

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }
}
