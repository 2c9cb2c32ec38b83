using Slotwise.Data.Following.Applying;
using Slotwise.Data.Following.State;
using Slotwise.Data.Following.Translating;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Feeds;

/// <summary>Reads, translates and applies a master's replication stream until the link or a side fails.</summary>
sealed class StreamReplay : IDisposable
{
    const int BusyCommands = 1000;
    const int BusyBytes = 256 << 10;

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    static readonly TimeSpan ReplicaSearchInterval = TimeSpan.FromSeconds(10);

    readonly FollowContext _context;
    readonly FeedState _feed;
    readonly SourceMaster _master;
    readonly SlotMarks _marks;
    readonly SourceLog _log;
    readonly Applier _applier;
    readonly KeyRereader _rereader;
    (DateTimeOffset At, long Offset, SlotSet Slots) _checkpoint;
    DateTimeOffset _syncedAt;
    Task<bool>? _seeking;
    bool _lacksFunctions = true;

    /// <param name="slots">The slots to replicate. Their stored offsets are at or after the stream's position.</param>
    public StreamReplay(FollowContext context, FeedState feed, SourceMaster master, SlotMarks marks, SlotSet slots)
    {
        _context = context;
        _feed = feed;
        _master = master;
        _marks = marks;
        _applier = new Applier(context.Target, marks, feed.Link!.ReplicationId, slots, context.Token);
        var keys = new CommandKeys(master.Server, context.Target.QueryAnyMaster, context.Token);
        _log = new SourceLog(master, feed.Link, _applier.Position.Offset, keys, context.Platform);
        _rereader = new KeyRereader(context, marks, master);
        _checkpoint = (default, _log.Offset, slots);
    }

    /// <summary>Whether the replay stopped because some slots can only be synced by a full copy.</summary>
    public bool NeedsCopy { get; private set; }

    FollowerStatus Status => _context.Status;

    /// <summary>Replays the stream, and returns when the replication link should be reopened.</summary>
    public void Run()
    {
        TransferException? lost = null;
        _applier.AdoptReplicationId();
        try
        {
            while (!_feed.IsRetired && !_log.IsOver && Step())
            {
                _context.Token.ThrowIfCancellationRequested();
            }
        }
        catch (TransferException error) when (error.Reason == Failure.SourceUnreachable)
        {
            lost = error;
        }

        // Save the slots' offsets now: after a reconnect, the server's backlog may not reach back to older ones.
        _applier.Checkpoint();
        if ((lost ?? _log.CloseReason) is { } end)
        {
            throw end;
        }
    }

    public void Dispose() => _rereader.Dispose();

    /// <summary>Reads the next commands of the source's replication stream, and applies them to the target.</summary>
    /// <returns>Whether the replay should continue.</returns>
    bool Step()
    {
        var hasLateTtls = _context.Now - _syncedAt > Second && KeyReader.IsRedis6(_master.Info);
        var position = new LogContext(_log.Offset, _applier.Position.Database, _master.IsInCluster, hasLateTtls)
        {
            IsRedis812OrLater = _master.Server.Info.BlessedKeys is not null,
        };
        var entries = _log.Read();
        var translation = Translator.Translate(entries, position, _master.Choice);
        if (!TryRuleOutMove(translation))
        {
            return false;
        }

        Apply(translation);
        if (_log.LossError is not null)
        {
            return true;
        }

        NeedsCopy = !TryAdoptSlots();
        if (NeedsCopy)
        {
            return false;
        }

        var hasCopied = _rereader.CopyBatch(_applier.Slots);
        Confirm();
        CheckpointIfDue();
        if (hasCopied || entries.Count > BusyCommands || _log.WaitingBytes > BusyBytes)
        {
            return true;
        }

        _context.Sleep(Pause);
        return !_feed.Link!.IsAtMaster || !HasFoundReplica();
    }

    /// <summary>Drops slots that migrated off the master, so that the migration's DELs are not replayed.</summary>
    /// <returns>False if a slot may have migrated and the master is unreachable.</returns>
    bool TryRuleOutMove(Translation translation)
    {
        var mayBeMove = _master.IsInCluster && _log.Offset > _master.Info.MasterOffset && translation.MayShowMove;
        var isPollDue = _master.PolledAt < Status.SyncRequestedAt || _context.Now - _master.PolledAt > PollInterval;
        if ((mayBeMove || isPollDue) && _log.TryPoll())
        {
            _applier.KeepOnly(_master.Slots);
            return true;
        }

        return !mayBeMove;
    }

