using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>
/// An exact restore of the source. The cluster keeps the keys from before until that restore has ended, and catches up
/// only while its own clients cannot read.
/// </summary>
sealed class SourceRestore(FollowContext context, FeedState feed)
{
    /// <summary>A master that came back from an old file has the trace of an earlier restore.</summary>
    const int MostKnown = 8;

    const string WaitsForFeeds = "the source was restored, and not all of its masters can be followed yet";

    const string WaitsForOperator =
        "the source was restored, and the follower waits for the operator: see the condition Restoring";

    static readonly TimeSpan HiddenWithin = TimeSpan.FromSeconds(30);

    /// <summary>Every follower may run one of these, except while a restore keeps clients out.</summary>
    static readonly RedisCommand[] Reads = [new("PEXPIRETIME", FollowKeys.Report), new("SCAN", 0, "COUNT", 1)];

    readonly FollowBoard _board = context.Board;

    public void AssertIsOver(SourceMaster master)
    {
        if (master.Info.FunctionLibraries > 0 || Libraries.MustBeListed(master.Info))
        {
            ReadMarks(master);
        }

        if (_board.Report.LacksRestore)
        {
            AssertIsOpen(master);
        }
    }

    /// <summary>For a feed that must not wait, as it holds the copies of other feeds up.</summary>
    public void AssertIsCleared(SourceMaster master)
    {
        AssertIsOver(master);
        if (!IsCleared())
        {
            throw Interrupted(WaitsForFeeds);
        }
    }

    /// <summary>A known restore counts again here, as a shard may have come back from an older file.</summary>
    public void NoteMarkInStream(SourceMaster master)
    {
        Note();
        ReadMarks(master);
    }

    /// <summary>
    /// Returns when no reader would see half a restore. Readers stay until every feed has come this far, so a follower
    /// that waits for its user or its source keeps nobody out.
    /// </summary>
    public void AwaitClearance(SourceMaster master)
    {
        AssertIsOver(master);
        if (IsCleared())
        {
            return;
        }

        for (var end = context.Now + HiddenWithin; !IsCleared(); context.Sleep(TimeSpan.FromMilliseconds(100)))
        {
            AssertIsOpen(master);
            var isOver = context.Now > end;
            var isRequested = _board.Report.CatchesUpSince is not null;
            var wait = Interrupted(isRequested ? WaitsForOperator : WaitsForFeeds);
            feed.NoteWait(isWaiting: true, isRequested || isOver ? wait : null);
            if (_board.CanCatchUp)
            {
                Request();
            }

            if (isOver)
            {
                throw wait;
            }
        }

        feed.NoteWait(isWaiting: false, problem: null);
    }

    static TransferException Interrupted(string message) => new(Failure.Interrupted, message);

    void AssertIsOpen(SourceMaster master)
    {
        if (master.Server.Send(Reads, context.Token).All(reply => reply.IsForbidden()))
        {
            throw Interrupted($"{master.Server} refuses reads: following goes on when its restore has ended");
        }
    }

    bool IsCleared() => _board.Report is var report
        && (!report.LacksRestore || (report.CatchesUpSince is { } since && since == _board.Orders.HiddenFor));

    void Request()
    {
        var now = context.Now;
        _board.Change(report => report is { LacksRestore: true, CatchesUpSince: null }
            ? report with { CatchesUpSince = now, SawRestoreAt = now }
            : report);
    }

    void Note() => _board.Change(report => report with { SawRestoreAt = context.Now });

    void ReadMarks(SourceMaster master)
    {
        var libraries = Libraries.Read(master.Server, context.Token);
        if (libraries.Codes.ContainsKey(HalfMark.Library))
        {
            Note();
            throw Interrupted($"{master.Server} holds half a restore: following goes on when that has ended");
        }

        if (libraries.LastRestore is { } id)
        {
            _board.Change(report => report.KnownRestores?.Contains(id) == true ? report : report with
            {
                KnownRestores = [.. (report.KnownRestores ?? []).TakeLast(MostKnown - 1), id],

                // A first copy is partial anyway, and the cluster is not ready until its end.
                SawRestoreAt = report.SyncedAt is null ? report.SawRestoreAt : context.Now,
            });
        }
    }
}
