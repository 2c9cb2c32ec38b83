using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Measures the keys of slots that are about to leave a master, for about half a second, and records the large ones.
/// The next reconcile continues. The step changes nothing.
/// </summary>
/// <param name="Slots">The slots that remain to be searched.</param>
/// <param name="Progress">What has been searched so far.</param>
/// <param name="Threshold">The size from which a key is recorded.</param>
public sealed record SearchLargeKeys(
    ServerReference Source, int Shard, SlotSet Slots, KeySearch Progress, long Threshold, LargeKeyTracker Tracker)
    : IQuietRepair
{
    /// <summary>The most keys to measure in one slot, as the server lists a slot's keys in a single reply.</summary>
    const int MaxKeysPerSlot = 50_000;

    /// <summary>The keys to measure between two checks of the time.</summary>
    const int KeysPerBatch = 10_000;

    const int SlotsPerCount = 1024;

    /// <summary>A failover may be waiting for this reconcile to finish.</summary>
    static readonly TimeSpan TimeBudget = TimeSpan.FromMilliseconds(500);

    /// <summary>Measuring a key blocks the server for about a second per ten million elements.</summary>
    static readonly TimeSpan ReplyTimeout = TimeSpan.FromSeconds(5);

    static readonly RedisCommand<RedisInfo> ServerInfo = ServerCommands.Info("server");

    public IReadOnlyList<ServerReference> Servers => [Source];

    public int Stage => Stages.Reshaping;

    public StepLabel Label => new("search-large-keys", Source.Pod);

    public string Description => $"search {Source} for keys that are too large to move";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var opened = await context.OpenAsync(Source, cancellationToken);
        await using var session = opened.Session;
        if (session is null)
        {
            return StepOutcome.Skipped(opened.Reason);
        }

        var sizer = new KeySizer(SendAsync, ServerInfo.Read((await SendAsync([ServerInfo]))[0]));
        var slots = Slots.Take(SlotsPerCount);
        var queries = slots.Select(ClusterCommands.CountKeysInSlot).ToList();
        var counts = queries.Zip(await SendAsync(queries), (query, reply) => query.Read(reply));
        var rest = new Queue<(int Slot, long Keys)>(slots.Zip(counts));
        var searched = Progress.Searched;
        do
        {
            var (builder, keys) = (new SlotSetBuilder(), 0L);
            while (keys < KeysPerBatch && rest.TryDequeue(out var next))
            {
                builder.Add(next.Slot);
                keys += next.Keys;
            }

            var batch = builder.Build();
            var listed = await sizer.ListAsync(batch, MaxKeysPerSlot, keys);
            Tracker.Record([.. listed.SelectMany(slot => slot.Keys).Where(key => key.Bytes > Threshold)], Threshold);
            searched = searched.Union(batch);
            Tracker.Record(Shard, Progress with { Searched = searched });
        }
        while (rest.Count > 0 && context.Time.GetElapsedTime(start) < TimeBudget);

        return new StepOutcome(StepResult.Done, $"searched keys of {Source} before they move");

        Task<IReadOnlyList<RespValue>> SendAsync(IReadOnlyList<RedisCommand> commands) =>
            session.ExecuteAsync(commands, ReplyTimeout, cancellationToken);
    }
}
