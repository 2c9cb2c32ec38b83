using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Scaling;

/// <summary>
/// Servers announce neither the end of a job nor its pause. So this step asks the sources again and again until one has
/// given its slots away, and times their answers. It changes nothing.
/// </summary>
/// <param name="Interval">Between two questions to a source.</param>
public sealed record WatchMoves(IReadOnlyList<WatchedJob> Jobs, TimeSpan Interval) : IQuietRepair
{
    /// <summary>A failover may be waiting for the end of the pass.</summary>
    static readonly TimeSpan Slice = TimeSpan.FromMilliseconds(250);

    public IReadOnlyList<ServerReference> Servers => [.. Jobs.Select(job => job.Source)];

    public int Stage => Stages.Reshaping;

    public StepLabel Label => new("watch-slot-moves", Servers);

    public string Description => "watch the slot migrations";

    public async Task<StepOutcome> ExecuteAsync(StepContext context, CancellationToken cancellationToken)
    {
        var start = context.Time.GetTimestamp();
        var hasNews = false;
        await Task.WhenAll(Jobs.Select(async job =>
        {
            try
            {
                await WatchAsync(job, GoesOn, context, cancellationToken);
            }
            finally
            {
                hasNews = true;
            }
        }));
        return new StepOutcome(StepResult.Done, "watched the slot migrations");

        bool GoesOn() => !hasNews && context.Time.GetElapsedTime(start) < Slice;
    }

    async Task WatchAsync(WatchedJob job, Func<bool> goesOn, StepContext context, CancellationToken token)
    {
        var askedAt = context.Time.GetTimestamp();
        try
        {
            // This question may come in the middle of the pause, or after it, so its time says nothing.
            if (await IsOverAsync())
            {
                return;
            }

            while (goesOn())
            {
                await Task.Delay(Interval, context.Time, token);
                askedAt = context.Time.GetTimestamp();
                if (await IsOverAsync())
                {
                    NotePause();
                    return;
                }
            }
        }
        catch (RedisTimeoutException)
        {
            NotePause();
        }

        void NotePause() => job.Size.Learn(job.Slots, context.Time.GetElapsedTime(askedAt) + (Interval / 2));

        async Task<bool> IsOverAsync() =>
            (await context.ReadNodesAsync(job.Source, token)).Myself?.Slots.Overlaps(job.Slots) != true;
    }
}

/// <param name="Size">Of the source's jobs.</param>
public sealed record WatchedJob(ServerReference Source, SlotSet Slots, JobSize Size);
