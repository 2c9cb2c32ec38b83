using Slotwise.Data.Backups;
using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>Follows one master of the source on a thread of its own: it resumes, or copies, or scans.</summary>
sealed class Feed : IDisposable
{
    static readonly TimeSpan LongestRest = TimeSpan.FromMinutes(5);
    static readonly TimeSpan MovesWithin = TimeSpan.FromSeconds(10);
    static readonly TimeSpan SeeksReplicaEvery = TimeSpan.FromSeconds(10);

    readonly CancellationTokenSource _stop;
    readonly CancellationToken _token;
    readonly long _spoolBytes;
    ReplicationLink? _link;
    (long Applied, long Known) _offsets;
    Task<bool>? _seeking;
    (int? Slot, DateTimeOffset Since) _open;
    int _failures;
    int _unfinishedCopies;
    DateTimeOffset _copiedAt;

    public Feed(FollowBoard board, SourceShard shard, long spoolBytes, CancellationToken token)
    {
        (Board, Shard, _spoolBytes) = (board, shard, spoolBytes);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(token);
        _token = _stop.Token;
        Running = Workers.Start(Run);
    }

    public FollowBoard Board { get; }

    public SourceShard Shard { get; set; }

    public Task Running { get; }

    /// <summary>The master's process; null before the first connection.</summary>
    public string? RunId { get; private set; }

    /// <summary>The history that the feed follows now; null while it does not.</summary>
    public string? History => Problem is null or { MayPass: true } && !IsRetired ? _link?.History : null;

    public TransferException? Problem { get; private set; }

    /// <summary>Of the copy that is under way.</summary>
    public TransferProgress Progress { get; } = new();

    /// <summary>How long the last round of SCAN and DUMP took; null for a source that gives its stream.</summary>
    public TimeSpan? Round { get; private set; }

    public long LagBytes => _offsets.Known == 0 ? 0 : Math.Max(_offsets.Known, _link?.Received ?? 0) - _offsets.Applied;

    /// <summary>The master's function libraries; null until its keys are trusted.</summary>
    public Libraries? Functions { get; private set; }

    public bool NeedsCopy { get; set; }

    public bool IsRetired { get; private set; }

    /// <summary>Ends the feed, with a moment to note its place.</summary>
    public void Retire(TimeSpan within)
    {
        if (!IsRetired)
        {
            IsRetired = true;
            _stop.CancelAfter(Problem is null ? within : TimeSpan.Zero);
        }
    }

    public void NoteProgress(SourceMaster master, long applied)
    {
        var known = master.Info.MasterOffset;
        (_offsets, _failures) = ((applied, Math.Max(applied, known)), 0);
        _unfinishedCopies = applied >= known ? 0 : _unfinishedCopies;
        _open = master.OpenSlot == _open.Slot ? _open : (master.OpenSlot, SteadyClock.Now);
        Problem = _open.Slot is { } slot && SteadyClock.Now - _open.Since > MovesWithin
            ? new(Failure.Interrupted, $"slot {slot} is leaving {master.Server}, and is followed only after its move: "
                + "if that move is stuck, run redis-cli --cluster fix on the source")
            : null;
    }

    /// <summary>Seeks beside the stream, as a replica that cannot be reached costs seconds.</summary>
    public bool HasFoundReplica(SourceMaster master)
    {
        _seeking ??= Task.Run(async () =>
        {
            await Task.Delay(SeeksReplicaEvery, _token);
            using var replica = master.FindReplica(Shard.Replicas);
            return replica is not null;
        });
        return _seeking.IsCompleted && Interlocked.Exchange(ref _seeking, null).Await();
    }

    /// <summary>Comes before the feed confirms any write, as the source may end right after that.</summary>
    public void CopyFunctions(SourceMaster master)
    {
        Functions = Libraries.Read(master.Server, _token);
        try
        {
            Board.Functions.Run(Board, _token);
        }
        catch (TransferException)
        {
            // The keys go on. FollowLoop repeats the copy, and reports why it fails.
        }
    }

    public void AssertMayReplace(SourceMaster master, SlotMarks marks, SlotSet slots) =>
        Safeguards.AssertSourceHasKeys(Board, master, marks, slots, _token);

    public void Dispose() => _stop.Dispose();

    void Run()
    {
        while (!IsRetired && !_token.IsCancellationRequested)
        {
            try
            {
                Follow();
                DropLink();
            }
            catch (Exception error) when (error is TransferException or OperationCanceledException or IOException)
            {
                Problem = error as TransferException ?? new(Failure.Interrupted, error.Message);
                Progress.Begin("");
                Board.Hold(this, SlotSet.Empty);
                _token.WaitHandle.WaitOne(TimeSpan.FromSeconds(Math.Min(3, 0.1 * _failures++)));
            }
        }

        Board.Hold(this, SlotSet.Empty);
        DropLink();
    }

    void Follow()
    {
        var began = SteadyClock.Now;
        using var master = SourceMaster.Connect(Shard, _token);
        Safeguards.AssertIsAnother(Board, master, _token);
        Functions = master.Info.RunId == RunId ? Functions : null;
        RunId = master.Info.RunId;
        var (marks, slots) = (new SlotMarks(Board.Target, Board.Lineup, _token), Board.Hold(this, master.Slots));
        if (slots != master.Slots || slots.IsEmpty)
        {
            throw new TransferException(Failure.Interrupted, $"slots are on their way to {master.Server}");
        }

        marks.Load(slots);
        if ((Resume(master, marks, slots) ?? Copy(master, marks, slots, began)) is { } followed)
        {
            var place = followed.Select(slot => marks[slot]).MinBy(mark => mark.Offset)!;
            Round = null;
            new Replay(this, master, _link!, marks, followed, place, _token).Run();
            return;
        }

        // The source is busy with the scan for half of the time at most.
        var next = SteadyClock.Now.AddSeconds(Math.Max(2, Round!.Value.TotalSeconds));
        while (SteadyClock.Now < next && Board.WantedSync < began && !IsRetired)
        {
            _token.Sleep(TimeSpan.FromMilliseconds(20));
        }
    }

