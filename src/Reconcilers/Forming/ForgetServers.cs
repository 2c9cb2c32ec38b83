using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Sends CLUSTER FORGET to one server, which then ignores these IDs for 60 s. All servers get it in one reconcile,
/// because one that still knows an ID would gossip it back to the others after their 60 s.
/// </summary>
/// <param name="AreForeign">
/// Whether the IDs belong to another cluster, and are forgotten even if they own slots.
/// </param>
public sealed record ForgetServers(ServerReference Server, IReadOnlyList<NodeId> NodeIds, bool AreForeign) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("forget-servers", Server.Pod);

    public string Description => $"have {Server} forget {string.Join(", ", NodeIds)}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        RedisCommand[] commands = [.. NodeIds.Select(ClusterCommands.Forget)];
        return StepOutcome.Of(
            await context.ExecuteAsync(Server, CheckPrecondition, commands, cancellationToken),
            $"{Server} did not forget {string.Join(", ", NodeIds)}",
            StepOutcome.Done("NodesForgotten", $"{Server} forgot {string.Join(", ", NodeIds)}"),
            WasForgotten);
    }

    string? CheckPrecondition(ClusterNodesTable nodes)
    {
        foreach (var id in NodeIds)
        {
            if (nodes.Myself is not { } myself || myself.Id == id || myself.MasterId == id)
            {
                return $"{id} is {Server} itself or its master now";
            }

            if (!AreForeign && nodes.Find(id) is { Slots.IsEmpty: false })
            {
                return $"{id} owns slots now in the view of {Server}";
            }
        }

        return null;
    }

    static bool WasForgotten(RespValue reply) =>
        reply.ErrorText.Contains("Unknown node", StringComparison.OrdinalIgnoreCase);
}