    void Apply(Translation translation)
    {
        if (translation.BeginsRestore)
        {
            var restore = new SourceRestore(_context, _feed);
            restore.RecordMarkerInStream(_master);
            restore.AwaitClearance(_master);

            // Force saving the offsets, so that a restarted follower does not see this restore begin again.
            _checkpoint = (default, _log.Offset, SlotSet.Empty);
        }

        _lacksFunctions |= translation.ChangesFunctions;
        if (translation.Writes)
        {
            Status.RecordWrite();
        }

        if (translation.ChangesKeys)
        {
            Status.RecordChange();
        }

        if (translation.WritesElsewhere)
        {
            Status.RecordShared();
        }

        foreach (var hazard in translation.Hazards)
        {
            Status.RecordHazard(hazard);
        }

        foreach (var batch in translation.Batches)
        {
            _applier.Apply(batch);
            if (batch.Sweep is { } sweep)
            {
                AssertApproved(sweep);
                _applier.Apply(sweep);
            }
        }
    }

    void AssertApproved(Sweep sweep)
    {
        if (sweep is Sweep.Unknown unknown && !_applier.SlotsHitBy(sweep).IsEmpty)
        {
            var situation = $"{_master.Server} ran {unknown.Command}, which cannot be replayed";
            Status.RequireApproval(
                Failure.UnsupportedData, new FollowObjection($"{_master.Info.RunId} {sweep.Offset}", situation));
        }
    }

    /// <summary>
    /// Starts replicating the slots that moved to this source master or lost their stored offset. Returns false if they
    /// need a full copy.
    /// </summary>
    bool TryAdoptSlots()
    {
        var others = Status.AssignSlots(_feed, _master.Slots).Except(_applier.Slots);
        if (others.IsEmpty)
        {
            return true;
        }

        _marks.Load(others);
        Safeguards.AssertSourceHasKeys(_context, _master, _marks, others);
        if (_rereader.List(others) is not { } listing)
        {
            return false;
        }

        // The unread part of the stream may select another database, except in a Redis (not Valkey) cluster.
        var hasOnlyZero = _master.IsInCluster && _master.Info["valkey_version"] is null;
        var position = _applier.Position;
        var database =
            hasOnlyZero ? 0 : listing.Offset == position.Offset ? position.Database : SlotMark.UnknownDatabase;
        _applier.AddSlots(listing.Offset, database, listing.Keys);
        Status.RecordRecopy($"slots of {_master.Server}", "they have moved there or have lost their stream offset");
        return true;
    }

    /// <summary>Records up to what time the slots are in sync. Call it once all commands read are applied.</summary>
    void Confirm()
    {
        _applier.Verify();
        if (_lacksFunctions)
        {
            FunctionCopy.Run(_context, _feed, _master);
            _lacksFunctions = false;
        }

        if (_log.ReadUntil > _syncedAt || _context.Now - Status.SyncRequestedAt < Second)
        {
            _syncedAt = _log.ReadUntil;
            Status.RecordSynced(_master, _applier.CompleteSlots, _syncedAt);
        }

        _feed.RecordProgress(_master, _applier.Position.Offset);
    }

    void CheckpointIfDue()
    {
        var backlog = _master.Info.Number("repl_backlog_size");
        var isBehind = _log.Offset - _checkpoint.Offset > Math.Min(16 << 20, backlog / 4);
        if (_context.Now - _checkpoint.At > Second && (isBehind || _applier.Slots != _checkpoint.Slots))
        {
            _applier.Checkpoint();
            _checkpoint = (_context.Now, _log.Offset, _applier.Slots);
        }
    }

    /// <summary>
    /// Whether a background search has found a source replica to stream from. It never waits for the search, as an
    /// unreachable replica blocks for seconds.
    /// </summary>
    bool HasFoundReplica()
    {
        _seeking ??= SeekReplicaAsync();
        if (!_seeking.IsCompleted)
        {
            return false;
        }

        var hasFound = _seeking.Await();
        _seeking = null;
        return hasFound;
    }

    async Task<bool> SeekReplicaAsync()
    {
        await _context.Platform.DelayAsync(ReplicaSearchInterval, _context.Token);
        using var replica = _master.FindReplica(_feed.Shard.Replicas);
        return replica is not null;
    }
}
