using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Polls the sources of running migration jobs until one has handed over its slots, and measures their response times.
/// Servers announce neither a job's completion nor its pause. The step changes nothing.
/// </summary>
/// <param name="Interval">The time between two polls of a source.</param>
public sealed record WatchMoves(IReadOnlyList<WatchedJob> Jobs, TimeSpan Interval) : IQuietRepair
{
    /// <summary>
    /// How long one reconcile polls the running slot migration jobs at most. It is short, because a failover may be
    /// waiting for this reconcile to finish.
    /// </summary>
    static readonly TimeSpan MaxDuration = TimeSpan.FromMilliseconds(250);

    public IReadOnlyList<ServerReference> Servers => [.. Jobs.Select(job => job.Source)];

    public int Stage => Stages.Reshaping;

    public StepLabel Label => new("watch-slot-moves", Servers);

    public string Description => "watch the slot migrations";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var isAnyFinished = false;
        await Task.WhenAll(Jobs.Select(async job =>
        {
            try
            {
                await WatchAsync(job, ShouldContinue, context, cancellationToken);
            }
            finally
            {
                isAnyFinished = true;
            }
        }));
        return new StepOutcome(StepResult.Done, "watched the slot migrations");

        bool ShouldContinue() => !isAnyFinished && context.Time.GetElapsedTime(start) < MaxDuration;
    }

    async Task WatchAsync(WatchedJob job, Func<bool> shouldContinue, StepContext context, CancellationToken token)
    {
        var polledAt = context.Time.GetTimestamp();
        try
        {
            // Do not time the first poll. The source may already be in or past the pause with which a job ends, so this
            // poll cannot measure that pause.
            if (await IsFinishedAsync())
            {
                return;
            }

            while (shouldContinue())
            {
                await Task.Delay(Interval, context.Time, token);
                polledAt = context.Time.GetTimestamp();
                if (await IsFinishedAsync())
                {
                    RecordPause();
                    return;
                }
            }
        }
        catch (RedisTimeoutException)
        {
            RecordPause();
        }

        void RecordPause() => job.Size.Adjust(job.Slots, context.Time.GetElapsedTime(polledAt) + (Interval / 2));

        async Task<bool> IsFinishedAsync() =>
            (await context.ReadNodesAsync(job.Source, token)).Myself?.Slots.Overlaps(job.Slots) != true;
    }
}

/// <summary>A running slot migration job to poll.</summary>
/// <param name="Size">The source's job size, which is adjusted by the measured pause.</param>
public sealed record WatchedJob(ServerReference Source, SlotSet Slots, JobSizer Size);
