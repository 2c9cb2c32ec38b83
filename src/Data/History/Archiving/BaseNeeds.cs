using Slotwise.Data.Backups;
using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

enum BaseNeed
{
    None,

    /// <summary>A new base (RDB snapshot) would make the shard's point-in-time restores faster or safer.</summary>
    Routine,

    /// <summary>No further second is restorable until the shard has a new base (RDB snapshot).</summary>
    Urgent,
}

static class BaseNeeds
{
    const int QuietSeconds = 2;

    /// <summary>Decides how urgently a shard needs a new base, the RDB snapshot that a replay starts from.</summary>
    /// <param name="isMoving">Whether slots have moved recently. A fork would delay the next migration.</param>
    public static BaseNeed Of(ServerSample master, StreamChain? chain, long second, bool isMoving, ArchiveLimits limits)
    {
        if (chain is null)
        {
            // If the master has a backlog, the archiver starts reading its stream before it takes an RDB snapshot.
            return master.HasBacklog ? BaseNeed.None : BaseNeed.Urgent;
        }

        if (master.Second - chain.UnexplainedAt is >= 0 and < QuietSeconds)
        {
            // Wait out a reshard by redis-cli: its next command would invalidate a new snapshot, and the fork backoff
            // would then delay the next one.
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
