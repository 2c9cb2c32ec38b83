using Slotwise.Simulation.Runs;
using Slotwise.Testing;

namespace Slotwise.Simulation.Regressions;

/// <summary>Scenarios that broke a law once. The first lines of each file say what was wrong.</summary>
public sealed class RegressionTests
{
    public static TheoryData<string> Cases() =>
    [
        .. from file in Sample.Of([.. Directory.GetFiles($"{AppContext.BaseDirectory}/Regressions", "*.txt").Order()])
           select Path.GetFileNameWithoutExtension(file),
    ];

    [Theory]
    [MemberData(nameof(Cases))]
    public void What_broke_once_holds(string name)
    {
        var scenario = ScenarioText.Read(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Regressions", name + ".txt")));

        var result = SimulatedRun.Of(scenario);

        Assert.True(result.Violation is null, result.Violation is null ? "" : FailureText.Write(result, Shrinker.Shrink(result)));
    }
}
