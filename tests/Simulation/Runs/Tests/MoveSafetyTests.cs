using Slotwise.Simulation.Mutants;
using Slotwise.Testing;

namespace Slotwise.Simulation.Runs.Tests;

/// <summary>Laws 22 and 27 in worlds that scale with a large key, or while the target's replicas lag.</summary>
public sealed class MoveSafetyTests
{
    static readonly ulong Offset = (ulong)Sample.Seed;

    [Theory]
    [InlineData(0, 3)]
    [InlineData(3, 40, Traits = ["Suite", "Long"])]
    public void No_law_is_broken(int first, int seeds)
    {
        foreach (var seed in Enumerable.Range(first, seeds).Select(number => Offset + (ulong)number))
        {
            AssertLawful(Draw(seed));
        }
    }

    [Theory]
    [InlineData("overlook large keys", "law 22")]
    [InlineData("send keys ahead of a replica", "law 27")]
    [InlineData("let a job run ahead of a replica", "law 27")]
    public void The_operator_keeps_the_law_that_a_mutant_breaks(string name, string law)
    {
        var mutant = MoveMutants.All.Single(one => one.Name == name);

        Assert.StartsWith(law, SimulatedRun.Of(mutant.Case!, mutant).Violation?.Law);
        AssertLawful(mutant.Case!);
    }

    static void AssertLawful(Scenario scenario)
    {
        var result = SimulatedRun.Of(scenario);
        Assert.True(result.Violation is null, result.Violation is null ? "" : FailureText.Write(result, result));
    }

    internal static Scenario Draw(ulong seed)
    {
        var random = new Random((int)seed);
        return MoveMutants.Moving(
            seed,
            $"{Pick("memory", "volumes")} {Pick("redis:7.0", "redis:8.4", "valkey/valkey:9.1")}",
            $"at {15 + random.Next(12)} keep-large-key {Pick("hash", "string")} {random.Next(20, 500)} 40s",
            $"at 15 lag-replicas {random.Next(1, 10)}s",
            Pick(MoveMutants.ScaleIn, """at 25 patch-resource {"spec":{"shards":3}}"""));

        string Pick(params string[] choices) => choices[random.Next(choices.Length)];
    }
}
