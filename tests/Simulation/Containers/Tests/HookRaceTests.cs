using Slotwise.Simulation.Mutants;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation.Containers.Tests;

/// <summary>The laws see the race of the hooks of a master and its replica.</summary>
public sealed class HookRaceTests
{
    [Fact]
    public void Hooks_that_do_not_look_at_each_other_end_the_last_copy()
    {
        var file = Path.Combine(AppContext.BaseDirectory, "Regressions", "replicas-deleted-after-they-were-chosen.txt");
        var scenario = ScenarioText.Read(File.ReadAllText(file));

        var broken = SimulatedRun.Of(scenario, ScriptMutants.BlindHooks).Violation;

        Assert.Null(SimulatedRun.Of(scenario).Violation);
        Assert.StartsWith("law 1 ", broken?.Law, StringComparison.Ordinal);
    }
}
