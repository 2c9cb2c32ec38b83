using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Following.Stages;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Reconcilers.WriteAccess;

namespace Slotwise.Reconcilers.Following;

/// <summary>
/// Marks a standby's master as partly restored (<see cref="PartialRestoreMarker"/>) while it copies a restore from its
/// source. Its own standbys, archiver and data files then show an incomplete restore, as those of the source do.
/// </summary>
public sealed record MarkCatchUp(ServerReference Master, string Id, long MaxMemory) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Master];

    public StepLabel Label => new("mark-catch-up", Master.Pod);

    public string Description => $"mark {Master} as copying a restore from the source";

    public static RuleResult Plan(ClusterView view)
    {
        var record = WriteState.Of(view).Current;
        if (record.CatchUp is not { Stage: CatchUpStage.Closing or CatchUpStage.Copying } catchUp)
        {
            return RuleResult.Nothing;
        }

        var id = ContentHash.Of($"{record.Run} {catchUp.Since:O}");
        return RuleResult.Of(
            [.. Observe(view).Unmarked.Select(one => new MarkCatchUp(one.Reference, id, one.Server.Info.MaxMemory))]);
    }

    public static RuleResult Await(ClusterView view)
    {
        var record = WriteState.Of(view).Current;
        var isBrief = record.CatchUp?.Stage is CatchUpStage.Closing or CatchUpStage.Opening;
        var again = TimeSpan.FromSeconds(isBrief ? 0.3 : 1);
        return Describe(view) is { } message
            ? RuleResult.Of(new Wait("Restoring", message, again) { BlocksReady = record.DeniesReads })
            : RuleResult.Nothing;
    }

    /// <summary>Returns the status message of a standby that is copying a restore from its source; else null.</summary>
    public static string? Describe(ClusterView view)
    {
        var record = WriteState.Of(view).Current;
        if (record.CatchUp is null)
        {
            return null;
        }

        var clients = record.DeniesReads ? "cannot read until that has arrived" : "still read the keys from before";
        var work = Observe(view).Obstacle is { } obstacle ? $": {obstacle}" : "";
        return $"the source was restored, and clients {clients}{work}";
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var answer = await SendAsync(PartialRestoreMarker.Begin(Id));
        if (answer.Replies?.Any(reply => reply.ErrorCode == "OOM") == true)
        {
            answer = await SendAsync(PartialRestoreMarker.BeginWhenFull(Id, $"{MaxMemory}"));
        }

        return StepOutcome.Of(answer, $"{Master} refuses the mark of a restore", new(StepResult.Done, Description));

        Task<Answer> SendAsync(RedisCommand[] commands)
        {
            RedisCommand[] allowed =
                [TemporaryPermissions.Grant("+function|load"), .. commands, TemporaryPermissions.Revoke];
            return context.ExecuteAsync(Master, _ => null, allowed, cancellationToken);
        }
    }

    static ObservedCatchUp Observe(ClusterView view) =>
        new(view, WriteState.Of(view).Current, WriteState.Of(view).IsReportFresh);
}
