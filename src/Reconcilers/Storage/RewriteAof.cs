using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Storage;

/// <summary>Notes the attempt on the pod, and has its server begin a new append-only file.</summary>
public sealed record RewriteAof(ServerReference Server, ObjectReference Pod, AofRepair Note) : IRepair
{
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "persistence");

    /// <summary>None, so that a failure in every pass keeps no other step from the server.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("rewrite-aof", Server.Pod);

    public string Description => $"rewrite the append-only file of {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        await Pod.NoteAsync<V1Pod>(context.Kubernetes, AofRepair.Annotation.To(Note), cancellationToken);
        var answer = await context.ExecuteAsync(
            Server, [Info], FindObstacle, BorrowedRights.Around(ServerCommands.RewriteAof), cancellationToken);
        if (answer.Replies is [{ ErrorCode: "NOPERM" }, ..])
        {
            answer = await AskAsClientAsync(context, cancellationToken);
        }

        var done = StepOutcome.Done("RewritingAof", $"{Server} rewrites its append-only file, as its volume was full");
        return StepOutcome.Of(answer, $"{Server} does not rewrite its append-only file", done);
    }

    string? FindObstacle(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers) => Info.Read(answers[0]) switch
    {
        var info when info.RunId != Note.Process => $"{Server} has restarted",
        { IsAofWriteOk: false } => $"the volume of {Server} is full again",
        { IsAofBehind: true } => $"{Server} has begun a rewrite by itself",
        _ => null,
    };

    /// <summary>On a server of the first release, the operator can borrow no right. Clients have all there.</summary>
    async Task<(IReadOnlyList<RespValue>? Replies, string Reason)> AskAsClientAsync(
        StepContext context, CancellationToken cancellationToken)
    {
        var (session, reason) = await context.OpenAsClientAsync(Server, cancellationToken);
        if (session is null)
        {
            return (null, reason);
        }

        await using (session)
        {
            RedisCommand[] commands = [ServerCommands.RewriteAof];
            return (await session.ExecuteAsync(commands, StepContext.AnswerTimeout, cancellationToken), "");
        }
    }
}
