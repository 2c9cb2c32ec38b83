using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.Translating;

/// <summary>
/// Translates a source's commands into changes that a cluster can apply. <see cref="Translate"/> is a pure function: it
/// does not query a server or read a clock.
/// </summary>
sealed class Translator
{
    readonly LogContext _context;
    readonly KeyChoice _choice;
    readonly List<Batch> _batches = [];
    readonly CrossSlotDetector _crossSlot = new();
    List<Change> _changes = [];
    long _offset;
    int _database;
    bool _isInTransaction;
    bool _writes;
    bool _writesElsewhere;
    bool _changesFunctions;
    bool _beginsRestore;

    Translator(LogContext context, KeyChoice choice)
    {
        _choice = choice;
        _context = context;
        _offset = context.Offset;
        _database = context.Database;
    }

    public static Translation Translate(IEnumerable<LogEntry> entries, LogContext context, KeyChoice choice) =>
        new Translator(context, choice).Run(entries);

    Translation Run(IEnumerable<LogEntry> entries)
    {
        foreach (var entry in entries)
        {
            Add(entry);
            _offset = entry.Command.Offset;
        }

        EndBatch(sweep: null);
        return new Translation(_batches, [.. _crossSlot.Hazards], _writes, _changesFunctions)
        {
            WritesElsewhere = _writesElsewhere,
            BeginsRestore = _beginsRestore,
        };
    }

    void Add(LogEntry entry)
    {
        var command = entry.Command;
        if (FindSweep(command) is { } sweep)
        {
            _writes |= sweep is Sweep.Flush || command.Name == "SWAPDB";
            EndBatch(sweep);
            return;
        }

        switch (command.Name)
        {
            case "MULTI" or "EXEC":
                _isInTransaction = command.Name == "MULTI";
                _crossSlot.BeginTransaction();
                break;
            case "SELECT":
                _database = command.Number(1) ?? 0;
                break;
            case "FUNCTION":
                _changesFunctions = true;
                _beginsRestore |= PartialRestoreMarker.IsLibraryCode(command.Arguments[^1]);
                break;
            case "PING" or "REPLCONF" or "PUBLISH" or "SPUBLISH" or "SCRIPT" or "CLUSTER":

            // Search indexes are not copied. The preflight check reports that.
            case var name when ModuleCommands.DefinesIndex(name):
                break;
            case "SWAPDB":
            case var _ when !WriteCommands.WritesTo(_choice.SourceDatabase, command, _database):
                _writesElsewhere = true;
                break;
            default:
                AddWrite(entry);
                break;
        }
    }

    Sweep? FindSweep(StreamCommand command) => command.Name switch
    {
        "FLUSHALL" => new Sweep.Flush(command.Offset),
        "FLUSHDB" when _database == _choice.SourceDatabase => new Sweep.Flush(command.Offset),
        "SWAPDB" when command.Number(1) == _choice.SourceDatabase || command.Number(2) == _choice.SourceDatabase =>
            new Sweep.Recopy(command.Offset, SlotSet.Full),
        "SFLUSH" => new Sweep.Recopy(command.Offset, WriteCommands.SlotsNamedBy(command, 1)),
        "TRIMSLOTS" => new Sweep.Recopy(command.Offset, WriteCommands.SlotsNamedBy(command, 3)),
        "CLUSTER" when command.Word(1) == "FLUSHSLOT" =>
            new Sweep.Recopy(command.Offset, WriteCommands.SlotsNamedBy(command, 2)),
        "EVAL" or "EVALSHA" => new Sweep.Unknown(command.Offset, command.Name),
        _ => null,
    };

