using Slotwise.Data.Backups;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

enum BaseNeed
{
    None,

    /// <summary>A new base would make replays shorter or more reliable.</summary>
    Routine,

    /// <summary>No further second is restorable until there is a new base.</summary>
    Urgent,
}

static class BaseNeeds
{
    const int QuietSeconds = 2;

    /// <param name="isMoving">Whether slots have moved recently. A fork would delay the next migration.</param>
    public static BaseNeed Of(ServerSample master, StreamChain? chain, long second, bool isMoving, ArchiveLimits limits)
    {
        if (chain is null)
        {
            // If the master has a backlog, the archiver starts reading the stream before it takes a base.
            return master.HasBacklog ? BaseNeed.None : BaseNeed.Urgent;
        }

        if (master.Second - chain.UnexplainedAt is >= 0 and < QuietSeconds)
        {
            // During a reshard by redis-cli, the next command would invalidate the base and delay the next fork.
            return BaseNeed.None;
        }

        if (chain.Bases is not [.., var last] || chain.Stale.Overlaps(master.AllSlots))
        {
            return BaseNeed.Urgent;
        }

        var lengths = (double)(chain.End - last.Offset) / Math.Max(limits.StreamBytes, 2 * last.PlainBytes);
        var days = (double)(second - last.At) / HistoryRetention.Day;
        var isDue = Math.Max(lengths, days) >= (isMoving ? 2 : 1)
            || (!isMoving && (!chain.Stale.IsEmpty || last.Server != SnapshotSources.FormatVersion(master.Info)));
        return isDue ? BaseNeed.Routine : BaseNeed.None;
    }
}
