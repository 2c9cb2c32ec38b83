using Slotwise.Data.Following.Applying;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.State;

/// <summary>The dependencies that every thread of a follower receives.</summary>
sealed record FollowContext(IPorts Ports, FollowTarget Target, FollowBoard Board, CancellationToken Token)
{
    public DateTimeOffset Now => Ports.Now;

    public void Sleep(TimeSpan time) => Ports.Sleep(time, Token);

    public SourceMaster Connect(SourceShard shard) => SourceMaster.Connect(shard, Ports, Token);

    public void CopyFunctions() => Target.CopyFunctions(Board.Feeds.Select(feed => feed.Functions), Token);

    /// <summary>Invalidates the marks of slots that may have lost keys. See <see cref="MovedSlots"/>.</summary>
    public void ReviewMoves()
    {
        if (Target.Moves.Review(Target.Router, Board.Report, Token) is var (lineup, layout))
        {
            Board.Change(report => report with { Lineup = lineup, Layout = layout });
        }
    }
}
