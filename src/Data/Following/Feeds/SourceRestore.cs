using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>
/// An exact restore of the source. The cluster keeps the keys from before until that restore has ended, and catches up
/// only while its own clients cannot read.
/// </summary>
static class SourceRestore
{
    /// <summary>A master that came back from an old file has the trace of an earlier restore.</summary>
    const int MostKnown = 8;

    static readonly TimeSpan HiddenWithin = TimeSpan.FromSeconds(30);

    /// <summary>Every follower may run one of these, except while a restore keeps clients out.</summary>
    static readonly RedisCommand[] Reads = [new("PEXPIRETIME", FollowKeys.Report), new("SCAN", 0, "COUNT", 1)];

    /// <param name="isInStream">Whether the stream has a mark, which may be newer than the master's INFO.</param>
    public static void AssertIsOver(FollowContext context, SourceMaster master, bool isInStream = false)
    {
        if (isInStream || master.Info.FunctionLibraries > 0)
        {
            ReadMarks(context, master);
        }

        if (context.Board.Report.LacksRestore && master.Server.Send(Reads, context.Token).All(one => one.IsForbidden()))
        {
            throw new TransferException(
                Failure.Interrupted, $"{master.Server} refuses reads: following goes on when its restore has ended");
        }
    }

    /// <summary>
    /// Returns when no reader would see half a restore. It comes last before keys change, so that readers stay while
    /// the follower waits for anything else.
    /// </summary>
    public static void AwaitClearance(FollowContext context, SourceMaster master, bool isInStream = false)
    {
        AssertIsOver(context, master, isInStream);
        if (context.Board.Report.LacksRestore)
        {
            AwaitHidden(context);
        }
    }

    static void ReadMarks(FollowContext context, SourceMaster master)
    {
        var libraries = Libraries.Read(master.Server, context.Token);
        if (libraries.Codes.ContainsKey(HalfMark.Library))
        {
            context.Board.Change(report => report with { SawRestoreAt = context.Now });
            throw new TransferException(
                Failure.Interrupted, $"{master.Server} holds half a restore: following goes on when that has ended");
        }

        if (libraries.LastRestore is { } id)
        {
            context.Board.Change(report => report.KnownRestores?.Contains(id) == true ? report : report with
            {
                KnownRestores = [.. (report.KnownRestores ?? []).TakeLast(MostKnown - 1), id],

                // A first copy has no keys from before.
                SawRestoreAt = report.SyncedAt is null ? report.SawRestoreAt : context.Now,
            });
        }
    }

    static void AwaitHidden(FollowContext context)
    {
        var board = context.Board;
        var began = context.Now;
        board.Change(report => report is { LacksRestore: true, CatchesUpSince: null }
            ? report with { CatchesUpSince = began, SawRestoreAt = context.Now }
            : report);
        while (board.Report.CatchesUpSince is { } since && since != board.Orders.HiddenFor)
        {
            if (context.Now - began > HiddenWithin)
            {
                throw new TransferException(
                    Failure.Interrupted,
                    "the source was restored, and the operator has not stopped this cluster's readers yet: check that "
                    + "the operator runs, and that the cluster is not paused");
            }

            context.Sleep(TimeSpan.FromMilliseconds(100));
        }
    }
}
