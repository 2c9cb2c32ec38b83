using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

/// <summary>Takes the bases that are due, one at a time, but not while segment uploads are behind.</summary>
sealed class BaseLoop(ArchiveContext context, ChainLedger chains, SegmentSpool spool, BaseCopy copy, ForkBackoff forks)
{
    const int MaxWaitingSegments = 2;

    static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan DelayAfterMove = TimeSpan.FromSeconds(10);
    static readonly TimeSpan TransientGrace = TimeSpan.FromMinutes(5);

    readonly Dictionary<NodeId, (DateTimeOffset At, TransferException? Failure)> _attempts = [];
    readonly long _startedAt = context.Platform.Now.ToUnixTimeSeconds();
    HashSet<SlotSet>? _layout;
    DateTimeOffset _movedAt;
    DateTimeOffset? _failsSince;

    /// <summary>If set, the user has requested an RDB snapshot of each shard that is newer than this time.</summary>
    public DateTimeOffset? BasesAfter { get; set; }

    DateTimeOffset Now => context.Platform.Now;

    public void Run(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            var due = ListDue();
            var failures = due.Select(one => _attempts.GetValueOrDefault(one.Master.Node.Id).Failure);
            Report(failures.FirstOrDefault(one => one is not null));
            var isStoreHealthy = spool.Waiting <= MaxWaitingSegments && !context.Problems.Has(ArchivePart.Store);
            if (isStoreHealthy && context.Sampler.HasPolledAll && due.Find(MayBegin) is { } next)
            {
                Take(next, token);
            }
            else
            {
                context.Platform.Wait(PollInterval, token);
            }
        }
    }

    void Report(TransferException? failure)
    {
        _failsSince = failure is null ? null : _failsSince ?? Now;
        var problem = ArchiveProblem.Of(failure);
        var isTransient = failure is { IsTransient: true } && Now - _failsSince < TransientGrace;
        context.Problems.Set(ArchivePart.Bases, isTransient ? problem! with { IsTransient = true } : problem);
    }

    /// <summary>
    /// Whether a shard may fork again for a base (RDB snapshot). The delay between attempts also lets the archiver's
    /// polls of the servers reflect what the last fork changed.
    /// </summary>
    bool MayBegin(DueBase due) => forks.Allows(due.Master.Node.Id, Now)
        && Now - _attempts.GetValueOrDefault(due.Master.Node.Id).At > context.Limits.RetryDelay;

    List<DueBase> ListDue()
    {
        var masters = context.Sampler.Latest.Where(sample => sample.IsShardMaster).ToList();
        var layout = masters.Select(master => master.AllSlots).ToHashSet();
        _movedAt = _layout?.SetEquals(layout) == false ? Now : _movedAt;
        _layout = layout;
        var isMoving = Now - _movedAt < DelayAfterMove;
        return
        [
            .. from master in masters
               let chain = chains.Find(master.Stream)
               let usual = BaseNeeds.Of(master, chain, context.Second, isMoving, context.Limits)
               let isWanted = IsRequested(chain) || WasUnreadableBeforeStart(chain)
               let need = usual == BaseNeed.None && isWanted ? BaseNeed.Routine : usual
               where need != BaseNeed.None
               orderby need descending, _attempts.GetValueOrDefault(master.Node.Id).At
               select new DueBase(master, need),
        ];
    }

    /// <summary>
    /// Whether the user requested a base (RDB snapshot) newer than the shard's last one. A request for a future time
    /// applies only once that is reached, as an earlier base would be too old.
    /// </summary>
    bool IsRequested(StreamChain? chain) => BasesAfter?.ToUnixTimeSeconds() is { } after
        && after <= context.Second && chain?.Bases is [.., var last] && last.At < after;

    /// <summary>Whether an earlier archiver could not read the shard's last base. This one may be newer.</summary>
    bool WasUnreadableBeforeStart(StreamChain? chain) =>
        chain?.Bases is [.., { UnknownContent: not null } last] && last.At < _startedAt;

    void Take(DueBase due, CancellationToken token)
    {
        using var preemption = CancellationTokenSource.CreateLinkedTokenSource(token);
        var id = due.Master.Node.Id;
        var hasForked = false;
        var since = spool.Last.Stamp;
        var taking = Workers.Start(() => copy.Take(due.Master, since, () => hasForked = true, preemption.Token));
        while (Task.WaitAny([taking], PollInterval) < 0)
        {
            if (due.Need == BaseNeed.Routine && ListDue().Exists(IsMoreUrgent))
            {
                preemption.Cancel();
            }
        }

        var failure = TransferException.Catch(taking.Await);
        _attempts[id] =
            (Now, preemption.IsCancellationRequested ? null : failure?.WithLocation($"the base of {due.Master}"));
        if (hasForked && (due.Need == BaseNeed.Urgent || !taking.IsCompletedSuccessfully))
        {
            forks.Record(id, Now);
        }
    }

    /// <summary>
    /// Whether a shard's RDB snapshot is urgent enough to abort a routine one in progress. One whose last attempt
    /// failed is not, or its retries would starve the other shards.
    /// </summary>
    bool IsMoreUrgent(DueBase due) =>
        due.Need == BaseNeed.Urgent && MayBegin(due) && _attempts.GetValueOrDefault(due.Master.Node.Id).Failure is null;

    sealed record DueBase(ServerSample Master, BaseNeed Need);
}
