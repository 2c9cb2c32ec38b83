using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Decides how much to throttle writes to one shard, based only on its servers' replies. Only writes make a fork use
/// memory, and a replica gets its writes from the master. So it is always the master that pauses, whichever server
/// forks.
/// </summary>
public sealed class WriteThrottle
{
    /// <summary>
    /// The period of write throttling: one CLIENT PAUSE plus the writes after it. Even with the server's 0.1 s timer,
    /// no write waits 0.5 s.
    /// </summary>
    public static readonly TimeSpan Cycle = TimeSpan.FromMilliseconds(300);

    /// <summary>
    /// The smallest fraction of time in which a throttled master accepts writes: 1 ms in every 300 ms, in which it runs
    /// the waiting commands.
    /// </summary>
    const double MinOpenFraction = 1.0 / 300;

    /// <summary>
    /// The typical ratio of actual to worst-case copy-on-write bytes. Until a fork reports its real ratio, writes are
    /// throttled for the worst case, which is 1, but the fork is aborted only if the typical ratio would exhaust
    /// memory.
    /// </summary>
    const double TypicalCost = 0.5;

    /// <summary>
    /// The largest factor by which a throttled master's time for writes may grow from one pause to the next, as briefly
    /// idle clients may return.
    /// </summary>
    const double MaxSpeedup = 2;

    /// <summary>The assumed bytes per second that a fork writes, until it reports its progress.</summary>
    const double TypicalSpeed = 100 << 20;

    /// <summary>The lowest assumed copy-on-write ratio. Hot keys copy nothing, but the workload may change.</summary>
    const double MinCost = 1.0 / 32;

    /// <summary>A replica that applies fewer bytes per second is faulty, and writes are not throttled for it.</summary>
    const double MinCatchUpRate = 1 << 20;

    /// <summary>
    /// The minimum number of INFO polls in the time that writes would take to use up the master's free memory or its
    /// replica output buffer.
    /// </summary>
    const int PollsPerBudget = 8;

    static readonly TimeSpan MinPollInterval = TimeSpan.FromMilliseconds(20);
    static readonly TimeSpan AlertPollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>How long a server postpones AOF writes during an fsync before it writes anyway.</summary>
    static readonly TimeSpan LongestAofDelay = TimeSpan.FromSeconds(2);

    static readonly TimeSpan CostLifetime = TimeSpan.FromMinutes(10);

    /// <summary>Writes are throttled if memory growth would use up a server's headroom within this time.</summary>
    static readonly TimeSpan GrowthHorizon = TimeSpan.FromMilliseconds(500);

    /// <summary>
    /// How long the memory watchdog in start.sh takes to kill a fork: a few of its checks, which are 10 ms apart near
    /// the container's memory limit.
    /// </summary>
    static readonly TimeSpan WatchdogKillTime = TimeSpan.FromMilliseconds(50);

    /// <summary>The INFO fields for the buffers of replicas, and of slot migrations on Valkey and Redis.</summary>
    static readonly string[] BufferFields =
        ["mem_clients_slaves", "mem_cluster_slot_export", "mem_cluster_slot_migration_output_buffer"];

    (double Value, TimeSpan At)? _cost;

    /// <summary>
    /// The last completed fork's ratio of actual to worst-case copy-on-write bytes, which predicts the next fork's;
    /// null if a later fork was aborted.
    /// </summary>
    (double Value, TimeSpan At)? _completedCost;

    /// <summary>The fraction of time in which the master accepts writes; 1 while it is not throttled.</summary>
    public double OpenFraction { get; private set; } = 1;

    public FullSyncAttempts FullSyncs { get; } = new();

    public LongPauses LongPauses { get; } = new();

    /// <summary>The memory budgets that writes are consuming now, the tightest first.</summary>
    public IReadOnlyList<WriteBudget> Budgets { get; private set; } = [];

    /// <summary>The longest safe delay until the shard's memory is polled again; null if writes pose no risk.</summary>
    public TimeSpan? NextPoll { get; private set; }

