using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Replicates one source master on its own thread, by resumed stream, full copy or SCAN.</summary>
/// <param name="copies">Limits concurrent full copies, and so their memory and the forks on the source.</param>
sealed class Feed(FollowContext context, FeedState state, SemaphoreSlim copies, long spoolBytes)
{
    static readonly TimeSpan MaxBackoff = TimeSpan.FromMinutes(5);

    readonly FollowerStatus _status = context.Status;
    readonly CancellationToken _token = context.Token;
    readonly SourceRestore _restore = new(context, state);
    bool _needsCopy;
    DateTimeOffset _copiedAt;

    public void Run()
    {
        while (!state.IsRetired && !_token.IsCancellationRequested)
        {
            try
            {
                Follow();
                state.ReplaceLink(null);
            }
            catch (Exception error) when (error is TransferException or OperationCanceledException or IOException)
            {
                var backoff = TimeSpan.FromSeconds(Math.Min(3, 0.1 * state.Failures));
                state.RecordFailure(error as TransferException ?? new(Failure.Interrupted, error.Message));
                _status.AssignSlots(state, SlotSet.Empty);
                context.Platform.Wait(backoff, _token);
            }
        }

        _status.AssignSlots(state, SlotSet.Empty);
        state.ReplaceLink(null);
    }

    void Follow()
    {
        var began = context.Now;
        using var master = context.Connect(state.Shard);
        Safeguards.AssertNoCycle(context, master);
        _restore.AssertNotRestoring(master);
        state.RecordRunId(master.Info.RunId);
        var marks = new SlotMarks(context.Target.Router, context.Target.Lineup, master.Choice, _token);
        var slots = _status.AssignSlots(state, master.Slots);
        if (slots != master.Slots || slots.IsEmpty)
        {
            throw new TransferException(Failure.Interrupted, $"slots are still moving to {master.Server}");
        }

        marks.Load(slots);
        marks.LoadCheckpoint(slots);
        if (Resume(master, marks, slots) is { } resumed)
        {
            _restore.AwaitClearance(master);
            Stream(master, marks, resumed);
            return;
        }

        Copy(master, marks, slots, began);
        if (state.Link is null)
        {
            EndRound(master, slots, began);
        }
        else
        {
            Stream(master, marks, slots.Intersect(master.Slots));
        }
    }

    void Stream(SourceMaster master, SlotMarks marks, SlotSet slots)
    {
        if (slots.IsEmpty)
        {
            throw new TransferException(Failure.Interrupted, $"the slots of {master.Server} have moved");
        }

        state.RecordRound(null);
        using var replay = new StreamReplay(context, state, master, marks, slots);
        replay.Run();
        _needsCopy = replay.NeedsCopy;
    }

    void EndRound(SourceMaster master, SlotSet slots, DateTimeOffset began)
    {
        FunctionCopy.Run(context, state, master);
        var round = context.Now - began;
        state.RecordRound(round);
        state.RecordProgress(master, master.Info.MasterOffset);
        _status.RecordSynced(master, slots, began);

        // Pause for as long as the round took, so that the source spends at most half of its time on the scan.
        var next = context.Now.AddSeconds(Math.Max(2, round.TotalSeconds));
        while (context.Now < next && _status.SyncRequestedAt < began && !state.IsRetired)
        {
            context.Sleep(TimeSpan.FromMilliseconds(20));
        }
    }

    /// <returns>The slots that can resume the source's replication stream; null if a full copy is needed.</returns>
    SlotSet? Resume(SourceMaster master, SlotMarks marks, SlotSet slots)
    {
        master.Poll();
        var resumable =
            marks.Where(slots, mark => mark.IsValid && mark.Offset <= master.LastOffsetOf(mark.ReplicationId));
        resumable = marks.FromKnownDatabase(resumable.Intersect(master.Slots));
        if (_needsCopy || !IsEnough(resumable))
        {
            return null;
        }

        // Reuse the replication connection. Even a closed one is reused, until its buffered commands are applied and
        // the reason for closing has been reported.
        if (state.Link is { } link && link.ReplicationId == master.ReplicationId
            && (link.CloseReason is null || link.CloseReason != state.Problem)
            && link.TrySeek(resumable.Min(slot => marks[slot].Offset)))
        {
            return resumable;
        }

        state.ReplaceLink(null);
        using var replica = master.FindReplica(state.Shard.Replicas);
        var hasAll = replica is not null && Within(replica.Info).Count >= Within(master.Info).Count;
        var server = hasAll || master.RequiresReplicas() ? replica : null;
        var resumed = Within(server?.Info ?? master.Info);
        if (!IsEnough(resumed))
        {
            return null;
        }

        var after = (master.ReplicationId, resumed.Min(slot => marks[slot].Offset));
        return TryLink(master, server, after) ? resumed : null;

        bool IsEnough(SlotSet some) => master.IsInCluster ? some.Count * 2 > slots.Count : some.IsFull;

        SlotSet Within(RedisInfo info) => info.Number("repl_backlog_first_byte_offset") is > 0 and var first
            ? marks.FromKnownDatabase(marks.Where(resumable, mark => mark.Offset + 1 >= first))
            : SlotSet.Empty;
    }

