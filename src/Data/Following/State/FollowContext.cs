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

    /// <summary>Invalidates the marks of slots that may have lost keys. See <see cref="MovedSlots"/>.</summary>
    public void ReviewMoves()
    {
        if (Target.Moves.Review(Target.Router, Status.Report, Token) is var (lineup, layout))
        {
            Status.Change(report => report with { MastersId = lineup, Layout = layout });
        }
    }
}