    /// <summary>
    /// Recomputes from the servers' latest INFO how much memory writes may still consume, and how much to throttle
    /// them.
    /// </summary>
    /// <param name="bufferLimit">The replica output buffer limit in bytes; null for no limit.</param>
    /// <param name="awaitsReplica">Whether a replica is missing, so that a fork may start at any moment.</param>
    public void Advance(
        MemoryTracker master,
        IEnumerable<MemoryTracker> others,
        long? bufferLimit,
        bool awaitsReplica,
        MemoryPolicy policy)
    {
        var now = master.AnsweredAt!.Value;
        var replicas = others.Where(one => one.Info.IsReplica && one.IsCurrentAt(now)).ToList();
        List<MemoryTracker> servers = [master, .. replicas];
        var cost = LearnCost(servers, now);
        FullSyncs.Update(master, replicas);
        Budgets =
        [
            .. servers.Select(server => OfFork(server, master, cost))
                .Concat(replicas.Select(replica => OfUpcomingFork(replica, master, cost)))
                .Concat(servers.Select(server => OfAofBuffer(server, master)))
                .Concat(servers.Select(server => OfGrowth(server, master, policy)))
                .Append(OfRetry(master, cost))
                .Append(OfBuffer(master, replicas, bufferLimit))
                .OfType<WriteBudget>()
                .OrderBy(budget => budget.AllowedSpeedup(FullSyncs.Failures)),
        ];
        var wasHeld = LongPauses.HeldFor is not null;
        LongPauses.Advance(master, OpenFraction <= MinOpenFraction ? Budgets : []);
        OpenFraction = Budgets is not [var tightest, ..] ? 1
            : wasHeld || LongPauses.HeldFor is not null ? MinOpenFraction
            : Math.Clamp(
                OpenFraction * Math.Min(tightest.AllowedSpeedup(FullSyncs.Failures), MaxSpeedup), MinOpenFraction, 1);
        var isAlert = awaitsReplica || servers.Exists(server => server.Info.HasFork);
        NextPoll = FindNextPoll(master, bufferLimit, cost, isAlert);
    }

    /// <summary>
    /// Returns the ratio of actual to worst-case copy-on-write bytes to assume for the shard's forks.
    /// </summary>
    /// <remarks>An earlier fork's ratio gets a safety margin, as the workload may have changed since.</remarks>
    double LearnCost(List<MemoryTracker> servers, TimeSpan now)
    {
        if (servers.Exists(server => server.WasForkAborted))
        {
            _completedCost = null;
        }
        else if (servers.Max(server => server.CompletedCost) is { } completed)
        {
            _completedCost = (completed, now);
        }

        if (servers.Max(server => server.MeasuredCost) is { } measured)
        {
            _cost = (Math.Max(MinCost, measured), now);
            return _cost.Value.Value;
        }

        // Trust the last completed fork's copy ratio if start.sh can kill a fork in time: if the workload has changed,
        // only that fork is lost, not the server.
        if (_completedCost is var (known, since) && now - since < CostLifetime && 2 * known < TypicalCost
            && servers.TrueForAll(server => CanWatchdogKill(server, servers[0])))
        {
            return Math.Max(MinCost, 2 * known);
        }

        return _cost is var (last, at) && now - at < CostLifetime
            ? Math.Max(last, Math.Clamp(1.5 * last, TypicalCost, 1))
            : 1;
    }

    /// <summary>
    /// Whether the memory watchdog in start.sh would kill a fork before the container is OOM-killed, even if every
    /// write caused the worst-case copy-on-write.
    /// </summary>
    static bool CanWatchdogKill(MemoryTracker server, MemoryTracker master) =>
        server is { Persistence.PodKillsForks: true, Limit: { } limit }
        && master.WorkRate * WatchdogKillTime.TotalSeconds <= limit - new ContainerMemory(0, limit).Ceiling;

