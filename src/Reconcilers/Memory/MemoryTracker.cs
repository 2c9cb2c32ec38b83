using Slotwise.Reconcilers.State;
using Slotwise.Redis.Sizes;

namespace Slotwise.Reconcilers.Memory;

/// <summary>
/// Tracks one server process through its INFO replies, and estimates its fork's copy-on-write memory. The fork reports
/// that itself, but seconds late, and clients can exhaust the headroom in less than a second. So the writes since the
/// last report are counted as <em>work</em>: the most bytes that they can have caused to be copied.
/// </summary>
public sealed class MemoryTracker(string pod)
{
    /// <summary>
    /// The most bytes of copy-on-write that one write causes during a fork: a page each for its value, its key and the
    /// hash table.
    /// </summary>
    const int WorkPerChange = 3 * 4096;

    /// <summary>
    /// The least worst-case copy-on-write bytes between two INFO reports of a fork for which the ratio of actual to
    /// worst-case bytes is meaningful.
    /// </summary>
    const long MinWork = 1000 * WorkPerChange;

    /// <summary>
    /// The least worst-case copy-on-write bytes for a completed fork to predict the next one. Every fork copies a few
    /// megabytes anyway.
    /// </summary>
    const long MinTypicalWork = 10 * MinWork;

    /// <summary>The window over which rates are averaged: one pause and the writes after it.</summary>
    static readonly TimeSpan RateSpan = WriteThrottle.Cycle;

    static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    static readonly SortedDictionary<string, string> NoSettings = new(StringComparer.Ordinal);

    /// <summary>The age beyond which a server's last INFO reply is too old to base memory decisions on.</summary>
    static readonly TimeSpan MaxReplyAge = TimeSpan.FromSeconds(3);

    readonly List<Sample> _samples = [];
    Fork? _fork;

    public string Pod => pod;

    /// <summary>The memory limit of the server's container in bytes; null for none.</summary>
    public long? Limit { get; set; }

    /// <summary>The maxmemory in redis.conf; 0 for none.</summary>
    public long MaxMemory { get; set; }

    /// <summary>The memory thresholds at which each remedy starts; null without a memory limit.</summary>
    public MemoryLevels? Levels => Limit is > 0 and var limit ? new MemoryLevels(limit, MaxMemory) : null;

    /// <summary>The memory limit minus the socket buffers, which the kernel charges to the container.</summary>
    public long? ProcessLimit => Limit - Use.Sockets;

    /// <summary>Whether the spec enables the AOF. INFO reports it as off during a replica's full sync.</summary>
    public bool IsAofEnabled { get; set; }

    public PersistenceForks Persistence { get; } = new();

    /// <summary>Whether the fork serves a full sync or a slot migration, so that a command can abort it.</summary>
    public bool IsSendingKeys =>
        Info.IsForkingForSlots || (Info.IsSaving && Info.Replicas.Any(reader => reader.State != "online"));

    /// <summary>Whether this is a replica whose fork has no measured copy-on-write cost yet.</summary>
    /// <remarks>A new replica forks while it catches up, which is when the estimate is least accurate.</remarks>
    public bool IsUnmeasuredReplica => Info.IsReplica && MeasuredCost is null;

    public bool MustFinishFork =>
        !IsSendingKeys && !IsUnmeasuredReplica && !Persistence.CanPostpone(AnsweredAt!.Value, Info);

    public RedisInfo Info { get; private set; } = RedisInfo.Parse("");

    /// <summary>The CONFIG GET values from the latest poll.</summary>
    public IReadOnlyDictionary<string, string> Settings { get; private set; } = NoSettings;

    public MemoryUse Use { get; private set; } = new(RedisInfo.Parse(""), Sockets: 0);

    /// <summary>How many clients <c>maxmemory-clients</c> has disconnected since the previous poll.</summary>
    public long EvictedClients { get; private set; }

