using Slotwise.Data.Servers;
using Slotwise.Data.Sources;

namespace Slotwise.Data.Following.State;

/// <summary>
/// One feed's entry on the board: which master it is to follow, and how far it is. Other threads know only this entry,
/// and never call the feed.
/// </summary>
sealed class FeedState(SourceShard shard, IPorts ports, CancellationToken token) : IDisposable
{
    static readonly TimeSpan MovesWithin = TimeSpan.FromSeconds(10);

    readonly CancellationTokenSource _stop = CancellationTokenSource.CreateLinkedTokenSource(token);
    (long Applied, long Known) _offsets;
    (int? Slot, DateTimeOffset Since) _open;
    bool _isWaiting;

    public SourceShard Shard { get; private set; } = shard;

    public CancellationToken Token => _stop.Token;

    public bool IsRetired { get; private set; }

    /// <summary>The master's process; null before the first connection.</summary>
    public string? RunId { get; private set; }

    public ReplicationLink? Link { get; private set; }

    /// <summary>The history that the feed follows now; null while it does not.</summary>
    public string? History => Problem is null or { MayPass: true } && !IsRetired ? Link?.History : null;

    public TransferException? Problem { get; private set; }

    /// <summary>Whether it streams, or only waits until the cluster's readers are kept out.</summary>
    public bool CanCatchUp => _isWaiting || (Problem is null && Link is not null);

    /// <summary>Since the last progress.</summary>
    public int Failures { get; private set; }

    /// <summary>Since the feed last had all of the master's writes.</summary>
    public int UnfinishedCopies { get; private set; }

    /// <summary>Of the copy that is under way.</summary>
    public TransferProgress Progress { get; } = new();

    /// <summary>How long the last round of SCAN and DUMP took; null for a source that gives its stream.</summary>
    public TimeSpan? Round { get; private set; }

    public long LagBytes => _offsets.Known == 0 ? 0 : Math.Max(_offsets.Known, Link?.Received ?? 0) - _offsets.Applied;

    /// <summary>The master's function libraries; null until its keys are trusted.</summary>
    public Libraries? Functions { get; private set; }

    /// <summary>The same master may have another address, or other replicas.</summary>
    public void Redirect(SourceShard same) => Shard = same;

    /// <summary>Ends the feed, with a moment to note its place.</summary>
    public void Retire(TimeSpan within)
    {
        if (!IsRetired)
        {
            IsRetired = true;
            ports.CancelAfter(Problem is null ? within : TimeSpan.Zero, _stop);
        }
    }

    public void NoteProcess(string runId)
    {
        if (runId != RunId)
        {
            Functions = null;
            RunId = runId;
        }
    }

    /// <summary>Ends the former link.</summary>
    public void ReplaceLink(ReplicationLink? link)
    {
        var former = Link;
        Link = link;
        former?.Dispose();
    }

    public void NoteFunctions(Libraries functions) => Functions = functions;

    public void NoteRound(TimeSpan? round) => Round = round;

    public void NoteCopyDue(long keys)
    {
        Problem = null;
        _offsets = default;
        Progress.Begin("copying", keys: keys);
    }

    public void NoteCopyBegun() => UnfinishedCopies++;

    public void NoteProgress(SourceMaster master, long applied)
    {
        _offsets = (applied, Math.Max(applied, master.Info.MasterOffset));
        Failures = 0;
        if (applied >= master.Info.MasterOffset)
        {
            UnfinishedCopies = 0;
        }

        if (master.OpenSlot != _open.Slot)
        {
            _open = (master.OpenSlot, master.AskedAt);
        }

        Problem = _open.Slot is { } slot && master.AskedAt - _open.Since > MovesWithin
            ? new(Failure.Interrupted, $"slot {slot} is leaving {master.Server}, and is followed only after its move: "
                + "if that move is stuck, run redis-cli --cluster fix on the source")
            : master.MissingChoice;
    }

    public void NoteWait(bool isWaiting, TransferException? problem)
    {
        _isWaiting = isWaiting;
        Problem = problem;
    }

    public void NoteFailure(TransferException problem)
    {
        // A wait that has only reached its bound begins again.
        _isWaiting &= problem == Problem;
        Problem = problem;
        Failures++;
        Progress.Begin("");
    }

    public void Dispose() => _stop.Dispose();
}
