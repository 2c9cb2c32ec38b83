using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>Looks for <see cref="FragileKeys"/> before slots leave a master.</summary>
/// <param name="Leaving">The slots that the master is to give away, to whichever target.</param>
/// <param name="Series">Null for a server without that module.</param>
/// <param name="Streams">Null where keys move one by one anyway.</param>
public sealed record MoveSearch(SlotSet Owned, SlotSet Leaving, FragileKeys? Series, FragileKeys? Streams)
{
    public const string AvoidKeyByKey =
        "XACK the pending entries of deleted messages in that slot's streams, which make the slot move key by key";

    static readonly TimeSpan SearchAgainAfter = TimeSpan.FromSeconds(10);
    static readonly RedisCommand<RedisInfo> Calls = ServerCommands.Info("commandstats");

    public bool HasTimeSeries => Series is not null;

    /// <summary>Null where no key can be harmed.</summary>
    public static MoveSearch? For(ClusterView view, Member source, SlotMoveMethod method, SlotSet leaving)
    {
        var (server, process) = (source.Server, source.Server.Info.RunId);
        var series = server.Info.Modules.Contains("timeseries")
            ? view.Lasting.GetOrDerive($"series {source.Shard}", process, FragileKeys.SeriesWithRules)
            : null;
        var streams = method == SlotMoveMethod.SetSlot ? null
            : view.Lasting.GetOrDerive($"streams {source.Shard}", process, FragileKeys.StreamsWithDeletedPending);
        return server.HoldsKeys && (series ?? streams) is not null ? new(server.Slots, leaving, series, streams) : null;
    }

    /// <returns>The move that harms no key, or else the outcome of the step.</returns>
    public async Task<(MoveSlots? Move, StepOutcome? Outcome)> NarrowAsync(
        MoveSlots move, StepContext context, CancellationToken token)
    {
        var (opened, doubt) = await context.OpenAsync(move.Source.Server, token);
        await using var source = opened;
        if (source is null)
        {
            return (null, StepOutcome.Skipped(doubt));
        }

        var counts = await source.ExecuteAsync([PlainKeys.AreAll], StepContext.AnswerTimeout, token);
        if (PlainKeys.AreAll.Read(counts[0]))
        {
            return (move, null);
        }

        var borrow =
            BorrowedRights.Borrow($"~* +scan +xinfo|stream +xpending +xrange{(HasTimeSeries ? " +ts.info" : "")}");
        var replies = await source.ExecuteAsync([borrow, Calls], StepContext.AnswerTimeout, token);
        replies[0].ThrowIfError();
        var calls = Calls.Read(replies[1]);
        var newRules = calls["cmdstat_ts.createrule"] ?? calls["cmdstat_TS.CREATERULE"] ?? "";

        // Time series come last, so that their result is the fresher one.
        var streams = await FindAsync(Streams, Leaving, version: "");
        var series = await FindAsync(Series, Owned, newRules);
        await source.ExecuteAsync([BorrowedRights.GiveBack], StepContext.AnswerTimeout, token);
        if (series is { IsEmpty: false })
        {
            return (null, Refuse(move, series));
        }

        if (series is null || streams is null)
        {
            return (null, new StepOutcome(StepResult.Done, $"searched keys of {move.Source} before they move"));
        }

        var others = move.Slots.Except(streams);
        return (others.IsEmpty ? move with { Method = SlotMoveMethod.SetSlot } : move with { Slots = others }, null);

        async Task<SlotSet?> FindAsync(FragileKeys? keys, SlotSet scope, string version) => keys is null
            ? SlotSet.Empty
            : await keys.FindAsync(source, move.Slots, scope, version, context.Time, token);
    }

    static StepOutcome Refuse(MoveSlots move, SlotSet slots)
    {
        var message = $"no slot moves from {move.Source} to {move.Target}: time series would lose their compaction "
            + $"rules, as in slot {slots.First()}. Revert the change, or delete the rules with TS.DELETERULE and "
            + $"create them again afterwards (SCAN 0 TYPE {ModuleCommands.TimeSeriesType} and TS.INFO list them)";
        return StepOutcome.Refused(message, "WouldLoseRules") with { StandsFor = SearchAgainAfter };
    }
}