    /// <summary>When the latest INFO reply arrived; null before the first.</summary>
    public TimeSpan? AnsweredAt => _samples is [.., var last] ? last.At : null;

    /// <summary>A replica's lag in bytes, against its master's offset when the poll was sent.</summary>
    public long Lag { get; private set; }

    public double Work => _samples is [.., var last] ? last.Work : 0;

    /// <summary>The most bytes per second that the current writes could make a fork copy.</summary>
    public double WorkRate => RateOf(sample => sample.Work);

    /// <summary>The bytes written per second.</summary>
    public double ByteRate => RateOf(sample => sample.Bytes);

    /// <summary>The bytes per second by which the server's memory grows beyond what its keys need.</summary>
    /// <remarks>
    /// This is the lowest of three rates. Each also rises in a healthy server: as it fills, as it sends a large reply,
    /// or as keys are deleted. All three rise only when new pages are allocated although others are not full.
    /// </remarks>
    public double GrowthRate =>
        Math.Min(RateOf(one => one.Wasted), Math.Min(RateOf(one => one.SteadyState), RateOf(one => one.Resident)));

    /// <summary>
    /// The worst-case copy-on-write bytes per byte of write traffic, based on recent writes. It converts a replica's
    /// lag into the memory that its fork will need.
    /// </summary>
    public double WorkPerByte { get; private set; } = 1;

    /// <summary>The resident memory when the running fork started; null without a fork.</summary>
    public long? ResidentAtFork => _fork?.Resident;

    public TimeSpan ForkAge => AnsweredAt - _fork?.Began ?? TimeSpan.Zero;

    /// <summary>
    /// The ratio of actual to worst-case copy-on-write bytes of the running fork; null until measured.
    /// </summary>
    /// <remarks>The first writes copy the most, so only the writes since an earlier report count.</remarks>
    public double? MeasuredCost =>
        _fork is { Earlier: var (copied, before) } fork && fork.ReportedWork - before is >= MinWork and var work
            ? Math.Max(0, fork.Reported - copied) / work
            : null;

    /// <summary>
    /// The ratio of actual to worst-case copy-on-write bytes of a fork that the latest poll found completed; else null.
    /// A fork during which the dataset grew is ignored, as new keys copy far less than overwritten ones.
    /// </summary>
    public double? CompletedCost { get; private set; }

    /// <summary>Whether the latest poll showed that a fork has exited without completing.</summary>
    public bool WasForkAborted { get; private set; }

    /// <summary>The most bytes that the writes since the running fork started can have copied.</summary>
    public double ForkWork => Work - _fork?.FirstWork ?? 0;

    /// <summary>
    /// Estimates the running fork's copy-on-write bytes, including writes a replica has yet to apply.
    /// </summary>
    /// <param name="cost">The assumed ratio of actual to worst-case copied bytes.</param>
    public long EstimateCopied(double cost) => _fork is { } fork
        ? (long)Math.Min(fork.Resident, fork.Reported + ((Work - fork.ReportedWork + (Lag * WorkPerByte)) * cost))
        : 0;

    public bool IsCurrentAt(TimeSpan now) => now - AnsweredAt < MaxReplyAge;

