using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.State;

/// <summary>
/// The shared state of one feed: which source master it replicates, and its progress. Other threads only use this
/// object, and never call the feed itself.
/// </summary>
sealed class FeedState(SourceShard shard, IPlatform platform, CancellationToken token) : IDisposable
{
    static readonly TimeSpan StuckMoveTimeout = TimeSpan.FromSeconds(10);

    readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(token);
    (long Applied, long Known) _offsets;
    (int? Slot, DateTimeOffset Since) _open;
    bool _isWaiting;

    public SourceShard Shard { get; private set; } = shard;

    public CancellationToken Token => _stop.Token;

    public bool IsRetired { get; private set; }

    /// <summary>The <c>run_id</c> of the master's process, or null before the first connection.</summary>
    public string? RunId { get; private set; }

    public ReplicationLink? Link { get; private set; }

    /// <summary>The replication ID that the feed is streaming, or null while it is not streaming.</summary>
    public string? ReplicationId => Problem is null or { IsTransient: true } && !IsRetired ? Link?.ReplicationId : null;

    public TransferException? Problem { get; private set; }

    /// <summary>
    /// Whether this source master's stream is being applied, or only waits for the operator to block the standby's
    /// reads after a restore of the source.
    /// </summary>
    public bool CanCatchUp => _isWaiting || (Problem is null && Link is not null);

    /// <summary>The number of failures since replication from this source master last made progress.</summary>
    public int Failures { get; private set; }

    /// <summary>The number of full copies started since the feed last caught up with the master.</summary>
    public int UnfinishedCopies { get; private set; }

    /// <summary>The progress of the current full copy.</summary>
    public TransferProgress Progress { get; } = new();

    /// <summary>The duration of the last SCAN and DUMP round, or null if the source allows PSYNC.</summary>
    public TimeSpan? ScanDuration { get; private set; }

    public long LagBytes => _offsets.Known == 0 ? 0 : Math.Max(_offsets.Known, Link?.Received ?? 0) - _offsets.Applied;

    /// <summary>The source master's function libraries; null until it has passed the checks for lost keys.</summary>
    public Libraries? Functions { get; private set; }

    /// <summary>Updates the master's address and replicas, which can change while its ID stays the same.</summary>
    public void UpdateShard(SourceShard same) => Shard = same;

    /// <summary>Stops the feed after a grace period in which it can checkpoint its offset.</summary>
    public void Retire(TimeSpan within)
    {
        if (!IsRetired)
        {
            IsRetired = true;
            platform.CancelAfter(Problem is null ? within : TimeSpan.Zero, _stop);
        }
    }

    public void RecordRunId(string runId)
    {
        if (runId != RunId)
        {
            Functions = null;
            RunId = runId;
        }
    }

    /// <summary>Sets the replication connection to the source, and closes the previous one.</summary>
    public void ReplaceLink(ReplicationLink? link)
    {
        var former = Link;
        Link = link;
        former?.Dispose();
    }

    public void RecordFunctions(Libraries functions) => Functions = functions;

    public void RecordRound(TimeSpan? round) => ScanDuration = round;

    public void RecordCopyDue(long keys)
    {
        Problem = null;
        _offsets = default;
        Progress.Begin("copying", keys: keys);
    }

    public void RecordCopyBegun() => UnfinishedCopies++;

    public void RecordProgress(SourceMaster master, long applied)
    {
        _offsets = (applied, Math.Max(applied, master.Info.MasterOffset));
        Failures = 0;
        if (applied >= master.Info.MasterOffset)
        {
            UnfinishedCopies = 0;
        }

        if (master.OpenSlot != _open.Slot)
        {
            _open = (master.OpenSlot, master.PolledAt);
        }

        Problem = _open.Slot is { } slot && master.PolledAt - _open.Since > StuckMoveTimeout
            ? new(Failure.Interrupted, $"slot {slot} is leaving {master.Server}, and is followed only after its move: "
                + "if that move is stuck, run redis-cli --cluster fix on the source")
            : master.MissingChoice;
    }

    public void RecordWait(bool isWaiting, TransferException? problem)
    {
        _isWaiting = isWaiting;
        Problem = problem;
    }

    public void RecordFailure(TransferException problem)
    {
        // The same error again means that the wait after a source restore timed out. It is restarted, so keep the flag.
        _isWaiting &= problem == Problem;
        Problem = problem;
        Failures++;
        Progress.Begin("");
    }

    public void Dispose() => _stop.Dispose();
}
