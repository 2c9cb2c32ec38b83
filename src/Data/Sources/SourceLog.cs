namespace Slotwise.Data.Sources;

/// <summary>Reads one master's replicated commands after an offset, and tracks up to which time it has read.</summary>
sealed class SourceLog(SourceMaster master, ReplicationLink link, long start, CommandKeys keys, IPlatform platform)
{
    const int MaxBatchBytes = 512 << 10;
    const int MaxTransactionBytes = 4 << 20;
    const int MaxPolls = 10_000;

    /// <summary>The stall timeout. A replica that has lost its master still replies, but sends no stream.</summary>
    static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(5);

    readonly CommandReader _reader = new(link, start);

    /// <summary>The master's offset at each poll, with the time, because the stream has no timestamps.</summary>
    readonly Queue<(DateTimeOffset At, long Offset)> _polls = [];

    (DateTimeOffset At, long Offset) _progress = (platform.Now, 0);

    /// <summary>The replication offset at the end of the last command that was read.</summary>
    public long Offset => _reader.Offset;

    /// <summary>The bytes of the master's replication stream that were received, but not parsed yet.</summary>
    public long WaitingBytes => link.Received - Offset;

    /// <summary>Why the source's master can no longer be followed, or null. Received data stays readable.</summary>
    public TransferException? LossError { get; private set; }

    /// <summary>Why no more data will arrive, or null while the stream is live.</summary>
    public TransferException? CloseReason => LossError ?? link.CloseReason;

    public bool IsOver => CloseReason is not null && !_reader.HasMore;

    /// <summary>All writes on the source's master before this time have been read from its stream.</summary>
    public DateTimeOffset ReadUntil { get; private set; }

    /// <summary>Reads a batch of received commands. It only blocks for the rest of a transaction.</summary>
    public List<LogEntry> Read()
    {
        var entries = new List<LogEntry>();
        var first = Offset;
        var isInTransaction = false;
        while (isInTransaction
            ? Offset - first < MaxTransactionBytes
            : _reader.HasMore && Offset - first < MaxBatchBytes)
        {
            var command = _reader.Read();
            isInTransaction = command.Name == "MULTI" || (isInTransaction && command.Name != "EXEC");
            entries.Add(keys.Describe(command));
        }

        AdvanceTime();
        return entries;
    }

    /// <summary>Polls the source's master for its replication offset and its slots.</summary>
    /// <returns>False if it can no longer be followed, as after a failover.</returns>
    public bool TryPoll()
    {
        LossError ??= FindLoss();
        if (LossError is not null)
        {
            return false;
        }

        if (_polls.Count < MaxPolls)
        {
            _polls.Enqueue((master.PolledAt, master.Info.MasterOffset));
        }

        AdvanceTime();
        AbortIfStalled();
        return true;
    }

    TransferException? FindLoss()
    {
        try
        {
            master.Poll();
            return master.ReplicationId == link.ReplicationId ? null : master.FailedOver();
        }
        catch (TransferException error)
        {
            return error;
        }
    }

    void AdvanceTime()
    {
        while (_polls.TryPeek(out var poll) && poll.Offset <= Offset)
        {
            ReadUntil = _polls.Dequeue().At;
        }
    }

    void AbortIfStalled()
    {
        if (link.Received != _progress.Offset || link.Received >= master.Info.MasterOffset || link.IsFull)
        {
            _progress = (platform.Now, link.Received);
        }
        else if (platform.Now - _progress.At > StallTimeout)
        {
            link.Abort(new(Failure.Interrupted, $"the stream of {master.Server} has stalled"));
        }
    }
}
