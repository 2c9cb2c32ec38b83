using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>
/// Handles an exact (in-place) restore of the source. The standby keeps its old keys until that restore is complete,
/// and then catches up only while its own clients are blocked from reading.
/// </summary>
sealed class SourceRestore(FollowContext context, FeedState feed)
{
    /// <summary>
    /// How many IDs of the source's in-place restores to remember. A source master that loads an old file shows an
    /// earlier ID, which must not count as a new restore.
    /// </summary>
    const int MaxKnownRestores = 8;

    const string WaitsForFeeds = "the source was restored, and not all of its masters can be followed yet";

    const string WaitsForOperator =
        "the source was restored, and the follower waits for the operator: see the condition Restoring";

    static readonly TimeSpan ClearanceTimeout = TimeSpan.FromSeconds(30);

    /// <summary>
    /// Probes for whether the source allows reads. The follower's user may always run at least one of them, except
    /// while a restore of the source blocks clients.
    /// </summary>
    static readonly RedisCommand[] Reads = [new("PEXPIRETIME", FollowKeys.Report), new("SCAN", 0, "COUNT", 1)];

    readonly FollowerStatus _status = context.Status;

    public void AssertNotRestoring(SourceMaster master)
    {
        if (master.Info.FunctionLibraries > 0 || Libraries.MustBeListed(master.Info))
        {
            ReadMarkers(master);
        }

        if (_status.Report.LacksRestore)
        {
            AssertAllowsReads(master);
        }
    }

    /// <summary>
    /// Throws if copying now could show the standby's clients a partial restore of the source. It does not wait,
    /// because that would block the full copies of other source masters.
    /// </summary>
    public void AssertIsCleared(SourceMaster master)
    {
        AssertNotRestoring(master);
        if (!IsCleared())
        {
            throw Interrupted(WaitsForFeeds);
        }
    }

    /// <summary>
    /// Records that the source's stream shows the start of a restore. Even a restore that was seen before counts,
    /// because a shard may have loaded an old RDB file.
    /// </summary>
    public void RecordMarkerInStream(SourceMaster master)
    {
        RecordRestore();
        ReadMarkers(master);
    }

    /// <summary>
    /// After a restore of the source, waits until the operator has blocked the standby's reads, so that no client sees
    /// a partial restore. The block is only requested once the streams of all source masters are ready to continue, so
    /// a follower that waits for the user or the source does not lock clients out.
    /// </summary>
    public void AwaitClearance(SourceMaster master)
    {
        AssertNotRestoring(master);
        if (IsCleared())
        {
            return;
        }

        for (var end = context.Now + ClearanceTimeout; !IsCleared(); context.Sleep(TimeSpan.FromMilliseconds(100)))
        {
            AssertAllowsReads(master);
            var isOver = context.Now > end;
            var isRequested = _status.Report.CatchesUpSince is not null;
            var wait = Interrupted(isRequested ? WaitsForOperator : WaitsForFeeds);
            feed.RecordWait(isWaiting: true, isRequested || isOver ? wait : null);
            if (_status.CanCatchUp)
            {
                RequestReadBlock();
            }

            if (isOver)
            {
                throw wait;
            }
        }

        feed.RecordWait(isWaiting: false, problem: null);
    }

    static TransferException Interrupted(string message) => new(Failure.Interrupted, message);

    void AssertAllowsReads(SourceMaster master)
    {
        if (master.Server.Send(Reads, context.Token).All(reply => reply.IsForbidden()))
        {
            throw Interrupted($"{master.Server} refuses reads: following resumes when its restore has finished");
        }
    }

    bool IsCleared() => _status.Report is var report
        && (!report.LacksRestore || (report.CatchesUpSince is { } since && since == _status.Orders.ReadsBlockedFor));

    void RequestReadBlock()
    {
        var now = context.Now;
        _status.Change(report => report is { LacksRestore: true, CatchesUpSince: null }
            ? report with { CatchesUpSince = now, SawRestoreAt = now }
            : report);
    }

    void RecordRestore() => _status.Change(report => report with { SawRestoreAt = context.Now });

    void ReadMarkers(SourceMaster master)
    {
        var libraries = Libraries.Read(master.Server, context.Token);
        if (libraries.Codes.ContainsKey(PartialRestoreMarker.Library))
        {
            RecordRestore();
            throw Interrupted($"{master.Server} is partially restored: following resumes after its restore");
        }

        if (libraries.LastRestore is { } id)
        {
            _status.Change(report => report.KnownRestores?.Contains(id) == true ? report : report with
            {
                KnownRestores = [.. (report.KnownRestores ?? []).TakeLast(MaxKnownRestores - 1), id],

                // A source restore is ignored during the first copy, as the standby is not ready until that ends.
                SawRestoreAt = report.SyncedAt is null ? report.SawRestoreAt : context.Now,
            });
        }
    }
}
