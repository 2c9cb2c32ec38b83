using Slotwise.Simulation.Runs;
using Slotwise.Testing;

namespace Slotwise.Simulation.Mutants;

/// <summary>Hundreds of seeds can miss a rare fault, so the scenario that shows each one is a test.</summary>
public sealed class RareMutantTests
{
    public static TheoryData<string> Names => [.. Sample.Of(All)];

    static string[] All =>
    [
        .. FindingSeeds.Names,
        .. CloudMutants.All.Concat(VersionMutants.All).Concat(KubernetesMutants.All)
            .Where(one => one.Case is not null).Select(one => one.Name),
    ];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_operator_keeps_the_laws_where_the_mutant_breaks_one(string name)
    {
        var mutant = MutantList.All.Single(one => one.Name == name);
        var finding = FindingSeeds.ScenariosOf(mutant)
            .FirstOrDefault(scenario => SimulatedRun.Of(scenario, mutant).Violation is not null);
        Assert.True(finding is not null, "its seed is outdated: enter the one that make mutants prints in FindingSeeds");

        var result = SimulatedRun.Of(finding);

        if (result.Violation is not null)
        {
            Assert.Fail(FailureText.Write(result, Shrinker.Shrink(result)));
        }
    }
}
