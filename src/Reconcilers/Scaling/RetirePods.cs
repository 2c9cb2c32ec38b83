using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Scales a StatefulSet down, after rechecking on the servers that no data is lost with them. Roles can change without
/// any change in Kubernetes.
/// </summary>
/// <param name="Leaving">The servers to be removed that were responsive at planning time.</param>
/// <param name="MustBeEmpty">Whether the servers must hold no keys, because their entire shard is removed.</param>
public sealed record RetirePods(ChangeStatefulSet Change, IReadOnlyList<MemberReference> Leaving, bool MustBeEmpty)
    : IStep
{
    static readonly RedisCommand<RedisInfo> CountKeys = ServerCommands.Info("keyspace");

    public IReadOnlyList<ServerReference> Servers => [.. Leaving.Select(server => server.Server)];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("remove-pods", Change.Set.Name);

    public string Description => Change.Description;

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (!await context.TryLiftFencesAsync(Servers))
        {
            return StepOutcome.BlockedByFence(this);
        }

        var objections = await Task.WhenAll(Leaving.Select(server => RecheckAsync(server, context, cancellationToken)));
        return objections.FirstOrDefault(objection => objection is not null) is { } reason
            ? StepOutcome.Skipped(reason)
            : await Change.ExecuteAsync(context.Kubernetes, cancellationToken);
    }

    public void Project(ProjectedCluster cluster) => Change.Project(cluster);

    public IEnumerable<ForecastAction> Explain(ClusterView view) => Change.Explain(view);

    async Task<string?> RecheckAsync(MemberReference server, StepContext context, CancellationToken cancellationToken)
    {
        var answer = await context.ExecuteAsync(
            server.Server, nodes => Precondition(nodes, server), [CountKeys], cancellationToken);
        if (answer.Replies is not { } replies)
        {
            return answer.Reason;
        }

        return MustBeEmpty && CountKeys.Read(replies[0]).KeysByDatabase.Values.Any(keys => keys > 0)
            ? $"{server} holds keys by now"
            : null;
    }

    static string? Precondition(ClusterNodesTable nodes, MemberReference server) => nodes.Myself switch
    {
        null => $"{server} does not list itself",
        { Slots.IsEmpty: false } => $"{server} owns slots by now",
        { IsMaster: true } and ({ Importing.Count: > 0 } or { Migrating.Count: > 0 }) =>
            $"{server} has open slots by now",
        { IsMaster: true } when !server.IsMaster => $"{server} is a master by now",
        var myself => myself.Id == server.Id ? null : $"{server} is another server by now",
    };
}
