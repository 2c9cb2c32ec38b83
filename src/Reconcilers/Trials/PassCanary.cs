using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Trials;

/// <summary>
/// Marks a canary test as passed if the server also accepts a new connection. The operator's existing connection
/// predates the value, and may be the last one that works.
/// </summary>
/// <param name="Process">The <c>run_id</c> of the process that got the value.</param>
/// <param name="Passed">The record to write if that process responds on a new connection.</param>
/// <param name="Lapsed">The record to write if it does not.</param>
public sealed record PassCanary(ServerReference Server, string Process, RecordCanaries Passed, RecordCanaries Lapsed) : IStep
{
    static readonly RedisCommand<RedisInfo> WhoAreYou = ServerCommands.Info("server");

    /// <summary>Empty, as this step changes no server.</summary>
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