    /// <summary>Records the server's INFO and CONFIG GET replies, and updates its write rates and fork state.</summary>
    /// <param name="masterOffset">For a replica: its master's replication offset when the poll was sent.</param>
    public void Add(
        TimeSpan at, RedisInfo info, long masterOffset = 0, IReadOnlyDictionary<string, string>? settings = null)
    {
        if (info.RunId != Info.RunId)
        {
            _samples.Clear();
            _fork = null;
        }

        var before = AnsweredAt;
        Settings = settings ?? NoSettings;
        Use = SocketReport.UseOf(info, Settings);
        EvictedClients = before is null ? 0 : info.Number("evicted_clients") - Info.Number("evicted_clients");
        _samples.Add((_samples is [.., var last] ? Next(last, at, info) : new Sample(at, 0, 0)).With(Use));
        var isSameFork = info.Number("total_forks") == Info.Number("total_forks");
        EvaluateForkExit(isSameFork && info.HasFork ? null : _fork, info);
        Info = info;
        Persistence.Update(at, info);
        Lag = info is { IsReplica: true, IsMasterLinkUp: true } ? Math.Max(0, masterOffset - info.ReplicaOffset) : 0;
        WorkPerByte = ByteRate > 0 ? Math.Max(1, WorkRate / ByteRate) : WorkPerByte;
        _fork = !info.HasFork || before is null ? null
            : _fork is { } running && isSameFork ? WithReport(running, at)
            : WithReport(Begin(at, isSameFork ? null : before), at);

        // Keep the write counter samples back to the fork's last copy-on-write report, which may be seconds old.
        var needed = Earlier(at - RateSpan, _fork?.ReportedAt ?? at - (2 * Second));
        _samples.RemoveRange(0, Math.Max(0, _samples.FindLastIndex(sample => sample.At <= needed)));
    }

    /// <summary>Returns the next sample. Only increases count, as saves, syncs and RESETSTAT reset counters.</summary>
    Sample Next(Sample last, TimeSpan at, RedisInfo info)
    {
        // A master without a backlog does not advance its offset. A replica's offset jumps with a full sync.
        var bytes = info.IsReplica && !(info.IsMasterLinkUp && Info.IsMasterLinkUp) ? 0
            : Rise(info.Number("repl_backlog_active") == 1 ? "master_repl_offset" : "total_net_input_bytes");

        // Loaded keys also count as changes, so skip them: the server may fork right after loading.
        var changes = Info.IsLoading ? 0
            : Rise("rdb_changes_since_last_save") + Rise("evicted_keys") + Rise("expired_keys");
        return new Sample(at, last.Work + (changes * WorkPerChange) + bytes, last.Bytes + bytes);

        double Rise(string field) => Math.Max(0, info.Number(field) - Info.Number(field));
    }

    /// <summary>
    /// Determines whether a fork that has exited was aborted or completed, and its ratio of actual to worst-case
    /// copy-on-write bytes.
    /// </summary>
    /// <param name="exited">The fork that has exited since the previous poll; null if none has.</param>
    void EvaluateForkExit(Fork? exited, RedisInfo info)
    {
        // An aborted fork does not update this INFO field, so an unchanged value reveals the abort.
        var field = Info.IsRewritingAof ? "aof_last_cow_size" : "rdb_last_cow_size";
        WasForkAborted = exited is not null && info.Number(field) == Info.Number(field);
        var isTypical = exited is { IsSeenEarly: true } && ForkWork >= MinTypicalWork
            && info.KeyMemory - exited.KeyMemory < (_samples[^1].Bytes - exited.FirstBytes) / 4;
        CompletedCost = isTypical && !WasForkAborted ? info.Number(field) / ForkWork : null;
    }

    /// <summary>Starts tracking a fork that was first seen at the given time.</summary>
    /// <param name="notBefore">When the server last replied without this fork.</param>
    Fork Begin(TimeSpan at, TimeSpan? notBefore)
    {
        var age = Math.Max(Info.Number("rdb_current_bgsave_time_sec"), Info.Number("aof_current_rewrite_time_sec"));
        var began = Later(at - (Second * (Math.Max(0, age) + 1)), notBefore ?? TimeSpan.MinValue);
        var work = ValueAt(began, one => one.Work);
        return new Fork(began, at, Info.ResidentMemory, work)
        {
            KeyMemory = Info.KeyMemory,
            FirstBytes = ValueAt(began, one => one.Bytes),
            ReportedAt = began,
            ReportedWork = work,

            // For a fork that was already running, the writes so far are a guess, and no baseline for its copy ratio.
            Earlier = notBefore is null ? null : (0, Work),
        };
    }

