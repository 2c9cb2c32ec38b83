using Slotwise.Reconcilers.State;
using Slotwise.Reconcilers.Steps;
using Slotwise.Redis.SlotMoves;

namespace Slotwise.Reconcilers.Slots;

/// <summary>
/// Aborts a migration job when a replica of its target falls behind. The target takes over the slots without waiting
/// for its replicas, and the source then deletes the keys. No server setting can hold that takeover back.
/// </summary>
sealed class JobGuard
{
    static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(10);

    readonly StepContext _context;
    readonly Action<string> _report;
    readonly Action<Exception> _onFault;
    readonly List<ReplicaProbe> _replicas;
    volatile bool _isStopped;

    /// <param name="report">Reports that the job was aborted.</param>
    public JobGuard(GuardedJob job, StepContext context, Action<string> report, Action<Exception> onFault)
    {
        (Job, _context, _report, _onFault) = (job, context, report, onFault);

        // A replica does not answer while it applies one large command.
        var extra = (int)(TimeSpan.FromSeconds((double)job.LargestCommand / SlotMove.BytesPerStallSecond) / Tick);
        _replicas = [.. job.Replicas.Select(replica => new ReplicaProbe(replica, new ReplicaLag(extra)))];
        _ = RunAsync();
    }

    public GuardedJob Job { get; set; }

    public void Stop() => _isStopped = true;

    async Task RunAsync()
    {
        // One more poll follows the stop, so that the recorded offset covers the job's end.
        for (var isLast = false; !isLast;)
        {
            isLast = _isStopped;
            await Task.Delay(Tick, _context.Time);
            try
            {
                await PollAsync(mayAbort: !isLast);
            }
            catch (RedisException)
            {
                // The target does not answer, so the job does not advance. The regular reconcile reports that.
            }
#pragma warning disable CA1031 // nobody awaits this loop, so whatever it throws has to be reported here
            catch (Exception fault)
#pragma warning restore CA1031
            {
                _onFault(fault);
            }
        }
    }

    async Task PollAsync(bool mayAbort)
    {
        var target = await _context.ReadReplicationAsync(Job.Target.Server, default);
        if (!target.IsMaster)
        {
            return;
        }

        var end = ReplicationPoint.Of(target);
        if (Job.Unreplicated.Pending is not { } pending || pending.End.Id == end.Id)
        {
            Job.Unreplicated.RecordJob(Job.Slots, end);
        }

        foreach (var replica in _replicas)
        {
            var isComplete = replica.Query.IsCompleted;
            var answer = isComplete ? await replica.Query : null;
            replica.Offset = answer ?? replica.Offset;
            replica.Lag.Observe(end.Offset, replica.Offset, hasAnswered: answer is not null);
            replica.Query = isComplete ? QueryAsync(replica.Server, end.Id) : replica.Query;
        }

        if (mayAbort && _replicas.Find(replica => replica.Lag.IsTooFarBehind) is { } behind)
        {
            await AbortAsync(behind.Server);
        }
    }

    /// <summary>Returns the replica's offset; null if it does not answer, or follows another stream.</summary>
    async Task<long?> QueryAsync(ServerReference replica, string? stream)
    {
        try
        {
            var info = await _context.ReadReplicationAsync(replica, default);
            return info.ReplicationId == stream ? info.ReplicaOffset : null;
        }
        catch (Exception error) when (error is RedisException or FormatException)
        {
            return null;
        }
    }

    async Task AbortAsync(ServerReference behind)
    {
        var abort = SlotJobCommands.AbortImports(Job.Method);
        var answer = await _context.ExecuteAsync(Job.Target.Server, _ => null, [abort], default);
        if (answer.Replies is [var reply] && abort.Read(reply) > 0)
        {
            _report($"cancelled the migration job to {Job.Target}, as its replica {behind} fell behind. "
                + "The slots stay where they are, and move when the replica has caught up");
        }
    }

    sealed class ReplicaProbe(ServerReference server, ReplicaLag lag)
    {
        /// <summary>The last offset that the replica has reported.</summary>
        public long Offset { get; set; }

        public ServerReference Server => server;

        public ReplicaLag Lag => lag;

        public Task<long?> Query { get; set; } = Task.FromResult<long?>(null);
    }
}

/// <summary>A migration job, and the replicas that must keep up with it.</summary>
/// <param name="LargestCommand">The bytes of the job's largest known command.</param>
sealed record GuardedJob(
    MemberReference Target,
    SlotMoveMethod Method,
    SlotSet Slots,
    IReadOnlyList<ServerReference> Replicas,
    long LargestCommand,
    UnreplicatedKeys Unreplicated);