    /// <summary>Returns the budget for a server whose fragmentation or socket buffers are growing fast.</summary>
    /// <remarks>Throttling lets defragmentation and evictions keep up, and delays the refusal of writes.</remarks>
    WriteBudget? OfGrowth(MemoryTracker server, MemoryTracker master, MemoryPolicy policy)
    {
        if (server is not { Levels: { } levels, Info.IsLoading: false } || server.Use.SteadyState < levels.FullUsage)
        {
            return null;
        }

        var (usage, rate) = (server.Use.SteadyState, server.GrowthRate);
        var start = policy.LoweringThreshold(master.Info, levels);
        var isRefusalAhead = start == levels.RefuseWritesFrom && usage < start;
        var available = Math.Max((isRefusalAhead ? start : levels.Critical) - usage, levels.Headroom / 32);

        // While evictions have yet to start, do not prolong throttling: it would keep a cache from ever reaching them.
        var isEvictionAhead = start == levels.EvictFrom && usage < start;
        var isUrgent = rate * GrowthHorizon.TotalSeconds > available;
        var isOngoing = OpenFraction < 1 && !isEvictionAhead && levels.IsFragmented(server.Use);
        return isUrgent || isOngoing ? new(BudgetKind.Growth, server, available, Spent: 0, rate, GrowthHorizon) : null;
    }

    WriteBudget? OfFork(MemoryTracker server, MemoryTracker master, double cost)
    {
        if (server is not { ResidentAtFork: { } resident, ProcessLimit: { } limit })
        {
            return null;
        }

        // No throttling is needed if a copy of every page fits, as a fork copies each page at most once. Allow for
        // another second of the server's own growth.
        var available = new ContainerMemory(resident, limit).Headroom;
        var growth = Math.Max(0, server.Info.ResidentMemory - resident);
        if (resident + growth + master.ByteRate <= available)
        {
            return null;
        }

        // Count the writes that the current pause blocks as spent memory, as they will all run at once.
        var likelyCost = server.MeasuredCost ?? Math.Min(cost, TypicalCost);
        var waiting = OpenFraction <= MinOpenFraction ? RateOf(master, likelyCost) * Cycle.TotalSeconds : 0;
        var likely = growth + server.EstimateCopied(likelyCost);
        var spent = growth + server.EstimateCopied(cost);

        // A fork with almost no concurrent writes is harmless, however little headroom it has.
        var isBusy = server.ForkWork >= 1 << 20;
        var isUrgent = isBusy && server.MustFinishFork && (server.MeasuredCost is not null || likely > available / 3);
        return new(BudgetKind.Fork, server, available, spent, RateOf(master, cost), TimeLeft(server))
        {
            IsExhausted = isBusy && likely + waiting >= available,
            WorkLeft = isUrgent ? (available - likely) / Math.Max(MinCost, likelyCost) : null,
        };
    }

    /// <summary>
    /// Returns the memory budget for the fork of a full sync that is about to be retried. It is needed in advance, as
    /// writes could use it up before the next poll sees the fork.
    /// </summary>
    WriteBudget? OfRetry(MemoryTracker master, double cost) =>
        FullSyncs.IsRetryDue(master) && ContainerMemory.Of(master.Info, master.ProcessLimit) is { IsTight: true } memory
            ? new(BudgetKind.Fork, master, memory.Headroom, Spent: 0, RateOf(master, cost), SyncTimeLeft(master)
                + TypicalTime(memory.Resident))
            : null;

    /// <summary>Returns the budget for the AOF rewrite that a replica starts after its full sync.</summary>
    /// <remarks>The replica then gets all writes buffered during the sync at once, too late for a pause.</remarks>
    WriteBudget? OfUpcomingFork(MemoryTracker replica, MemoryTracker master, double cost)
    {
        if (FullSyncs.Running is not { } sync
            || replica is not { Info.IsMasterLinkUp: false, IsAofEnabled: true, ProcessLimit: { } limit }
            || new ContainerMemory(sync.Resident, limit) is not { IsTight: true } memory)
        {
            return null;
        }

        var spent = (long)((master.Work - sync.FirstWork) * cost);
        var timeLeft = SyncTimeLeft(master) + TypicalTime(sync.Resident);
        return new(BudgetKind.UpcomingFork, replica, memory.Headroom, spent, RateOf(master, cost), timeLeft);
    }

