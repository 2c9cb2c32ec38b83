using System.CommandLine;
using System.Globalization;
using Slotwise.Simulation.Features;
using Slotwise.Simulation.Runs;

namespace Slotwise.Simulation;

/// <summary><c>steps</c>: prints the step sequences of fixed seeds, to compare them across a refactoring.</summary>
static class StepsCommand
{
    public const string Name = "steps";

    /// <summary>200 seeds, from every kind of world.</summary>
    static readonly (ulong First, int Seeds)[] Ranges =
    [
        (1, 50),
        (TlsWalk.FirstSeed, 15),
        (ExposureWalk.FirstSeed, 15),
        (AddressWalk.FirstSeed, 20),
        (FenceWalk.FirstSeed, 20),
        (FeatureWalk.FirstSeed, 56),
        (CloudWalk.FirstSeed, 24),
    ];

    public static Command Create()
    {
        var command = new Command(Name, "Prints the operator's steps in 200 worlds. A refactoring changes no line.");
        command.SetAction(_ => Print());
        return command;
    }

    static void Print()
    {
        var results = new List<RunResult>();
        Batch.Run(Ranges.SelectMany(range => ScenarioGenerator.Draw(range.First, range.Seeds)), result =>
        {
            results.Add(result);
            return true;
        });

        foreach (var result in results.OrderBy(result => result.Scenario.Seed))
        {
            // The counts also cover the watchers, which act outside of steps.
            Console.WriteLine(string.Create(
                CultureInfo.InvariantCulture,
                $"seed {result.Scenario.Seed}: {result.Steps} simulated events, "
                + $"{result.Points.Values.Sum()} writes by the operator, {result.Acknowledged} by clients"));
            foreach (var line in result.StepSequence)
            {
                Console.WriteLine($"  {line}");
            }
        }
    }
}
