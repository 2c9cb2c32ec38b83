using Slotwise.Reconcilers.Canaries;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Simulation.Mutants;

/// <summary>Mutants that misjudge the trial of a new value.</summary>
static class CanaryMutants
{
    public static readonly Mutant PassesSilence =
        new("take silence for a pass", "a value whose server does not answer any more is noted as proven")
        {
            Plan = plan => view => Change(plan(view), step =>
                step is RecordCanaries { After.Running: { Run.IsUnresponsive: true } trial } note
                    ? note with { After = note.After.With(Passed(view, trial)) }
                    : step),
        };

    public static readonly Mutant ForgetsHarm =
        new("forget what a value did", "a trial that has ended its server counts as interrupted")
        {
            Plan = plan => view => Change(plan(view), step =>
                step is RecordCanaries { After.Tests: [.., { Failure: not null }], Before.Running: { } trial } note
                    ? note with { After = note.Before.With(trial with { Run = null }) }
                    : step),
        };

    public static IEnumerable<Mutant> All => [PassesSilence, ForgetsHarm];

    static Plan Change(Plan plan, Func<IStep, IStep> change) => plan with { Steps = [.. plan.Steps.Select(change)] };

    static CanaryTest Passed(ClusterView view, CanaryTest trial) =>
        trial with { Run = null, PassedOn = [.. view.Members.Select(NewValue.VersionOf)] };
}
