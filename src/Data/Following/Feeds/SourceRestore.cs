using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>
/// An exact restore of the source. The cluster keeps the keys from before until that has ended. While it catches up,
/// its report has a <see cref="FollowReport.SawRestoreAt"/> after its <see cref="FollowReport.SyncedAt"/>.
/// </summary>
static class SourceRestore
{
    static readonly TimeSpan SavedWithin = TimeSpan.FromSeconds(10);

    /// <summary>For a new connection.</summary>
    public static void AssertIsOver(FollowContext context, SourceMaster master)
    {
        if (master.Info.FunctionLibraries > 0)
        {
            AssertIsUnmarked(context, master);
        }
    }

    /// <summary>For a mark in the stream. Returns when the restore has ended, and the saved report has it.</summary>
    public static void Announce(FollowContext context, SourceMaster master)
    {
        AssertIsUnmarked(context, master);
        var began = context.Now;
        Note(context);
        while (!(context.Board.Saved?.SawRestoreAt >= began))
        {
            if (context.Now - began > SavedWithin)
            {
                throw new TransferException(Failure.Interrupted, "the cluster does not take the follower's report");
            }

            context.Sleep(TimeSpan.FromMilliseconds(20));
        }
    }

    static void AssertIsUnmarked(FollowContext context, SourceMaster master)
    {
        if (Libraries.Read(master.Server, context.Token).Codes.ContainsKey(HalfMark.Library))
        {
            Note(context);
            throw new TransferException(
                Failure.Interrupted, $"{master.Server} holds half a restore: following goes on when that has ended");
        }
    }

    static void Note(FollowContext context) =>
        context.Board.Change(report => report with { SawRestoreAt = context.Now });
}
