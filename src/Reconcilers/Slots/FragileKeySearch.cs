using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Scans a master for keys that a migration would damage, before its slots move: see <see cref="FragileKeyScanner"/>.
/// </summary>
/// <param name="Leaving">The slots that will leave the master, for any target.</param>
/// <param name="Series">The search for time series with compaction rules; null without that module.</param>
/// <param name="Streams">The search for streams with deleted pending entries; null if keys move one by one.</param>
public sealed record FragileKeySearch(
    SlotSet Owned, SlotSet Leaving, FragileKeyScanner? Series, FragileKeyScanner? Streams)
{
    public const string AvoidKeyByKey =
        "XACK the pending entries of deleted messages in that slot's streams, which make the slot move key by key";

    static readonly TimeSpan SearchAgainAfter = TimeSpan.FromSeconds(10);
    static readonly RedisCommand<RedisInfo> Calls = ServerCommands.Info("commandstats");
    static readonly RedisCommand<RedisInfo> Stats = ServerCommands.Info("stats");

    public bool HasTimeSeries => Series is not null;

    /// <summary>The search for keys with BLESS marks, which MIGRATE drops; null before Redis 8.12.</summary>
    public FragileKeyScanner? Blessed { get; init; }

    /// <summary>
    /// Returns the search for keys on this source that a slot migration would damage, such as time series with
    /// compaction rules; null if it can have none.
    /// </summary>
    public static FragileKeySearch? For(ClusterView view, Member source, SlotMoveMethod method, SlotSet leaving)
    {
        var (server, process) = (source.Server, source.Server.Info.RunId);
        var series = server.Info.Modules.Contains("timeseries")
            ? view.Cache.GetOrCompute($"series {source.Shard}", process, FragileKeyScanner.SeriesWithRules)
            : null;
        var streams = method == SlotMoveMethod.SetSlot ? null
            : view.Cache.GetOrCompute($"streams {source.Shard}", process, FragileKeyScanner.StreamsWithDeletedPending);
        var blessed = ServerVersion.Of(server.Info) is { HasBless: true }
            ? view.Cache.GetOrCompute($"blessed {source.Shard}", process, FragileKeyScanner.BlessedKeys)
            : null;
        return server.HoldsKeys && (series ?? streams ?? blessed) is not null
            ? new(server.Slots, leaving, series, streams) { Blessed = blessed }
            : null;
    }

    /// <summary>Searches the source for keys that the migration would damage, before any of them moves.</summary>
    public async Task<NarrowedMove> NarrowAsync(MoveSlots move, StepContext context, CancellationToken token)
    {
        var opened = await context.OpenAsync(move.Source.Server, token);
        await using var source = opened.Session;
        if (source is null)
        {
            return StepOutcome.Skipped(opened.Reason);
        }

        var narrowed = (Series ?? Streams) is null ? move : await NarrowByTypeAsync(move, source, context, token);
        return narrowed is MoveSlots { Method: SlotMoveMethod.SetSlot } keyByKey
            && await FindBlessedAsync(keyByKey, source, context, token) is { } outcome
            ? outcome
            : narrowed;
    }

    /// <returns>Null if the slots have no key with a BLESS mark, and otherwise the step's outcome.</returns>
    async Task<StepOutcome?> FindBlessedAsync(
        MoveSlots move, IRedisSession source, StepContext context, CancellationToken token)
    {
        var stats = Blessed is null ? [] : await source.ExecuteAsync([Stats], StepContext.ReplyTimeout, token);
        if (Blessed is null || Stats.Read(stats[0]).BlessedKeys is not > 0)
        {
            return null;
        }

        var borrow = TemporaryPermissions.Grant("+bless|scan");
        (await source.ExecuteAsync([borrow], StepContext.ReplyTimeout, token))[0].ThrowIfError();
        var slots = await Blessed.FindAsync(source, move.Slots, Owned, version: "", context.Time, token);
        await source.ExecuteAsync([TemporaryPermissions.Revoke], StepContext.ReplyTimeout, token);
        if (slots is not { IsEmpty: false })
        {
            return slots is null ? Searched(move) : null;
        }

        var message = $"no slot moves from {move.Source} to {move.Target}: keys would lose their BLESS marks, as in "
            + $"slot {slots.First()}, because they have to move key by key. Revert the change, or remove the marks "
            + "with BLESS CLEAR and set them again afterwards (BLESS SCAN 0 NO-EVICT lists them)";
        return StepOutcome.Refused(message, "WouldLoseMarks") with { RetryAfter = SearchAgainAfter };
    }

    async Task<NarrowedMove> NarrowByTypeAsync(
        MoveSlots move, IRedisSession source, StepContext context, CancellationToken token)
    {
        var counts = await source.ExecuteAsync([SimpleKeyTypes.CoverAllKeys], StepContext.ReplyTimeout, token);
        if (SimpleKeyTypes.CoverAllKeys.Read(counts[0]))
        {
            return move;
        }

        var borrow =
            TemporaryPermissions.Grant($"~* +scan +xinfo|stream +xpending +xrange{(HasTimeSeries ? " +ts.info" : "")}");
        var replies = await source.ExecuteAsync([borrow, Calls], StepContext.ReplyTimeout, token);
        replies[0].ThrowIfError();
        var calls = Calls.Read(replies[1]);
        var newRules = calls["cmdstat_ts.createrule"] ?? calls["cmdstat_TS.CREATERULE"] ?? "";

        // Time series are searched after streams, so that the list of series with compaction rules is the most up to
        // date when the slots move.
        var streams = await FindAsync(Streams, Leaving, version: "");
        var series = await FindAsync(Series, Owned, newRules);
        await source.ExecuteAsync([TemporaryPermissions.Revoke], StepContext.ReplyTimeout, token);
        if (series is { IsEmpty: false })
        {
            return Refuse(move, series);
        }

        if (series is null || streams is null)
        {
            return Searched(move);
        }

        var others = move.Slots.Except(streams);
        return others.IsEmpty ? move with { Method = SlotMoveMethod.SetSlot } : move with { Slots = others };

        async Task<SlotSet?> FindAsync(FragileKeyScanner? keys, SlotSet scope, string version) => keys is null
            ? SlotSet.Empty
            : await keys.FindAsync(source, move.Slots, scope, version, context.Time, token);
    }

    static StepOutcome Searched(MoveSlots move) =>
        new(StepResult.Done, $"searched keys of {move.Source} before they move");

    static StepOutcome Refuse(MoveSlots move, SlotSet slots)
    {
        var message = $"no slot moves from {move.Source} to {move.Target}: time series would lose their compaction "
            + $"rules, as in slot {slots.First()}. Revert the change, or delete the rules with TS.DELETERULE and "
            + $"create them again afterwards (SCAN 0 TYPE {ModuleCommands.TimeSeriesType} and TS.INFO list them)";
        return StepOutcome.Refused(message, "WouldLoseRules") with { RetryAfter = SearchAgainAfter };
    }
}

/// <summary>A move that is narrowed so that it damages no key, or the step's outcome if nothing can move now.</summary>
public union NarrowedMove(MoveSlots, StepOutcome);