    /// <summary>Runs a full copy, which leaves a replication link open unless the source refuses PSYNC.</summary>
    void Copy(SourceMaster master, SlotMarks marks, SlotSet slots, DateTimeOffset began)
    {
        state.ReplaceLink(null);
        Safeguards.AssertSourceHasKeys(context, master, marks, slots);

        // Back off exponentially, because each copy makes the source fork.
        var second = TimeSpan.FromSeconds(1);
        if (context.Now < _copiedAt + Backoff.Delay(second, MaxBackoff + second, state.UnfinishedCopies) - second)
        {
            throw state.Problem ?? new(Failure.Interrupted, $"{master.Server} repeatedly needs a full copy");
        }

        _restore.AwaitClearance(master);
        var wasFull = state.Problem?.Reason == Failure.DoesNotFit;
        state.RecordCopyDue(master.KeysInDatabase);
        copies.Wait(_token);
        try
        {
            if (state.ScanDuration is null)
            {
                _status.RecordCopy(began);
            }

            if (!marks.Where(slots, mark => mark.IsValid).IsEmpty || _needsCopy)
            {
                _status.RecordRecopy(
                    $"the keys of {master.Server}", "its stream cannot resume at the cluster's offset");
            }

            CopyKeys(master, marks, slots, wasFull);
        }
        catch (TransferException)
        {
            state.ReplaceLink(null);
            throw;
        }
        finally
        {
            copies.Release();
            _copiedAt = context.Now;
        }

        state.Progress.Begin("");
    }

    void CopyKeys(SourceMaster master, SlotMarks marks, SlotSet slots, bool needsMemory)
    {
        // With min-replicas-to-write, probe PSYNC first: a managed service may set it, yet hide its replicas.
        var mayStream = (state.ScanDuration is null && !master.RequiresReplicas())
            || SourceCheck.AllowsStream(master.Server, _token);
        using var replica = master.FindReplica(mayStream ? state.Shard.Replicas : []);
        var hasStream = mayStream && TryLink(master, replica, after: null);
        state.RecordCopyBegun();

        // Check again: the source may have been restored from a backup while this copy waited for other copies.
        _restore.AssertIsCleared(master);
        _needsCopy = false;
        var fullCopy = new FullCopy(_status, state, master, slots, _token);
        var stale = marks.Where(slots, mark => hasStream || mark.IsValid || mark.ReplicationId != master.ReplicationId);
        SlotCopy.Run(context.Target.Router, marks, slots, stale, master.ReplicationId, Fill, _token);

        SlotMark? Fill(SlotCopy copy)
        {
            if (needsMemory)
            {
                fullCopy.DeleteObsoleteKeys(copy);
            }

            return hasStream ? fullCopy.FromSnapshot(state.Link!, copy) : fullCopy.ByScan(copy);
        }
    }

    bool TryLink(SourceMaster master, Server? replica, (string, long)? after)
    {
        if (replica is null && master.RequiresReplicas())
        {
            throw new TransferException(
                Failure.SourceUnreachable,
                $"{master.Server} has {ReadOnlyMarker.Directive}, and no replica that can be read: "
                + "repair its replicas");
        }

        try
        {
            state.ReplaceLink(ReplicationLink.Open(replica ?? master.Server, after, spoolBytes, _token));
        }
        catch (TransferException error) when (error.Reason == Failure.SourceRefused)
        {
            return false;
        }

        // Refresh, because a master generates a new replication ID when its first replica connects.
        master.Poll();
        if (state.Link is { } link && link.ReplicationId != master.ReplicationId)
        {
            throw master.FailedOver();
        }

        return state.Link is not null;
    }
}
