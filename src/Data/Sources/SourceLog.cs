namespace Slotwise.Data.Sources;

/// <summary>Reads one master's replicated commands after an offset, and tracks up to which time it has read.</summary>
sealed class SourceLog(SourceMaster master, ReplicationLink link, long start, CommandKeys keys, IPorts ports)
{
    const int MostBytes = 512 << 10;
    const int MostBytesOfTransaction = 4 << 20;
    const int MostLooks = 10_000;

    /// <summary>The stall timeout. A replica that has lost its master still replies, but sends no stream.</summary>
    static readonly TimeSpan SilentFor = TimeSpan.FromSeconds(5);

    readonly CommandReader _reader = new(link, start);

    /// <summary>The master's offset at each poll, with the time, because the stream has no timestamps.</summary>
    readonly Queue<(DateTimeOffset At, long Offset)> _looks = [];

    (DateTimeOffset At, long Offset) _heard = (ports.Now, 0);

    /// <summary>The replication offset at the end of the last command that was read.</summary>
    public long Offset => _reader.Offset;

    /// <summary>The number of bytes that were received but not read yet.</summary>
    public long WaitingBytes => link.Received - Offset;

    /// <summary>Why the master was lost, or null. Data that was already received can still be read.</summary>
    public TransferException? Lost { get; private set; }

    /// <summary>Why no more data will arrive, or null while the stream is live.</summary>
    public TransferException? End => Lost ?? link.End;

    public bool IsOver => End is not null && !_reader.HasMore;

    /// <summary>All writes from before this time have been read.</summary>
    public DateTimeOffset ReadUntil { get; private set; }

    /// <summary>Reads a batch of received commands. It only blocks for the rest of a transaction.</summary>
    public List<LogEntry> Read()
    {
        var entries = new List<LogEntry>();
        var first = Offset;
        var isInTransaction = false;
        while (isInTransaction
            ? Offset - first < MostBytesOfTransaction
            : _reader.HasMore && Offset - first < MostBytes)
        {
            var command = _reader.Read();
            isInTransaction = command.Name == "MULTI" || (isInTransaction && command.Name != "EXEC");
            entries.Add(keys.Describe(command));
        }

        AdvanceTime();
        return entries;
    }

    /// <summary>Polls the master for its offset and its slots.</summary>
    /// <returns>False if the master is lost.</returns>
    public bool TryLook()
    {
        Lost ??= FindLoss();
        if (Lost is not null)
        {
            return false;
        }

        if (_looks.Count < MostLooks)
        {
            _looks.Enqueue((master.AskedAt, master.Info.MasterOffset));
        }

        AdvanceTime();
        BreakIfSilent();
        return true;
    }

    TransferException? FindLoss()
    {
        try
        {
            master.Look();
            return master.History == link.History ? null : master.FailedOver();
        }
        catch (TransferException error)
        {
            return error;
        }
    }

    void AdvanceTime()
    {
        while (_looks.TryPeek(out var look) && look.Offset <= Offset)
        {
            ReadUntil = _looks.Dequeue().At;
        }
    }

    void BreakIfSilent()
    {
        if (link.Received != _heard.Offset || link.Received >= master.Info.MasterOffset || link.IsFull)
        {
            _heard = (ports.Now, link.Received);
        }
        else if (ports.Now - _heard.At > SilentFor)
        {
            link.Break(new(Failure.Interrupted, $"the stream of {master.Server} has stalled"));
        }
    }
}
