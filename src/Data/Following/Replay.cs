using Slotwise.Data.Backups;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following;

/// <summary>Applies the stream of one master to its slots, for as long as the link and both sides hold.</summary>
/// <param name="slots">The slots whose marks lie at or after <paramref name="place"/>.</param>
sealed class Replay(
    Feed feed, SourceMaster master, ReplicationLink link, SlotMarks marks, SlotSet slots, Mark place,
    CancellationToken token)
{
    static readonly TimeSpan LooksEvery = TimeSpan.FromMilliseconds(200);
    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    /// <summary>A replica that has lost its master goes on answering, and sends nothing.</summary>
    static readonly TimeSpan SilentFor = TimeSpan.FromSeconds(5);

    readonly FollowBoard _board = feed.Board;
    readonly CommandReader _reader = new(link, place.Offset);
    readonly CommandKeys _keys = new(master.Server, token);

    /// <summary>The stream has no clock, so the master's offset is noted with the time.</summary>
    readonly Queue<(DateTimeOffset At, long Offset)> _looks = [];

    SlotSet _slots = slots;
    Mark _place = place;
    (DateTimeOffset At, long Offset) _checkpoint = (default, place.Offset);
    (DateTimeOffset At, long Offset) _heard = (SteadyClock.Now, 0);
    DateTimeOffset _syncedAt;
    bool _lacksFunctions = true;

    /// <summary>Why the master is away. What has arrived is applied even so.</summary>
    TransferException? _lost;

    /// <summary>Returns when the link should be made anew.</summary>
    public void Run()
    {
        using var owed = new OwedKeys(_board.Target, marks, master, new(_board, master.Server, token), token);
        marks.Move(
            from slot in marks.Where(_slots, mark => mark.History != link.History)
            select (slot, Mark.At(link.History, marks[slot].Offset, marks[slot].Database), Enumerable.Empty<Change>()));
        try
        {
            while (!feed.IsRetired && ((_lost ?? link.End) is null || _reader.HasMore) && Step(owed))
            {
                token.ThrowIfCancellationRequested();
            }
        }
        catch (TransferException error) when (error.Reason == Failure.SourceUnreachable)
        {
            _lost = error;
        }

        // All marks, as the next server may have begun its backlog a moment ago.
        Checkpoint(slack: 0);
        if ((_lost ?? link.End) is { } end)
        {
            throw end;
        }
    }

    static SlotSet SlotsOf(StreamCommand command)
    {
        var (named, first) =
            (new SlotSetBuilder(), command.Name == "TRIMSLOTS" ? 3 : command.Name == "CLUSTER" ? 2 : 1);
        for (var at = first; command.Number(at) is { } from; at += 2)
        {
            named.Add(from, command.Number(at + 1) ?? from);
        }

        return named.Build();
    }

    bool Step(OwedKeys owed)
    {
        var batch = new Batch(master, _keys, _place.Database, isLate: SteadyClock.Now - _syncedAt > Second);
        batch.Read(_reader);
        var mayBeMove = master.IsInCluster && (batch.Deletes || batch.Last is not null)
            && _reader.Offset > master.Info.MasterOffset;
        if (_lost is null
            && (mayBeMove || master.AskedAt < _board.WantedSync || SteadyClock.Now - master.AskedAt > LooksEvery))
        {
            Look();
        }

        if (mayBeMove && _lost is not null)
        {
            return false;
        }

        Apply(batch);
        if (_lost is not null)
        {
            return true;
        }

        if (!TryTakeUp(owed))
        {
            return false;
        }

        var isBusy = owed.CopySome(_slots) || batch.Changes.Count > 1000 || link.Received - _place.Offset > 256 << 10;
        Report();
        token.Sleep(TimeSpan.FromMilliseconds(isBusy ? 0 : 10));
        return !link.IsAtMaster || isBusy || !feed.HasFoundReplica(master);
    }

    void Look()
    {
        try
        {
            master.Look();
            _slots = master.History == link.History
                ? _slots.Intersect(master.Slots)
                : throw new TransferException(Failure.Interrupted, $"{master.Server} has failed over");
        }
        catch (TransferException error)
        {
            _lost = error;
            return;
        }

        if (_looks.Count < 10_000)
        {
            _looks.Enqueue((master.AskedAt, master.Info.MasterOffset));
        }

        if (link.Received != _heard.Offset || link.Received >= master.Info.MasterOffset || link.IsFull)
        {
            _heard = (SteadyClock.Now, link.Received);
        }
        else if (SteadyClock.Now - _heard.At > SilentFor)
        {
            link.Break(new(Failure.Interrupted, $"the stream of {master.Server} stands still"));
        }
    }

    void Apply(Batch batch)
    {
        var next = Mark.At(link.History, batch.End, batch.Database);
        marks.Move(
            from change in batch.Changes
            let slot = change.Slot
            where _slots.Contains(slot) && marks[slot].Offset < change.Offset
            group change by slot into changes
            select (changes.Key, next, changes.AsEnumerable()));
        (_place, _lacksFunctions) = (next, _lacksFunctions || batch.ChangesFunctions);
        if (batch.Writes)
        {
            _board.WrittenAt = SteadyClock.Now;
        }

        foreach (var hazard in batch.AcrossSlots.Hazards)
        {
            _board.Note(hazard);
        }

        if (batch.Last is { } last)
        {
            next = Mark.At(link.History, last.Offset, batch.Database);
            ApplyToSlots(last, batch.IsLastUnknown, next);
            _place = next;
        }
    }

    void ApplyToSlots(StreamCommand command, bool isUnknown, Mark next)
    {
        var hit = marks.Where(_slots, mark => mark.Offset < command.Offset);
        hit = command.Name is "TRIMSLOTS" or "SFLUSH" or "CLUSTER" ? hit.Intersect(SlotsOf(command)) : hit;
        if (hit.IsEmpty)
        {
            return;
        }

        if (command.Name is "FLUSHALL" or "FLUSHDB")
        {
            SlotCopy.Run(_board.Target, marks, hit, stale: hit, link.History, _ => next, token);
            return;
        }

        if (isUnknown)
        {
            var situation = $"{master.Server} ran {command.Name}, which cannot be replayed";
            _board.Require(Failure.UnsupportedData, new Doubt($"{master.Info.RunId} {command.Offset}", situation));
        }

        marks.Move(hit, Mark.Copying(link.History), []);
        _slots = _slots.Except(hit);
    }

    /// <summary>Slots that came to this master, or have lost their proof. False if they need a whole copy.</summary>
    bool TryTakeUp(OwedKeys owed)
    {
        if (_board.Hold(feed, master.Slots).Except(_slots) is not { IsEmpty: false } others)
        {
            return true;
        }

        marks.Load(others);
        feed.AssertMayReplace(master, marks, others);
        if (!master.IsInCluster || owed.TakeUp(others) is not { } taken)
        {
            feed.NeedsCopy = true;
            return false;
        }

        _board.NoteRecopy($"slots of {master.Server}", "they have moved there or have lost their place");
        _slots = _slots.Union(taken);
        return true;
    }

    void Report()
    {
        marks.Verify(_slots, _board.Lineup);
        if (_lacksFunctions)
        {
            feed.CopyFunctions(master);
            _lacksFunctions = false;
        }

        var before = _syncedAt;
        while (_looks.TryPeek(out var look) && look.Offset <= _place.Offset)
        {
            _syncedAt = _looks.Dequeue().At;
        }

        if (_syncedAt > before || SteadyClock.Now - _board.WantedSync < Second)
        {
            _board.NoteSynced(_slots.Except(SlotSet.Of([.. marks.Owing])), _syncedAt);
        }

        feed.NoteProgress(master, _place.Offset);
        if (SteadyClock.Now - _checkpoint.At > Second
            && _place.Offset - _checkpoint.Offset > Math.Min(16 << 20, Backlog / 4))
        {
            Checkpoint(slack: Math.Min(8 << 20, Backlog / 8));
        }
    }

    long Backlog => CopySources.Bytes(master.Info, "repl_backlog_size");

    /// <summary>Moves the marks of slots without writes, which would else fall out of the source's backlog.</summary>
    void Checkpoint(long slack)
    {
        marks.Move(marks.Where(_slots, mark => mark.Offset < _place.Offset - slack), _place, []);
        _checkpoint = (SteadyClock.Now, _place.Offset);
    }
}
