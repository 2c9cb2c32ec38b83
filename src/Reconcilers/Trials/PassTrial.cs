using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Trials;

/// <summary>
/// Ends a trial in favour of the value, if the server also takes a new connection. The operator's own connection is
/// older than the value, and may be the last one that works.
/// </summary>
/// <param name="Server">The server.</param>
/// <param name="Process">The run_id of the process that got the value.</param>
/// <param name="Passed">The note if that process answers on a new connection.</param>
/// <param name="Lapsed">The note if it does not.</param>
public sealed record PassTrial(ServerReference Server, string Process, NoteTrials Passed, NoteTrials Lapsed) : IStep
{
    static readonly RedisCommand<RedisInfo> WhoAreYou = ServerCommands.Info("server");

    /// <summary>None, as no server is changed.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("pass-canary", Server.Pod);

    public string Description => Passed.Description;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        await (await AnswersAnewAsync(context, cancellationToken) ? Passed : Lapsed)
            .ExecuteAsync(context.Kubernetes, cancellationToken);

    public void Project(ProjectedCluster cluster) => Passed.Project(cluster);

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];

    async Task<bool> AnswersAnewAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            await using var session = (await context.OpenAnewAsync(Server, cancellationToken)).Session;
            return session is not null
                && await session.ExecuteAsync([WhoAreYou], StepContext.AnswerTimeout, cancellationToken) is [var reply]
                && WhoAreYou.Read(reply).RunId == Process;
        }
        catch (RedisException)
        {
            return false;
        }
    }
}
