using Slotwise.Data.Following.Applying;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.State;

/// <summary>The dependencies that every thread of a follower receives.</summary>
sealed record FollowContext(IPlatform Platform, FollowTarget Target, FollowerStatus Status, CancellationToken Token)
{
    public DateTimeOffset Now => Platform.Now;

    public void Sleep(TimeSpan time) => Platform.Sleep(time, Token);

    public SourceMaster Connect(SourceShard shard) => SourceMaster.Connect(shard, Platform, Token);

    public void CopyFunctions() => Target.CopyFunctions(Status.Feeds.Select(feed => feed.Functions), Token);

    /// <summary>
    /// Invalidates the stored offsets of target slots that may have lost keys by migrating during a failover, and saves
    /// the current masters and their slots for the next follower.
    /// </summary>
    public void ReviewMoves()
    {
        if (Target.Moves.Review(Target.Router, Status.Report, Token) is var (lineup, layout))
        {
            Status.Change(report => report with { MastersId = lineup, Layout = layout });
        }
    }
}
