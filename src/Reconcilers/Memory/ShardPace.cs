using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Decides how fast the master of one shard may take writes, from the answers of the shard's servers alone. Only
/// writes use the memory of a fork up, and a replica gets its writes from the master. So it is always the master that
/// pauses, whichever server forks.
/// </summary>
public sealed class ShardPace
{
    /// <summary>A pause and the writes after it. With a server's timer of 0.1 s, no write waits for 0.5 s.</summary>
    public static readonly TimeSpan Cycle = TimeSpan.FromMilliseconds(300);

    /// <summary>One millisecond of a cycle, in which a server carries out the commands that have waited.</summary>
    const double LeastShare = 1.0 / 300;

    /// <summary>
    /// The cost of writes is not known before a fork reports. They are slowed for the worst case, which is 1, but a
    /// copy is given up only for the usual one.
    /// </summary>
    const double UsualCost = 0.5;

    /// <summary>From one cycle to the next. Clients that were idle for a moment may be back.</summary>
    const double MostSpeedUp = 2;

    /// <summary>Bytes a second that a fork is taken to write until it tells its progress.</summary>
    const double UsualSpeed = 100 << 20;

    /// <summary>Writes to a few keys copy nothing, but the next writes may be others.</summary>
    const double LeastCost = 1.0 / 32;

    /// <summary>A replica that applies fewer bytes a second has a fault, and writes do not wait for it.</summary>
    const double LeastCatchUp = 1 << 20;

    /// <summary>Between two looks, writes may use one part in so many of a room.</summary>
    const int LooksPerRoom = 8;

    static readonly TimeSpan ShortestLook = TimeSpan.FromMilliseconds(20);
    static readonly TimeSpan AlertLook = TimeSpan.FromMilliseconds(100);

    /// <summary>After that time, a server writes its append-only file although the disk still syncs.</summary>
    static readonly TimeSpan LongestAofDelay = TimeSpan.FromSeconds(2);

    static readonly TimeSpan CostLasts = TimeSpan.FromMinutes(10);

    /// <summary>Growth is throttled if it would use a server's headroom up within this time.</summary>
    static readonly TimeSpan GrowthHorizon = TimeSpan.FromMilliseconds(500);

    /// <summary>The watch of start.sh polls every 10 ms near the limit, and needs a few polls to act.</summary>
    static readonly TimeSpan WatchAbortsWithin = TimeSpan.FromMilliseconds(50);

    /// <summary>The buffers for replicas, and for the slot migrations of Valkey and of Redis.</summary>
    static readonly string[] BufferFields =
        ["mem_clients_slaves", "mem_cluster_slot_export", "mem_cluster_slot_migration_output_buffer"];

    (double Value, TimeSpan At)? _cost;

    /// <summary>The cost of the last complete fork, unless a later one has been aborted.</summary>
    (double Value, TimeSpan At)? _completedCost;

    /// <summary>The part of the time in which the master takes writes; 1 while it is not paused.</summary>
    public double Share { get; private set; } = 1;

    public CopyAttempts Copies { get; } = new();

    public LongPauses LongPauses { get; } = new();

    /// <summary>What writes use up right now, the tightest first.</summary>
    public IReadOnlyList<Budget> Budgets { get; private set; } = [];

    /// <summary>When to look again at the latest; null if writes threaten nothing.</summary>
    public TimeSpan? LookAgain { get; private set; }

    /// <summary>Takes the newest answers in.</summary>
    /// <param name="master">The master, which has just answered.</param>
    /// <param name="others">The other servers of the shard.</param>
    /// <param name="bufferLimit">The bytes of writes at which the master drops a replica; null for no limit.</param>
    /// <param name="awaitsReplica">Whether a replica is missing, so that a fork may begin at any moment.</param>
    /// <param name="policy">What the spec leaves to the guard.</param>
    public void Advance(
        ServerTrack master, IEnumerable<ServerTrack> others, long? bufferLimit, bool awaitsReplica, MemoryPolicy policy)
    {
        var now = master.AnsweredAt!.Value;
        var replicas = others.Where(one => one.Info.IsReplica && one.IsCurrentAt(now)).ToList();
        List<ServerTrack> servers = [master, .. replicas];
        var cost = LearnCost(servers, now);
        Copies.Follow(master, replicas);
        Budgets =
        [
            .. servers.Select(server => OfFork(server, master, cost))
                .Concat(replicas.Select(replica => OfComingFork(replica, master, cost)))
                .Concat(servers.Select(server => OfAofBuffer(server, master)))
                .Concat(servers.Select(server => OfGrowth(server, master, policy)))
                .Append(OfRetry(master, cost))
                .Append(OfBuffer(master, replicas, bufferLimit))
                .OfType<Budget>()
                .OrderBy(budget => budget.Leeway(Copies.Failures)),
        ];
        var wasHeld = LongPauses.HeldFor is not null;
        LongPauses.Advance(master, Share <= LeastShare ? Budgets : []);
        Share = Budgets is not [var tightest, ..] ? 1
            : wasHeld || LongPauses.HeldFor is not null ? LeastShare
            : Math.Clamp(Share * Math.Min(tightest.Leeway(Copies.Failures), MostSpeedUp), LeastShare, 1);
        var isAlert = awaitsReplica || servers.Exists(server => server.Info.HasFork);
        LookAgain = FindLookAgain(master, bufferLimit, cost, isAlert);
    }