    void AddWrite(LogEntry entry)
    {
        var command = entry.Command;
        var mayBeExpiry = WriteCommands.MayBeExpiry(command, hasMemberTtls: _context.IsRedis812OrLater);
        var isChosen = !_choice.HasPatterns || entry.Keys is null or []
            || WriteCommands.WrittenKeys(command, entry.Keys).Any(IsCopied);
        _writes |= isChosen && !mayBeExpiry;
        if (entry.Keys is not [var first, ..] keys)
        {
            EndBatch(entry.Keys is null
                ? new Sweep.Recopy(command.Offset, SlotSet.Full)
                : new Sweep.Unknown(command.Offset, command.Name));
            return;
        }

        if (_isInTransaction && !_context.IsClusterSource)
        {
            // A transaction that writes no selected key belongs to an application that stays on the source.
            _crossSlot.AddToTransaction(command.Name, SlotHash.Of(first), isClientWrite: isChosen && !mayBeExpiry);
        }

        if (!isChosen)
        {
            _writesElsewhere = true;
            return;
        }

        var spansSlots = keys.Length > 1 && keys.Any(key => SlotHash.Of(key) != SlotHash.Of(first));
        if (spansSlots)
        {
            _crossSlot.AddCommand(command.Name);
        }

        var needsSplit = spansSlots || (keys.Length > 1 && !keys.All(IsCopied));
        foreach (var change in ChangesOf(entry, keys, needsSplit))
        {
            if (IsCopied(change.Keys[0]))
            {
                _changes.Add(change);
            }
        }
    }

    /// <summary>Whether to copy the key. A source that is a standby has follower keys, which are skipped.</summary>
    bool IsCopied(byte[] key) => !FollowKeys.IsOwn(key) && _choice.Matches(key);

    /// <param name="needsSplit">Whether the command's keys span slots, or some of them are not copied.</param>
    IEnumerable<Change> ChangesOf(LogEntry entry, byte[][] keys, bool needsSplit)
    {
        // SET keeps a key's BLESS mark, so its result then depends on the previous key.
        var (command, ignored) = (entry.Command, _context.IsRedis812OrLater ? Effects.Replaces : Effects.None);
        if (command.Name is "DEL" or "UNLINK")
        {
            return keys.Select(key => new Change.Deleted(command.Offset, key));
        }

        if (command is { Name: "MSET" or "MSETNX", IsComplete: true })
        {
            return command.Arguments.Skip(1).Chunk(2).Select(pair => new Change.Replayed(
                command.Offset, [pair[0]!], ["SET", pair[0]!, pair[1]!], Effects.Replaces & ~ignored));
        }

        if (needsSplit && command is { Name: "SMOVE" or "LMOVE" or "RPOPLPUSH", IsComplete: true })
        {
            return SplitMove(command, keys[0], keys[1]);
        }

        if (needsSplit || WriteCommands.EffectsOf(entry) is not { } effects
            || (_context.HasLateTtls && effects.HasFlag(Effects.SetsTtl) && !WriteCommands.HasAbsoluteTtl(command)))
        {
            return WriteCommands.WrittenKeys(command, keys).Select(key => new Change.Reread(command.Offset, key));
        }

        var sent = WriteCommands.AsFromClient(command);
        var parts = sent.Arguments.Skip(2).OfType<byte[]>().Chunk(WriteCommands.MaxArguments).DefaultIfEmpty([]);
        return parts.Select(part =>
            new Change.Replayed(sent.Offset, keys, [sent.Name, sent.Arguments[1]!, .. part], effects & ~ignored));
    }

    /// <summary>
    /// Splits a move into a removal and an addition. Queues move one element at a time, so re-reading both keys for
    /// each move would be too expensive. But a set member moves with its TTL, which the command does not show.
    /// </summary>
    Change[] SplitMove(StreamCommand command, byte[] from, byte[] to) => command.Name == "SMOVE"
        ?
        [
            new Change.Replayed(command.Offset, [from], ["SREM", from, command.Arguments[3]!], Effects.None),
            _context.IsRedis812OrLater
                ? new Change.Reread(command.Offset, to)
                : new Change.Replayed(command.Offset, [to], ["SADD", to, command.Arguments[3]!], Effects.None),
        ]
        :
        [
            new Change.Popped(command.Offset, from, command.Word(3) == "LEFT" ? "LPOP" : "RPOP"),
            new Change.Pushed(command.Offset, to, command.Word(4) == "RIGHT" ? "RPUSH" : "LPUSH", _offset, _database),
        ];

    void EndBatch(Sweep? sweep)
    {
        _batches.Add(new Batch(_changes, _offset, _database, sweep));
        _changes = [];
    }
}
