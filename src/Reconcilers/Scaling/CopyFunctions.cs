using Slotwise.Reconcilers.Projection;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Copies Redis functions to a new master with FUNCTION DUMP and RESTORE, because they do not move with slots. A master
/// that already has functions keeps its own.
/// </summary>
public sealed record CopyFunctions(MemberReference From, MemberReference To) : IStep
{
    /// <summary>
    /// The largest FUNCTION DUMP payload that is copied. Both servers and the operator hold it in memory in one piece.
    /// </summary>
    const int MaxBytes = 32 << 20;

    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(2);

    public IReadOnlyList<ServerReference> Servers => [To.Server];

    public int Stage => Stages.Reshaping;

    public StepLabel Label => new("copy-functions", To.Server.Pod);

    public string Description => $"copy functions from {From} to {To}";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var answer = await context.ExecuteAsync(
            From.Server, nodes => Precondition(nodes, From), [ServerCommands.FunctionDump], cancellationToken);
        if (answer.Replies is not { } dumps)
        {
            return StepOutcome.Skipped(answer.Reason);
        }

        var dump = ServerCommands.FunctionDump.Read(dumps[0]);
        return dump.Length <= MaxBytes
            ? await RestoreAsync(dump, context, cancellationToken)
            : StepOutcome.Refused(
                $"the functions of {From} take {dump.Length >> 20} MiB, and the operator copies at most "
                + $"{MaxBytes >> 20} MiB: load them into {To} with FUNCTION LOAD",
                "FunctionsTooLarge");
    }

    public void Project(ProjectedCluster cluster) => cluster.Change(From, To, (source, target) =>
        target.Data = target.Data with { Functions = source.Data.Functions });

    public IEnumerable<ForecastAction> Explain(ClusterView view) =>
        [this.AsConfigure("functions do not move with slots")];

    async Task<StepOutcome> RestoreAsync(byte[] dump, StepContext context, CancellationToken cancellationToken)
    {
        var opened = await context.OpenAsync(To.Server, cancellationToken);
        if (opened.Session is not { } session)
        {
            return StepOutcome.Skipped(opened.Reason);
        }

        await using var open = session;
        var answers = await session.ExecuteAsync(
            [ClusterCommands.Nodes, ServerCommands.FunctionLibraryCount], ReplyTimeout, cancellationToken);
        if (Precondition(ClusterCommands.Nodes.Read(answers[0]), To) is { } changed)
        {
            return StepOutcome.Skipped(changed);
        }

        if (ServerCommands.FunctionLibraryCount.Read(answers[1]) > 0)
        {
            return StepOutcome.Skipped($"{To} has functions already");
        }

        var restore = ServerCommands.FunctionRestore(dump);
        restore.Read((await session.ExecuteAsync([restore], ReplyTimeout, cancellationToken))[0]);
        return StepOutcome.Done("FunctionsCopied", $"copied functions from {From} to {To}");
    }

    static string? Precondition(ClusterNodesTable nodes, MemberReference server) =>
        nodes.Myself is { } myself && myself.Id == server.Id && (myself.IsMaster || !server.IsMaster)
            ? null
            : $"{server} is another server or no longer a master";
}