    /// <summary>The writes may have changed since an earlier fork, so its cost counts for more.</summary>
    double LearnCost(List<ServerTrack> servers, TimeSpan now)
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
            _cost = (Math.Max(LeastCost, measured), now);
            return _cost.Value.Value;
        }

        // If the writes have changed, the worst outcome is then an aborted fork, so the last cost can be trusted.
        if (_completedCost is var (known, since) && now - since < CostLasts && 2 * known < UsualCost
            && servers.TrueForAll(server => CanWatchAbort(server, servers[0])))
        {
            return Math.Max(LeastCost, 2 * known);
        }

        return _cost is var (last, at) && now - at < CostLasts
            ? Math.Max(last, Math.Clamp(1.5 * last, UsualCost, 1))
            : 1;
    }

    /// <summary>Whether the pod's own watch would abort a fork in time, even if every write copied the most.</summary>
    static bool CanWatchAbort(ServerTrack server, ServerTrack master) =>
        server is { Files.PodEndsForks: true, Limit: { } limit }
        && master.WorkRate * WatchAbortsWithin.TotalSeconds <= limit - new ContainerMemory(0, limit).Ceiling;

    /// <summary>Throttling lets defragmentation and evictions keep up, and delays the refusal of writes.</summary>
    Budget? OfGrowth(ServerTrack server, ServerTrack master, MemoryPolicy policy)
    {
        if (server is not { Levels: { } levels, Info.IsLoading: false } || server.Use.Lasting < levels.Full)
        {
            return null;
        }

        var (lasting, rate) = (server.Use.Lasting, server.GrowthRate);
        var start = policy.LowersFrom(master.Info, levels);
        var isRefusalAhead = start == levels.Refuse && lasting < start;
        var room = Math.Max((isRefusalAhead ? start : levels.Top) - lasting, levels.Headroom / 32);

        // Evictions come before throttling, so throttling does not keep a cache below the level where they begin.
        var isEvictionAhead = start == levels.Evict && lasting < start;
        var isUrgent = rate * GrowthHorizon.TotalSeconds > room;
        var isOngoing = Share < 1 && !isEvictionAhead && levels.IsFragmented(server.Use);
        return isUrgent || isOngoing ? new(BudgetKind.Growth, server, room, Spent: 0, rate, GrowthHorizon) : null;
    }

    Budget? OfFork(ServerTrack server, ServerTrack master, double cost)
    {
        if (server is not { ForkedWith: { } resident, ProcessLimit: { } limit })
        {
            return null;
        }

        // A fork copies each page once at most. The server itself may grow for another second.
        var room = new ContainerMemory(resident, limit).Room;
        var growth = Math.Max(0, server.Info.ResidentMemory - resident);
        if (resident + growth + master.ByteRate <= room)
        {
            return null;
        }

        // The writes that wait for the present pause will get through all at once.
        var likelyCost = server.MeasuredCost ?? Math.Min(cost, UsualCost);
        var waiting = Share <= LeastShare ? RateOf(master, likelyCost) * Cycle.TotalSeconds : 0;
        var likely = growth + server.EstimateCopied(likelyCost);
        var spent = growth + server.EstimateCopied(cost);

        // A fork beside no writes endangers nothing, however small its room is.
        var isBusy = server.ForkWork >= 1 << 20;
        var isUrgent = isBusy && server.MustFinishFork && (server.MeasuredCost is not null || likely > room / 3);
        return new(BudgetKind.Fork, server, room, spent, RateOf(master, cost), TimeLeft(server))
        {
            IsExhausted = isBusy && likely + waiting >= room,
            WorkLeft = isUrgent ? (room - likely) / Math.Max(LeastCost, likelyCost) : null,
        };
    }

    /// <summary>At full speed, writes can use a small room up before the first look sees the fork.</summary>
    Budget? OfRetry(ServerTrack master, double cost) =>
        Copies.IsRetryDue(master) && ContainerMemory.Of(master.Info, master.ProcessLimit) is { IsTight: true } memory
            ? new(BudgetKind.Fork, master, memory.Room, Spent: 0, RateOf(master, cost), CopyTimeLeft(master)
                + UsualTime(memory.Resident))
            : null;

    /// <summary>The replica gets all writes of the copy's time at once when it forks. No pause helps then.</summary>
    Budget? OfComingFork(ServerTrack replica, ServerTrack master, double cost)
    {
        if (Copies.Running is not { } copy
            || replica is not { Info.IsMasterLinkUp: false, AppendsOnly: true, ProcessLimit: { } limit }
            || new ContainerMemory(copy.Resident, limit) is not { IsTight: true } memory)
        {
            return null;
        }

        var spent = (long)((master.Work - copy.FirstWork) * cost);
        var timeLeft = CopyTimeLeft(master) + UsualTime(copy.Resident);
        return new(BudgetKind.ComingFork, replica, memory.Room, spent, RateOf(master, cost), timeLeft);
    }

    /// <summary>That buffer lies outside maxmemory. A fork's budget has it already.</summary>
    static Budget? OfAofBuffer(ServerTrack server, ServerTrack master)
    {
        var spent = server.Info.Number("aof_buffer_length");
        if (spent < 1 << 20 || server is not { ForkedWith: null, ProcessLimit: { } limit })
        {
            return null;
        }

        var room = new ContainerMemory(server.Info.ResidentMemory - spent, limit).Room;
        return new(BudgetKind.AofBuffer, server, room, spent, master.ByteRate, LongestAofDelay);
    }

    /// <summary>A buffer that overflows starts a full copy, and the next buffer would overflow too.</summary>
    Budget? OfBuffer(ServerTrack master, List<ServerTrack> replicas, long? limit)
    {
        // The first bytes lie in the backlog, and count towards the limit too.
        var info = master.Info;
        var isCopying = Copies.Running is not null || info.IsSaving || info.IsForkingForSlots;
        var lag = replicas.Where(one => one.ByteRate >= LeastCatchUp).Max(one => (long?)one.Lag);
        var spent = isCopying ? BufferFields.Sum(info.Number) : lag - info.BacklogMemory;
        if (limit is null || spent is not > 0)
        {
            return null;
        }

        var headroom = master.Limit is { } bytes ? new ContainerMemory(master.Use.Lasting, bytes).Room : long.MaxValue;
        var room = Math.Clamp(limit.Value - info.BacklogMemory, 1 << 20, headroom);
        var timeLeft = isCopying ? CopyTimeLeft(master) : TimeSpan.FromSeconds(1);
        return new(BudgetKind.Buffer, master, room, spent.Value, master.ByteRate, timeLeft);
    }

    TimeSpan? FindLookAgain(ServerTrack master, long? bufferLimit, double cost, bool isAlert)
    {
        var memory = ContainerMemory.Of(master.Info, master.ProcessLimit);
        var isTight = memory is { IsTight: true };
        double?[] seconds =
        [
            memory?.Room / (isTight ? RateOf(master, cost) : master.ByteRate) / LooksPerRoom,
            bufferLimit / master.ByteRate / LooksPerRoom,
            Budgets is not [] || (isAlert && isTight) ? AlertLook.TotalSeconds : null,
        ];
        return seconds.Min() is < 60 and var least
            ? TimeSpan.FromSeconds(Math.Max(least, ShortestLook.TotalSeconds))
            : null;
    }

    /// <summary>Writes copy pages, and fill the buffers of replicas.</summary>
    static double RateOf(ServerTrack master, double cost) => Math.Max(master.WorkRate * cost, master.ByteRate);

    static TimeSpan TimeLeft(ServerTrack server)
    {
        var (age, progress) = (server.ForkAge, server.Info.ForkProgress);
        var left = progress >= 0.02 ? age * ((1 - progress) / progress) : UsualTime(server.ForkedWith ?? 0);
        return left + TimeSpan.FromSeconds(1);
    }

    /// <summary>A replica that stores its copy first has to load it afterwards.</summary>
    static TimeSpan CopyTimeLeft(ServerTrack master) => TimeLeft(master) + (UsualTime(master.Info.UsedMemory) / 2);

    static TimeSpan UsualTime(long bytes) => TimeSpan.FromSeconds(bytes / UsualSpeed);
}