    /// <returns>The slots whose stream goes on; null if a copy is needed.</returns>
    SlotSet? Resume(SourceMaster master, SlotMarks marks, SlotSet slots)
    {
        master.Look();
        var proven = marks.Where(slots, mark => mark.IsProof && mark.Offset <= master.EndOf(mark.History));
        proven = proven.Intersect(master.Slots);
        if (NeedsCopy || !IsEnough(proven))
        {
            return null;
        }

        // A link that has ended is read until its end has been met.
        if (_link?.History == master.History && (_link.End is null || _link.End != Problem)
            && _link.TrySeek(proven.Min(slot => marks[slot].Offset)))
        {
            return proven;
        }

        DropLink();
        using var replica = master.FindReplica(Shard.Replicas);
        var hasAll = replica is not null && Within(replica.Info).Count >= Within(master.Info).Count;
        var server = hasAll || master.CountsReplicas() ? replica : null;
        if (Within(server?.Info ?? master.Info) is var resumed && !IsEnough(resumed))
        {
            return null;
        }

        var after = (master.History, resumed.Min(slot => marks[slot].Offset));
        return TryLink(master, server, after) ? resumed : null;

        bool IsEnough(SlotSet some) => master.IsInCluster ? some.Count * 2 > slots.Count : some.IsFull;

        SlotSet Within(RedisInfo info) => CopySources.Bytes(info, "repl_backlog_first_byte_offset") is > 0 and var first
            ? marks.Where(proven, mark => mark.Offset + 1 >= first)
            : SlotSet.Empty;
    }

    /// <returns>The slots whose stream goes on; null where the source gives none.</returns>
    SlotSet? Copy(SourceMaster master, SlotMarks marks, SlotSet slots, DateTimeOffset began)
    {
        DropLink();
        AssertMayReplace(master, marks, slots);

        // Each copy costs the source a fork.
        var rest = Math.Min(Math.Pow(2, _unfinishedCopies) - 1, LongestRest.TotalSeconds);
        if (SteadyClock.Now < _copiedAt.AddSeconds(rest))
        {
            throw Problem ?? new(Failure.Interrupted, $"{master.Server} needs one copy after the other");
        }

        var wasFull = Problem?.Reason == Failure.DoesNotFit;
        (Problem, _offsets) = (null, default);
        Progress.Begin("copying", keys: master.Info.KeyCount);
        Board.Copies.Wait(_token);
        try
        {
            if (Round is null)
            {
                Board.NoteCopy(began);
            }

            if (!marks.Where(slots, mark => mark.IsProof).IsEmpty || NeedsCopy)
            {
                Board.NoteRecopy($"the keys of {master.Server}", "its stream cannot go on where the cluster stands");
            }

            // A managed service may count replicas that nobody else can reach.
            var mayStream =
                (Round is null && !master.CountsReplicas()) || SourceCheck.AllowsStream(master.Server, _token);
            using var replica = master.FindReplica(mayStream ? Shard.Replicas : []);
            var hasStream = mayStream && TryLink(master, replica, after: null);
            (_unfinishedCopies, NeedsCopy) = (_unfinishedCopies + 1, false);
            var reading = new WholeCopy(this, master, slots, _token);
            var stale = marks.Where(slots, mark => hasStream || mark.IsProof || mark.History != master.History);
            SlotCopy.Run(Board.Target, marks, slots, stale, master.History, copy =>
            {
                if (wasFull)
                {
                    reading.MakeRoom(copy);
                }

                return hasStream ? reading.FromSnapshot(_link!, copy) : reading.ByScan(copy);
            }, _token);
        }
        catch (TransferException)
        {
            DropLink();
            throw;
        }
        finally
        {
            Board.Copies.Release();
            _copiedAt = SteadyClock.Now;
        }

        Progress.Begin("");
        if (_link is not null)
        {
            return slots.Intersect(master.Slots) is { IsEmpty: false } kept
                ? kept
                : throw new TransferException(Failure.Interrupted, $"the slots of {master.Server} have moved");
        }

        CopyFunctions(master);
        Round = SteadyClock.Now - began;
        NoteProgress(master, master.Info.MasterOffset);
        Board.NoteSynced(slots, began);
        return null;
    }

    bool TryLink(SourceMaster master, Server? replica, (string, long)? after)
    {
        if (replica is null && master.CountsReplicas())
        {
            throw new TransferException(
                Failure.SourceUnreachable,
                $"{master.Server} has {WriteBar.Directive}, and no replica that can be read: repair its replicas");
        }

        try
        {
            _link = ReplicationLink.Open(replica ?? master.Server, after, _spoolBytes, _token);
        }
        catch (TransferException error) when (error.Reason == Failure.SourceRefused)
        {
            return false;
        }

        // A master gives itself a new history when its first replica comes.
        master.Look();
        return _link is not null && (_link.History == master.History
            ? true
            : throw new TransferException(Failure.Interrupted, $"{master.Server} has failed over"));
    }

    void DropLink() => Interlocked.Exchange(ref _link, null)?.Dispose();
}
