using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>Cancels a server's slot migration jobs. The slots keep their owner.</summary>
/// <param name="Server">On Valkey the source, all of whose jobs are cancelled; on Redis either side.</param>
/// <param name="Jobs">The jobs, as this server reports them.</param>
public sealed record CancelMoves(MemberReference Server, IReadOnlyList<SlotMoveJob> Jobs) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Server.Server];

    public int Stage => Stages.Reshaping;

    public StepLabel Label => new("cancel-slot-moves", Server.Server.Pod);

    public string Description => $"cancel slot migrations of {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var tasks = Jobs.Where(job => job.Method == SlotMoveMethod.RedisTask);
        List<RedisCommand> commands = [.. tasks.Select(task => SlotJobCommands.CancelRedisTask(task.Id))];
        if (Jobs.Any(job => job.Method == SlotMoveMethod.ValkeyJob))
        {
            commands.Add(SlotJobCommands.CancelValkeyJobs);
        }

        var answer = await context.ExecuteAsync(
            Server.Server,
            nodes => nodes.Myself?.Id == Server.Id ? null : $"{Server} is another server by now",
            commands,
            cancellationToken);
        return StepOutcome.Of(
            answer,
            $"could not {Description}",
            StepOutcome.Done("MoveCancelled", $"cancelled slot migrations of {Server}"),
            IsAlreadyComplete);
    }

    /// <summary>Whether the error means that the job completed before it could be cancelled.</summary>
    static bool IsAlreadyComplete(RespValue reply) =>
        reply.ErrorText.Contains("No migrations ongoing", StringComparison.OrdinalIgnoreCase);
}
