using Slotwise.Kubernetes.Apply;
using Slotwise.Reconcilers.Planning;
using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;

namespace Slotwise.Reconcilers.Following;

/// <summary>
/// Gives a standby's master the <see cref="HalfMark"/> for a <see cref="CatchUp"/>. So its own standbys, its archiver
/// and its files tell of the restore as those of the source do.
/// </summary>
public sealed record MarkCatchUp(ServerReference Master, string Id, long MaxMemory) : IRepair
{
    public IReadOnlyList<ServerReference> Servers => [Master];

    public string Description => $"mark on {Master} that a restore of the source arrives";

    public static RuleResult Plan(ClusterView view)
    {
        var record = WriteState.Of(view).Now;
        if (record.CatchUp is not { } catchUp)
        {
            return RuleResult.Nothing;
        }

        var id = ContentHash.Of($"{record.Run} {catchUp.Since:O}");
        var needsMarks = catchUp.Stage is CatchUpStage.Closing or CatchUpStage.Copying;
        var steps =
            from master in needsMarks ? new CatchUpCourse(view, record).Unmarked : []
            select new MarkCatchUp(master.Reference, id, master.Server.Info.MaxMemory);
        var again = TimeSpan.FromSeconds(catchUp.Stage is CatchUpStage.Preparing or CatchUpStage.Copying ? 1 : 0.3);
        var wait = new Wait("Restoring", Describe(view)!, again) { HoldsReady = record.HidesKeys };
        return new([.. steps], [wait], []);
    }

    /// <summary>A slot move would take the masters' steps, and keep readers out for as long as it runs.</summary>
    public static Wait? FindHold(ClusterView view) => WriteState.Of(view).Now.CatchUp?.Stage == CatchUpStage.Closing
        ? new Wait("Restoring", "changes wait until the masters are marked for a restore", TimeSpan.FromSeconds(1))
        : null;

    /// <summary>Null without a catch-up.</summary>
    public static string? Describe(ClusterView view)
    {
        var record = WriteState.Of(view).Now;
        if (record.CatchUp is null)
        {
            return null;
        }

        var clients = record.HidesKeys ? "cannot read until that has arrived" : "still read the keys from before";
        var work = new CatchUpCourse(view, record).Obstacle is { } obstacle ? $": {obstacle}" : "";
        return $"the source was restored, and clients {clients}{work}";
    }

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var answer = await SendAsync(HalfMark.Begin(Id));
        if (answer.Replies?.Any(reply => reply.ErrorCode == "OOM") == true)
        {
            answer = await SendAsync(HalfMark.BeginWhenFull(Id, $"{MaxMemory}"));
        }

        return StepOutcome.Of(answer, $"{Master} refuses the mark of a restore", new(StepResult.Done, Description));

        Task<(IReadOnlyList<RespValue>? Replies, string Reason)> SendAsync(RedisCommand[] commands)
        {
            RedisCommand[] allowed = [BorrowedRights.Borrow("+function|load"), .. commands, BorrowedRights.GiveBack];
            return context.ExecuteAsync(Master, _ => null, allowed, cancellationToken);
        }
    }
}
