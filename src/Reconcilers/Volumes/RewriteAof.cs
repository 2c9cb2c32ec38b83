using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Volumes;

/// <summary>Records the attempt in a pod annotation, and sends BGREWRITEAOF to the pod's server.</summary>
public sealed record RewriteAof(ServerReference Server, ObjectReference Pod, AofRepair Annotation) : IRepair
{
    static readonly RedisCommand<RedisInfo> Info = ServerCommands.Info("server", "persistence");

    /// <summary>
    /// The servers that this step needs exclusively: none, so that an AOF rewrite that fails in every reconcile blocks
    /// no other step on the server.
    /// </summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("rewrite-aof", Server.Pod);

    public string Description => $"rewrite the append-only file of {Server}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        await Pod.AnnotateAsync<V1Pod>(context.Kubernetes, AofRepair.Annotation.To(Annotation), cancellationToken);
        var answer = await context.ExecuteAsync(
            Server, [Info], FindObstacle, TemporaryPermissions.Wrap(ServerCommands.RewriteAof), cancellationToken);
        var done = StepOutcome.Done("RewritingAof", $"{Server} rewrites its append-only file, as its volume was full");
        return StepOutcome.Of(answer, $"{Server} does not rewrite its append-only file", done);
    }

    string? FindObstacle(ClusterNodesTable nodes, IReadOnlyList<RespValue> answers) => Info.Read(answers[0]) switch
    {
        var info when info.RunId != Annotation.RunId => $"{Server} has restarted",
        { IsAofWriteOk: false } => $"the volume of {Server} is full again",
        { IsAofBehind: true } => $"{Server} has begun a rewrite by itself",
        _ => null,
    };
}
