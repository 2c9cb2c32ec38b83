using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Forming;

/// <summary>
/// Removes nodes from the table of one server, which ignores them for 60 s. All servers are told in one pass, because
/// one that still knows a node tells the others of it when their 60 s are over.
/// </summary>
/// <param name="Server">The server that forgets.</param>
/// <param name="Nodes">The nodes to forget.</param>
/// <param name="AreForeign">
/// Whether they proved to belong to another cluster. Then they are forgotten even if they took slots.
/// </param>
public sealed record ForgetNodes(ServerReference Server, IReadOnlyList<NodeId> Nodes, bool AreForeign) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server];

    public StepLabel Label => new("forget-servers", Server.Pod);

    public string Description => $"have {Server} forget {string.Join(", ", Nodes)}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        RedisCommand[] commands = [.. Nodes.Select(ClusterCommands.Forget)];
        return StepOutcome.Of(
            await context.ExecuteAsync(Server, CheckPrecondition, commands, cancellationToken),
            $"{Server} did not forget {string.Join(", ", Nodes)}",
            StepOutcome.Done("NodesForgotten", $"{Server} forgot {string.Join(", ", Nodes)}"),
            WasForgotten);
    }

    string? CheckPrecondition(ClusterNodesTable nodes)
    {
        foreach (var id in Nodes)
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
