using Slotwise.Scenarios.Catalogue;

namespace Slotwise.Scenarios.Suite;

/// <summary>Which cases run.</summary>
static class Selection
{
    static readonly IReadOnlyList<ScenarioCase> Chosen = Choose();

    /// <summary>As a theory takes them.</summary>
    public static IEnumerable<TheoryDataRow<string>> Cases => Chosen.Select(one =>
        new TheoryDataRow<string>(one.ToString()) { DisableParallelization = one.Scenario.RunsAlone }
            .WithTrait("alone", $"{one.Scenario.RunsAlone}"));

    public static ScenarioCase Find(string text) => Chosen.Single(one => one.ToString() == text);

    /// <summary>
    /// Without SLOTWISE_SCENARIOS=all, which <c>make suite NAME=scenarios</c> sets, a few that stand for all; SCENARIO, SHAPE and OPERATOR leave those whose name, shape
    /// or operator has that text, or one of several with | between them.
    /// </summary>
    static List<ScenarioCase> Choose()
    {
        var all = Environment.GetEnvironmentVariable("SLOTWISE_SCENARIOS") == "all";
        return [.. AllScenarios.List.SelectMany((scenario, index) => all ? All(scenario, index) : Few(scenario))
            .Where(one => Has("SCENARIO", one.Scenario.Name) && Has("SHAPE", $"{one.Shape}, {one.StorageText}") && Has("OPERATOR", one.OperatorText))
            .OrderBy(one => one.IsOperatorKilled)];
    }

    /// <summary>In every shape; and with an operator that is killed in one of them, another one for each scenario in turn.</summary>
    static IEnumerable<ScenarioCase> All(Scenario scenario, int index) =>
        (from shape in scenario.Shapes from storage in scenario.Storage select new ScenarioCase(scenario, shape, storage, IsOperatorKilled: false))
        .Append(new ScenarioCase(scenario, scenario.Shapes[index % scenario.Shapes.Count], scenario.Storage[0], IsOperatorKilled: true));

    static IEnumerable<ScenarioCase> Few(Scenario scenario) =>
        scenario.AlwaysIn is { } shape ? [new ScenarioCase(scenario, shape, scenario.Storage[^1], IsOperatorKilled: shape == Shape.Two)] : [];

    static bool Has(string filter, string text) =>
        (Environment.GetEnvironmentVariable(filter) ?? "").Split('|').Any(part => text.Contains(part, StringComparison.OrdinalIgnoreCase));
}
