using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>The age of the newest second that is known to be in the store.</summary>
/// <param name="At">When the lag was so long.</param>
public sealed record ArchiveLag(TimeSpan Length, DateTimeOffset At)
{
    /// <summary>Without a report it grows, and a new leader does not start it again.</summary>
    /// <returns>Null while there is nothing to archive.</returns>
    public static ArchiveLag? After(ArchiveLag? before, ClusterView view, RedisClusterStatus status)
    {
        var seen = view.Observation;
        if (!view.Spec.IsArchived || !seen.WasFormed || RestoreState.Of(view).WasClosed)
        {
            return null;
        }

        var condition = status.Conditions.First(one => one.Type == Conditions.Archiving);
        var failsSince = condition.Status == bool.TrueString ? null : condition.LastTransitionTime;
        var until = before?.At - before?.Length ?? failsSince ?? seen.At;
        var length = seen.Archiver?.Answer?.Lag ?? seen.At - until;
        return new ArchiveLag(length > TimeSpan.Zero ? length : TimeSpan.Zero, seen.At);
    }
}
