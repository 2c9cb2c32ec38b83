using Slotwise.Data.History.Format;
using Slotwise.Data.History.Sampling;

namespace Slotwise.Data.History.Archiving;

/// <summary>Takes the bases that are due, one at a time, but not while segment uploads are behind.</summary>
sealed class BaseLoop(ArchiveContext context, ChainLedger chains, SegmentSpool spool, BaseCopy copy, ForkPace forks)
{
    const int MostWaitingSegments = 2;

    static readonly TimeSpan LooksEvery = TimeSpan.FromMilliseconds(250);
    static readonly TimeSpan RestsAfterMove = TimeSpan.FromSeconds(10);
    static readonly TimeSpan TransientGrace = TimeSpan.FromMinutes(5);

    readonly Dictionary<NodeId, (DateTimeOffset At, TransferException? Failure)> _attempts = [];
    HashSet<SlotSet>? _layout;
    DateTimeOffset _movedAt;
    DateTimeOffset? _failsSince;

    /// <inheritdoc cref="ArchiveOrders.BasesAfter"/>
    public DateTimeOffset? BasesAfter { get; set; }

    DateTimeOffset Now => context.Ports.Now;

    public void Run(CancellationToken token)
    {
        while (!token.IsCancellationRequested)
        {
            var due = ListDue();
            var failures = due.Select(one => _attempts.GetValueOrDefault(one.Master.Node.Id).Failure);
            Report(failures.FirstOrDefault(one => one is not null));
            var isStoreWell = spool.Waiting <= MostWaitingSegments && !context.Troubles.Has(ArchivePart.Store);
            if (isStoreWell && context.Sampler.HasHeardAll && due.Find(MayBegin) is { } next)
            {
                Take(next, token);
            }
            else
            {
                context.Ports.Rest(LooksEvery, token);
            }
        }
    }

    void Report(TransferException? failure)
    {
        _failsSince = failure is null ? null : _failsSince ?? Now;
        var trouble = ArchiveTrouble.Of(failure);
        var isTransient = failure is { IsTransient: true } && Now - _failsSince < TransientGrace;
        context.Troubles.Set(ArchivePart.Bases, isTransient ? trouble! with { IsTransient = true } : trouble);
    }

    /// <summary>Throttles forks. The pause also lets the samples reflect what the last fork changed.</summary>
    bool MayBegin(DueBase due) => forks.Allows(due.Master.Node.Id, Now)
        && Now - _attempts.GetValueOrDefault(due.Master.Node.Id).At > context.Limits.RetriesAfter;

    List<DueBase> ListDue()
    {
        var masters = context.Sampler.Latest.Where(sample => sample.LeadsShard).ToList();
        var layout = masters.Select(master => master.AllSlots).ToHashSet();
        _movedAt = _layout?.SetEquals(layout) == false ? Now : _movedAt;
        _layout = layout;
        var isMoving = Now - _movedAt < RestsAfterMove;
        return
        [
            .. from master in masters
               let chain = chains.Find(master.Stream)
               let usual = BaseNeeds.Of(master, chain, context.Second, isMoving, context.Limits)
               let need = usual == BaseNeed.None && IsOrdered(chain) ? BaseNeed.Routine : usual
               where need != BaseNeed.None
               orderby need descending, _attempts.GetValueOrDefault(master.Node.Id).At
               select new DueBase(master, need),
        ];
    }

    /// <summary>Whether the user requested a newer base. A future time waits, as earlier bases are too old.</summary>
    bool IsOrdered(StreamChain? chain) => BasesAfter?.ToUnixTimeSeconds() is { } after
        && after <= context.Second && chain?.Bases is [.., var last] && last.At < after;

    void Take(DueBase due, CancellationToken token)
    {
        using var givingWay = CancellationTokenSource.CreateLinkedTokenSource(token);
        var id = due.Master.Node.Id;
        var hasForked = false;
        var since = spool.Last.Stamp;
        var taking = Workers.Start(() => copy.Take(due.Master, since, () => hasForked = true, givingWay.Token));
        while (Task.WaitAny([taking], LooksEvery) < 0)
        {
            if (due.Need == BaseNeed.Routine && ListDue().Exists(IsMoreUrgent))
            {
                givingWay.Cancel();
            }
        }

        var failure = TransferException.Catch(taking.Await);
        _attempts[id] = (Now, givingWay.IsCancellationRequested ? null : failure?.In($"the base of {due.Master}"));
        if (hasForked && (due.Need == BaseNeed.Urgent || !taking.IsCompletedSuccessfully))
        {
            forks.Record(id, Now);
        }
    }

    /// <summary>Whether a base preempts a routine one. A failing base does not, or it would starve others.</summary>
    bool IsMoreUrgent(DueBase due) =>
        due.Need == BaseNeed.Urgent && MayBegin(due) && _attempts.GetValueOrDefault(due.Master.Node.Id).Failure is null;

    sealed record DueBase(ServerSample Master, BaseNeed Need);
}
