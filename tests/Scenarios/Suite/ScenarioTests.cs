using Slotwise.EndToEnd.Clusters;

namespace Slotwise.Scenarios.Suite;

/// <summary>Cases mostly wait, so make scenarios runs two at a time, except those that need the hosts.</summary>
public sealed class ScenarioTests(KubernetesFixture kubernetes)
{
    public static IEnumerable<TheoryDataRow<string>> Cases => Selection.Cases;

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task It_heals(string what)
    {
        await using var run = await ScenarioRun.CreateAsync(kubernetes, Selection.Find(what));
        await run.RunAsync();
    }
}