    /// <summary>
    /// Returns the budget for the AOF buffer, which is outside maxmemory. A fork's budget includes it.
    /// </summary>
    static WriteBudget? OfAofBuffer(MemoryTracker server, MemoryTracker master)
    {
        var spent = server.Info.Number("aof_buffer_length");
        if (spent < 1 << 20 || server is not { ResidentAtFork: null, ProcessLimit: { } limit })
        {
            return null;
        }

        var available = new ContainerMemory(server.Info.ResidentMemory - spent, limit).Headroom;
        return new(BudgetKind.AofBuffer, server, available, spent, master.ByteRate, LongestAofDelay);
    }

    /// <summary>Returns the replication buffer's budget. An overflow starts a full sync, which overflows too.</summary>
    WriteBudget? OfBuffer(MemoryTracker master, List<MemoryTracker> replicas, long? limit)
    {
        // INFO counts the first buffered bytes as backlog, but they also count towards the output buffer limit.
        var info = master.Info;
        var isSyncing = FullSyncs.Running is not null || info.IsSaving || info.IsForkingForSlots;
        var lag = replicas.Where(one => one.ByteRate >= MinCatchUpRate).Max(one => (long?)one.Lag);
        var spent = isSyncing ? BufferFields.Sum(info.Number) : lag - info.BacklogMemory;
        if (limit is null || spent is not > 0)
        {
            return null;
        }

        var headroom = master.Limit is { } bytes
            ? new ContainerMemory(master.Use.SteadyState, bytes).Headroom
            : long.MaxValue;
        var available = Math.Clamp(limit.Value - info.BacklogMemory, 1 << 20, headroom);
        var timeLeft = isSyncing ? SyncTimeLeft(master) : TimeSpan.FromSeconds(1);
        return new(BudgetKind.Buffer, master, available, spent.Value, master.ByteRate, timeLeft);
    }

    TimeSpan? FindNextPoll(MemoryTracker master, long? bufferLimit, double cost, bool isAlert)
    {
        var memory = ContainerMemory.Of(master.Info, master.ProcessLimit);
        var isTight = memory is { IsTight: true };
        double?[] seconds =
        [
            memory?.Headroom / (isTight ? RateOf(master, cost) : master.ByteRate) / PollsPerBudget,
            bufferLimit / master.ByteRate / PollsPerBudget,
            Budgets is not [] || (isAlert && isTight) ? AlertPollInterval.TotalSeconds : null,
        ];
        return seconds.Min() is < 60 and var least
            ? TimeSpan.FromSeconds(Math.Max(least, MinPollInterval.TotalSeconds))
            : null;
    }

    /// <summary>
    /// Returns the bytes per second that writes consume, by copying pages or filling replica buffers.
    /// </summary>
    static double RateOf(MemoryTracker master, double cost) => Math.Max(master.WorkRate * cost, master.ByteRate);

    static TimeSpan TimeLeft(MemoryTracker server)
    {
        var (age, progress) = (server.ForkAge, server.Info.ForkProgress);
        var left = progress >= 0.02 ? age * ((1 - progress) / progress) : TypicalTime(server.ResidentAtFork ?? 0);
        return left + TimeSpan.FromSeconds(1);
    }

    /// <summary>Estimates a full sync's remaining time, including a replica's load of the RDB from disk.</summary>
    static TimeSpan SyncTimeLeft(MemoryTracker master) => TimeLeft(master) + (TypicalTime(master.Info.UsedMemory) / 2);

    static TimeSpan TypicalTime(long bytes) => TimeSpan.FromSeconds(bytes / TypicalSpeed);
}
