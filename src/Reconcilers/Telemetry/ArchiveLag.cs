using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Status;

namespace Slotwise.Reconcilers.Telemetry;

/// <summary>The archiver's lag: the age of the newest second that is known to be in the backup store.</summary>
/// <param name="At">When the lag was measured.</param>
public sealed record ArchiveLag(TimeSpan Length, DateTimeOffset At)
{
    /// <summary>
    /// Computes how far the archive of writes is behind now. While the archiver pod reports nothing, the lag keeps
    /// growing, even if another operator replica becomes the leader.
    /// </summary>
    /// <returns>Null while there is nothing to archive.</returns>
    public static ArchiveLag? Next(ArchiveLag? before, ClusterView view, RedisClusterStatus status)
    {
        var seen = view.Observation;
        if (!view.Spec.IsArchived || !seen.WasFormed || RestoreState.Of(view).WasLocked)
        {
            return null;
        }

        var condition = status.Conditions.First(one => one.Type == Conditions.Archiving);
        var failsSince = condition.Status == bool.TrueString ? null : condition.LastTransitionTime;
        var until = before?.At - before?.Length ?? failsSince ?? seen.At;
        var length = seen.Archiver?.Reply?.Lag ?? seen.At - until;
        return new ArchiveLag(length > TimeSpan.Zero ? length : TimeSpan.Zero, seen.At);
    }
}
