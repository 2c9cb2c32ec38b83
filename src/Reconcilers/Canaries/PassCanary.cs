using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>
/// Marks a canary test as passed if the server also accepts a new connection. The operator's existing connection
/// predates the value, and may be the last one that works.
/// </summary>
/// <param name="RunId">The <c>run_id</c> of the process that got the value.</param>
/// <param name="Passed">The record to write if that process responds on a new connection.</param>
/// <param name="Interrupted">The record to write if it does not.</param>
public sealed record PassCanary(ServerReference Server, string RunId, RecordCanaries Passed, RecordCanaries Interrupted)
    : IStep
{
    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");

    /// <summary>The Redis servers that this step changes: none, as it only records a test result.</summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("pass-canary", Server.Pod);

    public string Description => Passed.Description;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken) =>
        await (await AcceptsNewConnectionAsync(context, cancellationToken) ? Passed : Interrupted)
            .ExecuteAsync(context.Kubernetes, cancellationToken);

    public void Project(ProjectedCluster cluster) => Passed.Project(cluster);

    public IEnumerable<ForecastAction> Explain(ClusterView view) => [];

    async Task<bool> AcceptsNewConnectionAsync(StepContext context, CancellationToken cancellationToken)
    {
        try
        {
            await using var session = (await context.ReopenAsync(Server, cancellationToken)).Session;
            return session is not null
                && await session.ExecuteAsync([ServerInfo], StepContext.ReplyTimeout, cancellationToken) is [var reply]
                && ServerInfo.Read(reply).RunId == RunId;
        }
        catch (RedisException)
        {
            return false;
        }
    }
}
