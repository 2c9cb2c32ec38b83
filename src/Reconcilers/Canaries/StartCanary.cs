using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Canaries;

/// <summary>Starts a canary test: records it, and then sets the value on exactly the recorded process.</summary>
/// <param name="Record">The step that records this test as the running one.</param>
/// <param name="SetValue">The step that sets the value on the canary alone.</param>
/// <param name="Generation">The generation of the RedisCluster for which a rejection remains valid.</param>
public sealed record StartCanary(RecordCanaries Record, MemberReference Server, IStep SetValue, long? Generation)
    : IStep
{
    /// <summary>The maximum length of a recorded rejection. It quotes the value, and annotations are limited.</summary>
    const int MaxRefusalLength = 1000;

    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");

    /// <summary>
    /// Empty: the step does not need its server exclusively, so a canary test blocks no repair there.
    /// </summary>
    public IReadOnlyList<ServerReference> Servers => [];

    public int Stage => Stages.Redis;

    public StepLabel Label => new("start-canary", Server.Server.Pod);

    public string Description => $"try {Test.Field} on {Server}";

    CanaryTest Test => Record.After.Running!;

    public static StartCanary Of(ClusterView view, CanaryAnnotation records, NewValue value, Member server) => new(
        RecordCanaries.Of(view, records, $"record that {server} tries {value.Field}"),
        server.MemberRef,
        value.SetOn(server),
        view.Observation.Cluster.Metadata.Generation);

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        if (await Record.ExecuteAsync(context.Kubernetes, cancellationToken)
            is { Result: not StepResult.Done } notRecorded)
        {
            return notRecorded;
        }

        var answer = await context.ExecuteAsync(Server.Server, CheckRole, [ServerInfo], cancellationToken);
        if (answer.Replies is not { } replies || ServerInfo.Read(replies[0]).RunId != Test.Run!.RunId)
        {
            var why = answer is string objection ? objection : $"{Server} has restarted";
            await AbortAsync(failure: null, context, cancellationToken);
            return StepOutcome.Skipped(why);
        }

        var outcome = await SetValue.ExecuteAsync(context, cancellationToken);
        if (outcome is
            { Result: StepResult.Refused, RetriesEveryReconcile: false, Event: { } reason, Message: var message })
        {
            message = message.Length <= MaxRefusalLength ? message : $"{message[..(MaxRefusalLength / 2)]} ... "
                + message[^(MaxRefusalLength / 2)..];
            await AbortAsync(new(reason, message, Server.Server.PodUid, Generation), context, cancellationToken);
        }

        return outcome;
    }

    public void Project(ProjectedCluster cluster)
    {
        Record.Project(cluster);
        SetValue.Project(cluster);
    }

    public IEnumerable<ForecastAction> Explain(ClusterView view) => SetValue.Explain(view);

    string? CheckRole(ClusterNodesTable nodes) =>
        !Server.IsMaster && nodes.Myself is { IsMaster: true } ? $"{Server} has become a master" : null;

    /// <summary>
    /// Records that a new setting's test ended before the server got it, so that no later crash is blamed on it.
    /// </summary>
    Task<StepOutcome> AbortAsync(
        CanaryTestFailure? failure, StepContext context, CancellationToken cancellationToken) =>
        (Record with
        {
            Before = Record.After,
            After = Record.After.With(Test with { Run = null, Failure = failure }),
        }).ExecuteAsync(context.Kubernetes, cancellationToken);
}
