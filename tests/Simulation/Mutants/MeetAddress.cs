using System.Globalization;
using Slotwise.Reconcilers.Objects;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis;

namespace Slotwise.Simulation.Mutants;

/// <summary>The step of a mutant: has a server greet whoever is at an address, which nobody has asked who he is.</summary>
sealed record MeetAddress(ServerReference Sender, string Address, int BusPort) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Sender];

    public StepLabel Label => new("meet-address", Sender.Pod);

    public string Description => string.Create(CultureInfo.InvariantCulture, $"have {Sender} meet {Address}");

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var answer = await context.ExecuteAsync(Sender, _ => null, [ClusterCommands.Meet(Address, ClusterPorts.Data, BusPort)], cancellationToken);
        return answer is string reason ? StepOutcome.Skipped(reason) : new StepOutcome(StepResult.Done, $"{Sender} greeted {Address}");
    }
}