    /// <summary>
    /// Applies the copy-on-write report from the latest INFO. Its age is in whole seconds, so each poll narrows down
    /// when it was made. The first report is made as the fork starts, and says nothing about the writes around it.
    /// </summary>
    Fork WithReport(Fork fork, TimeSpan at)
    {
        var earliest = at - (Second * (Info.Number("current_cow_size_age") + 1));
        if (fork.FirstReport > 0 && Info.CopyOnWriteMemory != fork.FirstReport)
        {
            // A fork reports its copy-on-write size at most once a second, so its second report is no earlier.
            earliest = Later(earliest, fork.Began + Second);
        }
        else if (Info.CopyOnWriteMemory == 0 || (earliest < fork.SeenAt + Second && fork.IsSeenEarly))
        {
            return fork with { FirstReport = Info.CopyOnWriteMemory };
        }

        var reportedAt = Later(earliest, fork.ReportedAt);
        var work = ValueAt(reportedAt, one => one.Work);
        var isNew = fork.Reported > 0 && Info.CopyOnWriteMemory != fork.Reported && work - fork.ReportedWork >= MinWork;
        return fork with
        {
            Earlier = isNew ? (fork.Reported, fork.ReportedWork) : fork.Earlier,
            Reported = Info.CopyOnWriteMemory,
            ReportedAt = reportedAt,
            ReportedWork = work,
        };
    }

    double RateOf(Func<Sample, double> value) => _samples is [.., var last]
        ? (value(last) - ValueAt(last.At - RateSpan, value)) / RateSpan.TotalSeconds
        : 0;

    /// <summary>
    /// Estimates a counter's value at a given time by linear interpolation between the two polls around it. Before the
    /// first poll, extrapolates from the first two.
    /// </summary>
    double ValueAt(TimeSpan at, Func<Sample, double> value)
    {
        if (_samples.Count < 2)
        {
            return value(_samples[0]);
        }

        var index = Math.Clamp(_samples.FindLastIndex(sample => sample.At <= at), 0, _samples.Count - 2);
        var (one, next) = (_samples[index], _samples[index + 1]);
        return next.At == one.At
            ? value(one)
            : value(one) + ((value(next) - value(one)) * ((at - one.At) / (next.At - one.At)));
    }

    static TimeSpan Earlier(TimeSpan one, TimeSpan other) => one < other ? one : other;

    static TimeSpan Later(TimeSpan one, TimeSpan other) => one > other ? one : other;

    /// <summary>
    /// One poll's running totals of worst-case copy-on-write bytes (Work) and written bytes, and its memory use.
    /// </summary>
    readonly record struct Sample(TimeSpan At, double Work, double Bytes)
    {
        public long SteadyState { get; init; }

        public long Resident { get; init; }

        public long Wasted { get; init; }

        public Sample With(MemoryUse use) => this with
        {
            SteadyState = use.SteadyState,
            Resident = use.Info.ResidentMemory - use.Releasable + use.Sockets,
            Wasted = use.Fragmentation + use.Sockets,
        };
    }

    /// <summary>
    /// A running fork. Its start and report times are the earliest that the polls allow, so that its copy-on-write
    /// estimate misses no write.
    /// </summary>
    sealed record Fork(TimeSpan Began, TimeSpan SeenAt, long Resident, double FirstWork)
    {
        /// <summary>
        /// Whether the fork was seen within 2 s of its start; false if it began under an earlier operator process.
        /// </summary>
        public bool IsSeenEarly => SeenAt - Began <= 2 * Second;

        public long KeyMemory { get; init; }

        public double FirstBytes { get; init; }

        /// <summary>The copy-on-write bytes that the fork reported at its start; 0 until seen.</summary>
        public long FirstReport { get; init; }

        public long Reported { get; init; }

        public TimeSpan ReportedAt { get; init; }

        public double ReportedWork { get; init; }

        /// <summary>
        /// The actual and worst-case copy-on-write bytes at the fork's previous report; null if there is none.
        /// </summary>
        public (long Copied, double Work)? Earlier { get; init; }
    }
}
