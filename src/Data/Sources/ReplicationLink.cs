using Slotwise.Data.Backups;
using Slotwise.Data.Servers;

namespace Slotwise.Data.Sources;

/// <summary>Receives a server's snapshot and replication stream into a <see cref="Spool"/>, like a replica.</summary>
sealed class ReplicationLink : IDisposable
{
    const long Unknown = long.MaxValue;

    readonly Snapshot _snapshot;
    readonly Server _watched;
    readonly Spool _spool;
    readonly Task _receiving;
    long _copyLength;

    ReplicationLink(Snapshot snapshot, Server watched, long capacity, bool hasCopy, CancellationToken token)
    {
        _snapshot = snapshot;
        _watched = watched;
        _spool = new Spool(capacity);
        _copyLength = hasCopy ? Unknown : 0;
        _receiving = Workers.Start(Receive);
        _ = WatchAsync(token);
    }

    public string ReplicationId => _snapshot.Position.ReplicationId!;

    /// <summary>The replication offset after which the stream begins: the snapshot's, or where it resumed.</summary>
    public long Start => _snapshot.Position.Offset;

    /// <summary>The offset up to which the stream has arrived.</summary>
    public long Received => Start + Math.Max(0, _spool.Written - _copyLength);

    public bool IsAtMaster => _watched.Info.IsMaster;

    public bool IsFull => _spool.IsFull;

    public TransferException? CloseReason => _spool.CloseReason;

    /// <param name="after">The replication ID and offset to resume at, or null for a full sync.</param>
    /// <returns>Null if the server cannot resume at that offset.</returns>
    public static ReplicationLink? Open(
        Server server, (string ReplicationId, long Offset)? after, long capacity, CancellationToken token)
    {
        var reading = server.ConnectAgainAsync(token).Await();
        ReplicationLink? link = null;
        Snapshot? snapshot = null;
        try
        {
            snapshot = Snapshot.PrepareAsync(reading, token, wantsStream: true).Await();
            if (after is not var (replicationId, offset))
            {
                snapshot.Request();
                snapshot.AwaitFork();
            }
            else if (!snapshot.TryContinue(replicationId, offset))
            {
                return null;
            }

            link = new(snapshot, server.ConnectAgainAsync(token).Await(), capacity, after is null, token);
            return link;
        }
        finally
        {
            if (link is null)
            {
                snapshot?.Dispose();
                reading.Dispose();
            }
        }
    }

    public int ReadCopy(Span<byte> buffer) => _spool.Read(buffer, () => _copyLength);

    public int ReadStream(Span<byte> buffer) => _spool.Read(buffer, () => Unknown);

    public bool TrySeek(long offset) =>
        _copyLength != Unknown && offset >= Start && _spool.TrySeek(_copyLength + offset - Start);

    public void Abort(TransferException why)
    {
        _spool.Close(why);
        _snapshot.Dispose();
        _watched.Dispose();
    }

    public void Dispose()
    {
        Abort(Interrupted("is no longer followed"));
        _receiving.Await();
        _spool.Dispose();
    }

    TransferException Interrupted(string why) => new(Failure.Interrupted, $"{_watched} {why}");

    /// <summary>
    /// Refines the error of a broken replication link. A server drops a replica without notice, as when its output
    /// buffer overflows, so this reconnects to tell that from a server that is down.
    /// </summary>
    TransferException? Explain(Exception error)
    {
        if (CloseReason is not null || error is not TransferException { Reason: Failure.SourceUnreachable } lost)
        {
            return error as TransferException;
        }

        try
        {
            using var limit = new CancellationTokenSource();
            _watched.Platform.CancelAfter(TimeSpan.FromSeconds(1), limit);
            using var again = _watched.ConnectAgainAsync(limit.Token).Await();
            const string Overflows = "client_output_buffer_limit_disconnections";
            const string Remedy = "raise client-output-buffer-limit for replicas on the source";
            var cause = again.Info[Overflows] is null ? $"if its log blames the output buffer, {Remedy}"
                : again.Info[Overflows] == _watched.Info[Overflows] ? "see its log, and any proxy in between"
                : $"an output buffer overflowed, so {Remedy}";
            return new(lost.Reason, $"{_watched} answers, but the replication link broke: {cause}", lost);
        }
        catch (Exception other) when (other is TransferException or OperationCanceledException)
        {
            return lost;
        }
    }

    void Receive()
    {
        try
        {
            foreach (var piece in _copyLength == Unknown ? _snapshot.Read() : [])
            {
                _spool.Write(piece.Span);
            }

            _copyLength = _spool.Written;
            _spool.Write([]);
            for (var buffer = new byte[64 << 10]; ;)
            {
                _spool.Write(buffer.AsSpan(0, _snapshot.Connection.Read(buffer)));
            }
        }
        catch (Exception error) when (error is TransferException or IOException)
        {
            Abort(Explain(error) ?? Interrupted($"cannot be buffered ({error.Message}): free the node's disk"));
        }
    }

    /// <summary>
    /// Keeps this fake replica's link to the source alive, but closes it if it would delay the server's shutdown or a
    /// real replica's sync.
    /// </summary>
    async Task WatchAsync(CancellationToken token)
    {
        try
        {
            for (; CloseReason is null; await _watched.Platform.DelayAsync(TimeSpan.FromMilliseconds(250), token))
            {
                var reply = (await _watched.SendAsync([ServerCommands.Info()], Blocking.ReplyTimeout, token))[0];
                var info = RedisInfo.Parse($"{reply}");
                if (info["shutdown_in_milliseconds"] is not null
                    || (_copyLength == Unknown && info.Replicas.Any(one => one is { Port: > 0, State: "wait_bgsave" })))
                {
                    Abort(Interrupted("is shutting down, or has to sync a replica first"));
                }
                else if (_copyLength != Unknown)
                {
                    _snapshot.Acknowledge();
                }
            }
        }
        catch (Exception error) when (error is TransferException or OperationCanceledException)
        {
            Abort(Explain(error) ?? Interrupted("is no longer followed"));
        }
    }
}
