using System.Globalization;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Simulation.Runs;

/// <summary>
/// The steps that the operator has executed in a run. A line has no C# name and no message, so it stays the same
/// through a refactoring.
/// </summary>
sealed class StepSequence
{
    readonly List<string> _lines = [];

    public IReadOnlyList<string> Lines => _lines;

    public void Add(TimeSpan now, IStep step, StepOutcome outcome) => _lines.Add(string.Create(
        CultureInfo.InvariantCulture,
        $"{now.TotalSeconds:0.0000} {step.Label.Name} [{string.Join(' ', step.Label.Targets)}] "
        + $"{outcome.Result} {outcome.Event}"));
}
